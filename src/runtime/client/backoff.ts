/** Says how long a call waits after a leader has refused it for the moment. No side effects. */

/** The first delay, as a share of the heartbeat interval. */
const firstShare = 1 / 16;
/** The multiples of this number spread evenly between 0 and 1, so the delays vary without a random number. */
const goldenRatio = (Math.sqrt(5) - 1) / 2;

/**
 * The delays of one call, which double up to a heartbeat interval. A leader refuses what has waited in a long stall, and
 * is confirmed a round trip later. Retries at fixed times could miss each short rest between periodic stalls, and
 * starve the call. The delays after each further stall are therefore shortened by another factor, of up to two.
 */
export class Backoff {
  readonly #heartbeatMs: number;
  #stalls = 0;
  #delayMs = 0;
  #retriedMs = Number.NEGATIVE_INFINITY;

  constructor(heartbeatMs: number) {
    this.#heartbeatMs = heartbeatMs;
  }

  /** Returns the delay after a refusal that arrives now. A late refusal ends another stall, so the delays start again. */
  nextDelayMs(nowMs: number): number {
    const isLate = nowMs - this.#retriedMs > this.#heartbeatMs;
    if (isLate) this.#stalls += 1;
    this.#delayMs = isLate ? firstShare * this.#heartbeatMs : Math.min(2 * this.#delayMs, this.#heartbeatMs);
    const shortenedMs = this.#delayMs / 2 ** (((this.#stalls - 1) * goldenRatio) % 1);
    this.#retriedMs = nowMs + shortenedMs;
    return shortenedMs;
  }
}
