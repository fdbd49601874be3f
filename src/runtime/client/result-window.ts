/**
 * Decides how many proposals may run at a time, from the size of their results. Every node caches the result of each
 * running proposal for a retry, and may not drop it, so only the client can bound that memory. A result's size is
 * unknown until its command has been applied. The window therefore starts small and grows with use, as in TCP.
 */

/** The results of the running proposals should have about this many characters together. */
const maxRunningLength = 4 * 2 ** 20;
const initialSize = 32;
/** Each result makes room for this many more proposals, so the window grows eightfold in a round trip. */
const growth = 7;
/** The expected length falls by this factor with each shorter result, so occasional large results keep counting. */
const decay = 31 / 32;
/** The window starts small again after it was mostly empty for this long, because the next burst may be of another kind. */
const restartMs = 250;

export class ResultWindow {
  readonly #nowMs: () => number;
  /** The size to which the window has grown, whatever the length of the results. */
  #grownSize = initialSize;
  #expectedLength = 0;
  #lastUsedMs = 0;
  #isLifted = false;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The most proposals that may run now. At least 1. */
  get size(): number {
    if (this.#isLifted) return Infinity;
    return Math.min(this.#grownSize, Math.ceil(maxRunningLength / this.#expectedLength));
  }

  /**
   * Records a result of this many characters.
   *
   * @param pending The number of proposals that run or wait. The window does not grow beyond it.
   */
  record(length: number, pending: number): void {
    this.#isLifted = false;
    this.#expectedLength = Math.max(1, length, this.#expectedLength * decay);
    if (pending > this.#grownSize) this.#grownSize = Math.min(pending, this.#grownSize + growth);
    if (2 * pending > this.#grownSize) this.#lastUsedMs = this.#nowMs();
  }

  /** Call this before a proposal that finds no other one running. */
  restartIfUnused(): void {
    if (this.#grownSize > initialSize && this.#nowMs() - this.#lastUsedMs > restartMs)
      this.#grownSize = initialSize;
  }

  /** Removes the limit until the next result. */
  lift(): void {
    this.#isLifted = true;
  }
}
