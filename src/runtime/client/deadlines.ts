/**
 * The deadlines of calls in the caller's thread. Thousands of calls a second may have the same timeout, so they share
 * one timer. Their deadlines are then in the order of the calls.
 */
import type { EventLoop } from '../../base/time/event-loop.js';
import { maxDurationMs } from '../../base/limits.js';

interface Deadline {
  readonly atMs: number;
  readonly run: () => void;
}

/** The deadlines on one clock, by their delay. */
type Queues = Map<number, Set<Deadline>>;

const queuesByLoop = new WeakMap<EventLoop, Queues>();

/** Calls `run` after at least `delayMs`, without keeping the process alive. The events and replies that have
 * arrived by then come first. Returns a function that cancels it. */
export function setDeadline(loop: EventLoop, delayMs: number, run: () => void): () => void {
  // Only a virtual clock has timers for fractions of a millisecond.
  const waitMs = loop.at === undefined ? Math.ceil(delayMs) : delayMs;
  let queues = queuesByLoop.get(loop);
  if (queues === undefined) queuesByLoop.set(loop, (queues = new Map()));
  const queue = queues.get(waitMs) ?? openQueue(loop, queues, waitMs);
  const deadline = { atMs: loop.nowMs() + waitMs, run };
  queue.add(deadline);
  return () => void queue.delete(deadline);
}

function openQueue(loop: EventLoop, queues: Queues, delayMs: number): Set<Deadline> {
  const queue = new Set<Deadline>();
  const wakeAfter = (ms: number): void => {
    if (loop.at !== undefined) return void loop.at(loop.nowMs() + ms, () => expire(loop.nowMs()));
    loop.after(Math.min(ms, maxDurationMs), () => {
      // After a stall, Node.js runs an expired timer before the messages that arrived in time.
      const firedMs = loop.nowMs();
      loop.soon(() => expire(firedMs));
    });
  };
  const expire = (untilMs: number): void => {
    for (const deadline of queue) {
      if (deadline.atMs > untilMs) return wakeAfter(Math.max(0, deadline.atMs - loop.nowMs()));
      queue.delete(deadline);
      deadline.run();
    }
    queues.delete(delayMs);
  };
  queues.set(delayMs, queue);
  wakeAfter(delayMs);
  return queue;
}
