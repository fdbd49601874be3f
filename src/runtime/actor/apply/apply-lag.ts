/** Measures how long committed entries have been waiting for the state machine. */

/** Commits within this time share one record. The time grows with the lag, which bounds the records. */
const minStepMs = 5;
const stepsPerLag = 100;

export class ApplyLag {
  /** The commits that are not applied yet, oldest first. Each covers the entries up to `index`. */
  readonly #commits: { index: number; readonly atMs: number }[] = [];

  /** Records that the entries up to `index` are committed. */
  committed(index: number, nowMs: number): void {
    const last = this.#commits.at(-1);
    if (last !== undefined && nowMs - last.atMs < Math.max(minStepMs, this.waitedMs(nowMs) / stepsPerLag))
      last.index = index;
    else this.#commits.push({ index, atMs: nowMs });
  }

  applied(index: number): void {
    while ((this.#commits[0]?.index ?? Infinity) <= index) this.#commits.shift();
  }

  /** Returns how long the oldest unapplied entry has been committed, or 0 if there is none. */
  waitedMs(nowMs: number): number {
    return nowMs - (this.#commits[0]?.atMs ?? nowMs);
  }
}
