/** Says when each write of a stress run is due. No side effects. */
import { streamOf } from '../../base/random-streams.js';
import { drawBetween } from '../../raft/random.js';

/** Writes that are further apart could keep step with a periodic pause, so that none of them meets it. */
const maxEvenMs = 20;

/** Write number `n`, from 0, is due in the `n`th interval: at its start or, if the intervals are long, at a random time. */
export class WriteSchedule {
  readonly #fromMs: number;
  readonly #everyMs: number;
  readonly #seed: number;

  constructor(fromMs: number, everyMs: number, seed: number) {
    this.#fromMs = fromMs;
    this.#everyMs = everyMs;
    this.#seed = seed;
  }

  dueMs(number: number): number {
    // The first write is due at once, so that even a run that is shorter than the interval has one.
    const isEven = this.#everyMs <= maxEvenMs || number === 0;
    const offset = isEven ? 0 : drawBetween(streamOf(this.#seed, `write ${number}`), 0, 1);
    return this.#fromMs + (number + offset) * this.#everyMs;
  }

  countDueBefore(atMs: number): number {
    const begun = Math.ceil((atMs - this.#fromMs) / this.#everyMs);
    return this.#everyMs > maxEvenMs && begun > 0 && begun < Infinity && this.dueMs(begun - 1) >= atMs
      ? begun - 1
      : begun;
  }
}
