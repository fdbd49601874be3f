/** Says how long a call waits after a leader has refused it for the moment. No side effects. */

/** The first delay, as a share of the heartbeat interval. */
const firstShare = 1 / 16;

/**
 * The delays of one call, which double up to a heartbeat interval. A leader refuses what has waited in a long stall, and
 * is confirmed a round trip later. A fixed delay could miss each short rest between periodic stalls, and starve the call.
 */
export class Backoff {
  readonly #heartbeatMs: number;
  #delayMs = 0;
  #retriedMs = Number.NEGATIVE_INFINITY;

  constructor(heartbeatMs: number) {
    this.#heartbeatMs = heartbeatMs;
  }

  /** Returns the delay after a refusal that arrives now. A late refusal ends another stall, so the delays start again. */
  nextDelayMs(nowMs: number): number {
    const isLate = nowMs - this.#retriedMs > this.#heartbeatMs;
    this.#delayMs = isLate ? firstShare * this.#heartbeatMs : Math.min(2 * this.#delayMs, this.#heartbeatMs);
    this.#retriedMs = nowMs + this.#delayMs;
    return this.#delayMs;
  }
}
