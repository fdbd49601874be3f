/** Computes client-visible outages from when writes were due and when they were acknowledged. It does no I/O. */
import { toMicrosecond } from '../result/format/election.js';
import { LongestSpans } from './longest-spans.js';
import type { Span } from './spans.js';

/** The periods in which writes were due and none was acknowledged. */
interface Outages {
  readonly outages: number;
  readonly outageMs: number;
  readonly longestOutageMs: number;
  /** The longest period, even if it was too short to count as an outage. */
  readonly longestWaitMs: number;
  /** The longest wait of each part of the run. */
  readonly waits: readonly Span[];
}

/**
 * A longer wait is an outage. The limit is fixed, so that runs with different election timeouts can be
 * compared.
 */
export const minOutageMs = 150;

/**
 * A wait starts with the first write that is due after an acknowledgement, and ends with the next
 * acknowledgement of any write or with the measurement. Idle time is therefore not a wait, and one slow or
 * lost write does not prolong it while others succeed.
 */
export class Waits {
  readonly #nextDueMs: (atMs: number) => number;
  readonly #longest = new LongestSpans();
  #outages = 0;
  #outageMs = 0;
  /** When the current wait began, or the next one will. */
  #fromMs: number;
  #untilMs = Infinity;

  /** @param nextDueMs Returns when the first write at or after a time is due, whether or not it is sent by then. */
  constructor(firstDueMs: number, nextDueMs: (atMs: number) => number) {
    this.#fromMs = firstDueMs;
    this.#nextDueMs = nextDueMs;
  }

  /** Records an acknowledgement. The times must not decrease. */
  acknowledge(atMs: number): void {
    const waitMs = atMs - this.#fromMs;
    if (waitMs <= 0 || this.#fromMs >= this.#untilMs) return;
    this.#longest.add({ fromMs: this.#fromMs, untilMs: atMs });
    if (waitMs > minOutageMs) {
      this.#outages += 1;
      this.#outageMs += waitMs;
    }
    this.#fromMs = this.#nextDueMs(atMs);
  }

  /** Records that no write is due from this time on. A wait that has begun goes on. */
  endSchedule(atMs: number): void {
    this.#untilMs = atMs;
  }

  /** Ends the current wait as an acknowledgement would, and sums up all waits. */
  end(atMs: number): Outages {
    this.acknowledge(atMs);
    const waits = this.#longest.spans;
    const longestWaitMs = toMicrosecond(Math.max(0, ...waits.map(({ fromMs, untilMs }) => untilMs - fromMs)));
    return {
      outages: this.#outages,
      outageMs: toMicrosecond(this.#outageMs),
      longestOutageMs: this.#outages === 0 ? 0 : longestWaitMs,
      longestWaitMs,
      waits,
    };
  }
}
