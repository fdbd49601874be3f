/**
 * Decides when a throttled replica passes on its clients' requests. A batch costs about as much CPU time as a single
 * request. If each request went on at once, a few of them would use up the quota, and the heartbeats would wait.
 */
export class BatchPace {
  readonly #intervalMs: () => number;
  readonly #nowMs: () => number;
  #sentMs = Number.NEGATIVE_INFINITY;
  #wereConcurrent = false;

  /** @param intervalMs Returns the least time between two batches, which is 0 unless the process is throttled. */
  constructor(intervalMs: () => number, nowMs: () => number) {
    this.#intervalMs = intervalMs;
    this.#nowMs = nowMs;
  }

  /** Returns how long a new batch waits for more requests, while `pending` earlier ones have no reply. */
  waitMs(pending: number): number {
    // A caller that awaits each reply has nothing to add to the batch.
    if (pending === 0 && !this.#wereConcurrent) return 0;
    return Math.max(0, this.#sentMs + this.#intervalMs() - this.#nowMs());
  }

  /** Records that a batch was sent, after which `pending` requests have no reply. */
  recordBatch(pending: number): void {
    this.#sentMs = this.#nowMs();
    this.#wereConcurrent = pending > 1;
  }
}
