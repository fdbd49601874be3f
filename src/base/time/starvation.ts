/**
 * Decides whether a thread is starved, which means that it gets less CPU time than its work needs. The signal is the
 * effect, that the thread's own timers are late, so a CPU quota and busy neighbors count alike on every system.
 */
import type { Cancel } from './event-loop.js';
import type { Ticker } from './ticker.js';

/** A thread becomes starved with this many late ticks within `onsetMs`. One pause or garbage collection is not enough. */
const onsetTicks = 2;
const onsetMs = 2_000;
/** A thread stays starved for this long after its last late tick, because the remedies end the lateness. */
export const starvedForMs = 10_000;

/** Watches the ticks of one thread until it is closed. */
export class Starvation {
  readonly close: Cancel;
  #isStarved = false;
  /** The times of the latest late ticks, oldest first. */
  #lateMs: readonly number[] = [];

  constructor(ticker: Ticker) {
    this.close = ticker.onTick((_, nowMs, isLate) => this.#observe(nowMs, isLate));
  }

  get isStarved(): boolean {
    return this.#isStarved;
  }

  #observe(nowMs: number, isLate: boolean): void {
    if (isLate) {
      this.#lateMs = [...this.#lateMs.filter((atMs) => nowMs - atMs <= onsetMs), nowMs];
      if (this.#lateMs.length >= onsetTicks) this.#isStarved = true;
    } else if (this.#isStarved && nowMs - (this.#lateMs.at(-1) ?? 0) >= starvedForMs) this.#isStarved = false;
  }
}
