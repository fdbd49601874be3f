/** Sends and times requests in a closed loop, or in an open loop at a fixed rate. */
import type { Calls } from '../result/format/result.js';
import { heldSleep } from '../../base/time/held-timers.js';
import { realImmediate } from '../../base/time/real-timers.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { timerSlackMs } from '../../base/time/timer-resolution.js';
import { summarize } from '../result/statistics/statistics.js';

/** How long after the end of a run a load generator that is behind schedule goes on sending. */
const maxCatchUpMs = 1000;

/** Sends one request for the client with this number. */
export type Call = (client: number) => Promise<unknown>;

/** The clock by which requests are paced and timed. Tests pass a virtual one. */
interface Clock {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

const systemClock: Clock = { nowMs: sharedNowMs, sleep: heldSleep };

/**
 * Closed loop: each client sends its next request when the previous one completes. Resolves once `isOver`
 * holds and all requests have completed. A refused request is retried, which counts towards its latency.
 */
export async function callAgain(
  clients: number,
  call: Call,
  isOver: () => boolean,
  clock: Clock = systemClock,
): Promise<Calls> {
  const timed = new TimedCalls(clock);
  const serve = async (client: number): Promise<void> => {
    let sinceMs = timed.beganMs;
    // Each client calls at least once, because a stall may outlast a short duration before the first check.
    do {
      for (;;) {
        try {
          await call(client);
          break;
        } catch (error) {
          if (!isRefusal(error)) throw error;
          await clock.sleep(1);
        }
      }
      sinceMs = timed.complete(sinceMs);
    } while (!isOver());
  };
  await Promise.all(Array.from({ length: clients }, (_, client) => serve(client)));
  return timed.result();
}

/**
 * Open loop: sends `perSecond` requests per second regardless of replies, until `isOver` holds and all have
 * completed. Latency counts from when a request was due, which avoids coordinated omission. A refused request is
 * counted and not retried, because retries would raise the rate.
 * @param clients The number of client ids, which are used round-robin.
 */
export async function callSteadily(
  perSecond: number,
  clients: number,
  call: Call,
  isOver: () => boolean,
  clock: Clock = systemClock,
): Promise<Calls> {
  const timed = new TimedCalls(clock);
  const refusedMs: number[] = [];
  const failures: unknown[] = [];
  let sent = 0;
  let settled = 0;
  let wakeMs = timed.beganMs;
  let endMs = Infinity;
  let onSettled: (() => void) | undefined;
  const settleOne = (): void => {
    settled += 1;
    if (settled === sent) onSettled?.();
  };
  // The generator shares its thread with the client, so it must cost little: it keeps no promise, and it throws nothing.
  const send = (sinceMs: number, sentMs: number): void => {
    const complete = (): void => {
      timed.complete(sinceMs);
      settleOne();
    };
    const fail = (error: unknown): void => {
      if (isRefusal(error)) refusedMs.push(clock.nowMs() - sentMs);
      else failures.push(error);
      settleOne();
    };
    if (settled === sent) timed.endIdleTime(sinceMs);
    call(sent % clients).then(complete, fail);
    sent += 1;
  };
  // Stop sending after an error, because the cluster may have stopped.
  while (failures.length === 0) {
    const nowMs = clock.nowMs();
    const dueMs = timed.beganMs + (1000 * sent) / perSecond;
    if (endMs === Infinity && isOver()) endMs = nowMs;
    // Requests that were due before the end are still sent. Skipping them would hide the longest latencies.
    if (dueMs > endMs || nowMs > endMs + maxCatchUpMs) break;
    if (dueMs > nowMs) {
      // Timers cannot be shorter than 1 ms, so requests that fall due during the sleep count from the planned
      // wake-up time. Nor is the wait for a coarse timer's next tick part of their latency.
      const sleepMs = Math.max(dueMs - nowMs, 1);
      wakeMs = nowMs + sleepMs + timerSlackMs();
      await clock.sleep(sleepMs);
      continue;
    }
    send(Math.min(nowMs, Math.max(dueMs, wakeMs)), nowMs);
    // Yield regularly, so that replies are processed even when sending is behind schedule.
    if (sent % 100 === 0) await realImmediate();
  }
  const sendingMs = Math.max(clock.nowMs() - timed.beganMs, (1000 * sent) / perSecond);
  if (settled < sent && failures.length === 0) await new Promise<void>((resolve) => (onSettled = resolve));
  if (failures.length > 0) throw failures[0];
  return {
    ...timed.result(),
    perSecond: timed.rateWhile(sendingMs),
    offeredPerSecond: (1000 * sent) / sendingMs,
    ...(refusedMs.length === 0 ? {} : { refusedMs: summarize(refusedMs) }),
  };
}

/** Goes by the code alone, because benchmarks also call other builds, which have their own error class. */
function isRefusal(error: unknown): boolean {
  return Error.isError(error) && 'code' in error && error.code === 'mailboxFull';
}

/** The latency at the start and at the end of a run is taken from a tenth of the requests each, up to this many. */
const maxEdgeSamples = 10;

/** Records the latency and count of completed requests. */
class TimedCalls {
  readonly beganMs: number;
  readonly #clock: Clock;
  readonly #took: number[] = [];
  #lastMs: number;
  #gapBeganMs: number;
  #longestGapMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.beganMs = clock.nowMs();
    this.#lastMs = this.beganMs;
    this.#gapBeganMs = this.beganMs;
  }

  /** Records that a request fell due while none was pending. The time before it is no gap. */
  endIdleTime(dueMs: number): void {
    this.#gapBeganMs = Math.max(this.#lastMs, dueMs);
  }

  /** Records that a request has completed, and returns the current time. */
  complete(sinceMs: number): number {
    const nowMs = this.#clock.nowMs();
    this.#took.push(nowMs - sinceMs);
    this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - this.#gapBeganMs);
    this.#lastMs = nowMs;
    this.#gapBeganMs = nowMs;
    return nowMs;
  }

  /**
   * Returns the completed requests per second of an open loop that sent for `sendingMs`. Replies lag behind by the
   * latency even if the cluster keeps up, so only a backlog extends the time. The first requests met no queue, and show
   * that latency. A backlog delays all of the last requests beyond it, which varying link delays do not.
   */
  rateWhile(sendingMs: number): number {
    const count = this.#took.length;
    const samples = Math.min(maxEdgeSamples, Math.ceil(count / 10));
    const idleLatencyMs = Math.max(0, ...this.#took.slice(0, samples));
    const hasBacklog = this.#took.slice(-samples).every((ms) => ms > idleLatencyMs);
    const completingMs = hasBacklog ? this.#lastMs - this.beganMs - idleLatencyMs : 0;
    return (1000 * count) / Math.max(sendingMs, completingMs);
  }

  result(): Calls {
    const seconds = (this.#lastMs - this.beganMs) / 1000;
    return {
      perSecond: this.#took.length / seconds,
      ms: summarize(this.#took),
      longestGapMs: this.#longestGapMs,
    };
  }
}

/** Returns a function that reports whether `ms` milliseconds have passed since this call. */
export function after(ms: number, clock: Clock = systemClock): () => boolean {
  const endMs = clock.nowMs() + ms;
  return () => clock.nowMs() >= endMs;
}
