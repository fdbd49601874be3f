/**
 * The deadlines of calls in the caller's thread. Thousands of calls a second may have the same timeout, so they share
 * one timer. Their deadlines are then in the order of the calls.
 */
import { sharedNowMs } from '../../base/clock.js';
import { maxDurationMs } from '../../base/limits.js';
import { realTimeout } from '../../base/real-timers.js';

interface Deadline {
  readonly atMs: number;
  readonly run: () => void;
}

const queues = new Map<number, Set<Deadline>>();

/** Calls `run` after at least `delayMs`, without keeping the process alive. Returns a function that cancels it. */
export function setDeadline(delayMs: number, run: () => void): () => void {
  const wholeMs = Math.ceil(delayMs);
  const queue = queues.get(wholeMs) ?? openQueue(wholeMs);
  const deadline = { atMs: sharedNowMs() + wholeMs, run };
  queue.add(deadline);
  return () => void queue.delete(deadline);
}

function openQueue(delayMs: number): Set<Deadline> {
  const queue = new Set<Deadline>();
  const wakeAfter = (ms: number): void => void realTimeout(Math.min(ms, maxDurationMs), expire);
  const expire = (): void => {
    const nowMs = sharedNowMs();
    for (const deadline of queue) {
      if (deadline.atMs > nowMs) return wakeAfter(deadline.atMs - nowMs);
      queue.delete(deadline);
      deadline.run();
    }
    queues.delete(delayMs);
  };
  queues.set(delayMs, queue);
  wakeAfter(delayMs);
  return queue;
}
