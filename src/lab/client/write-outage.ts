/** Measures the outage that a leader fault causes during a throughput run, apart from the run's other gaps. */
import { sharedNowMs } from '../../base/time/clock.js';

/** Watches writes, and keeps the gaps between their replies from a fault until a later leader has replied. */
export class WriteOutage {
  readonly #nowMs: () => number;
  readonly #gaps: { readonly untilMs: number; readonly ms: number }[] = [];
  #pending = 0;
  #gapBeganMs = 0;
  /** The term of the leader that gets the fault. Null before the fault and after the outage. */
  #term: number | null = null;

  constructor(nowMs: () => number = sharedNowMs) {
    this.#nowMs = nowMs;
  }

  /** Watches a write that has just been sent, and returns it. */
  watch<T extends { readonly term: number }>(write: Promise<T>): Promise<T> {
    if (this.#pending === 0) this.#gapBeganMs = this.#nowMs();
    this.#pending += 1;
    write.then(this.#complete, this.#refuse);
    return write;
  }

  /** Call this before the fault is injected into the leader of `term`. */
  expect(term: number): void {
    this.#term = term;
  }

  /** Returns the longest time in which writes were pending and none completed, of those that ended after the fault. */
  longestMs(faultMs: number): number {
    return this.#gaps.reduce(
      (longest, { untilMs, ms }) => (untilMs < faultMs ? longest : Math.max(longest, ms)),
      0,
    );
  }

  readonly #complete = ({ term }: { readonly term: number }): void => {
    const untilMs = this.#nowMs();
    if (this.#term !== null) {
      this.#gaps.push({ untilMs, ms: untilMs - this.#gapBeganMs });
      if (term > this.#term) this.#term = null;
    }
    this.#pending -= 1;
    this.#gapBeganMs = untilMs;
  };

  readonly #refuse = (): void => {
    this.#pending -= 1;
  };
}
