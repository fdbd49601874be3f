/** Cancellable waits and time limits, so that no step of a measurement can hang. */
import { once, type EventEmitter } from 'node:events';
import { realImmediate } from '../../base/time/real-timers.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { timerSlackMs } from '../../base/time/timer-resolution.js';
import { timeLimit } from '../../base/pending-calls.js';
import type { Cluster } from '../../cluster/cluster.js';
import { passed } from '../contention/running-load.js';
import { ElectorateError } from '../../base/errors.js';
import { longestTimeout, type CoreOptions } from '../../raft/options.js';

/**
 * Waits at least `ms`, with the resolution of the event loop's timers.
 * @throws The signal's reason itself, not wrapped in an `AbortError`.
 */
export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  const endMs = sharedNowMs() + ms;
  // Timers count whole milliseconds and can fire up to 2 ms early.
  do {
    if (!(await passed(Math.max(0, Math.ceil(endMs - sharedNowMs())), signal))) throw signal.reason;
  } while (sharedNowMs() < endMs);
}

/** Like {@link pause}, but resolves early when `interrupted` aborts. */
export async function pauseUnless(interrupted: AbortSignal, ms: number, signal: AbortSignal): Promise<void> {
  await pause(ms, AbortSignal.any([interrupted, signal])).catch(() => signal.throwIfAborted());
}

/**
 * Waits with sub-millisecond precision, which `setTimeout` lacks, by spinning the event loop for the last 2
 * ms.
 */
export async function pausePrecisely(ms: number, signal: AbortSignal): Promise<void> {
  const endMs = sharedNowMs() + ms;
  await pause(Math.max(0, ms - 2 - timerSlackMs()), signal);
  while (sharedNowMs() < endMs) await realImmediate();
}

/**
 * Returns the result of `work`, or null if it takes longer than `ms`.
 * @throws Any error of `work`, including the signal's reason.
 */
export async function within<T>(
  ms: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | null> {
  const limit = timeLimit(ms);
  try {
    return await work(AbortSignal.any([limit, signal]));
  } catch (error) {
    if (error === limit.reason) return null;
    throw error;
  }
}

/**
 * Resolves with the first non-null result of `look`, which is called now and on each `news` event.
 * @throws The signal's reason, or any error of `look`.
 */
export async function firstFound<T>(
  look: () => T | null,
  events: EventEmitter,
  signal: AbortSignal,
): Promise<T> {
  signal.throwIfAborted();
  try {
    for (;;) {
      const found = look();
      if (found !== null) return found;
      await once(events, 'news', { signal });
    }
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  }
}

/**
 * Aborts a measurement when a store fails. Later elections would measure the broken disk instead of the
 * injected fault.
 */
export function abortOnStoreFailure(cluster: Cluster, measurement: AbortController): void {
  cluster.subscribe((event) => {
    if (event.type !== 'storeFailed') return;
    measurement.abort(new ElectorateError('storeFailed', `Node ${event.node} can't write. ${event.error}`));
  });
}

/** A huge quorum patience or vote timeout means never, and must not make a measurement wait for ever. */
const maxOtherWaitsMs = 600_000;

/**
 * The time after which an election counts as failed. A limit is needed because, without jitter, the same
 * candidates can split the vote forever.
 * @param minMs The limit for short timeouts, which a load can delay by many times their length.
 */
export function electionLimitMs(options: CoreOptions, minMs: number = 60_000): number {
  const { electionTimeoutMs, electionJitterMs, quorumPatience, quorumCheckMs = 0, voteTimeoutMs } = options;
  // These times can be set far above the election timeout.
  const stepDownMs = quorumPatience * longestTimeout(options) + quorumCheckMs;
  const roundMs =
    Math.max(longestTimeout(options), voteTimeoutMs ?? 0) + options.successorSlotMs + options.retryJitterMs;
  return Math.max(
    minMs,
    20 * (electionTimeoutMs + electionJitterMs),
    Math.min(maxOtherWaitsMs, 2 * stepDownMs + 4 * roundMs),
  );
}
