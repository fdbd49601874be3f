/** Estimates from ping round trips how far a peer's clock is ahead of the local one. */

/** The number of samples kept. The one with the shortest round trip is used. */
const maxSamples = 20;

interface Sample {
  readonly offsetMs: number;
  /** The error bound of the offset, which is half the round trip. */
  readonly boundMs: number;
}

export class ClockOffset {
  readonly #samples: Sample[] = [];

  /**
   * Records a ping round trip.
   * @param pingMs When the ping was sent, on the local clock like `nowMs`.
   * @param peerMs When the peer sent the pong, on its own clock.
   */
  learn(pingMs: number, peerMs: number, nowMs: number): void {
    this.#samples.push({ offsetMs: peerMs - (pingMs + nowMs) / 2, boundMs: (nowMs - pingMs) / 2 });
    if (this.#samples.length > maxSamples) this.#samples.shift();
  }

  /**
   * The most accurate sample, or null before the first pong. An offset within its error bound is reported as
   * 0, since processes on one machine share a clock.
   */
  get best(): Sample | null {
    const [first, ...rest] = this.#samples;
    if (first === undefined) return null;
    const best = rest.reduce((a, b) => (b.boundMs < a.boundMs ? b : a), first);
    return Math.abs(best.offsetMs) <= best.boundMs ? { offsetMs: 0, boundMs: 0 } : best;
  }
}
