/** Estimates from ping round trips how far a peer's clock is ahead of the local one. */

/** The number of samples kept. The one with the shortest round trip is used. */
const maxSamples = 20;
/** Clocks drift, and a busy connection is pinged rarely, so an older sample is dropped however accurate it was. */
const maxAgeMs = 30_000;

interface Sample {
  readonly offsetMs: number;
  /** The error bound of the offset, which is half the round trip. */
  readonly boundMs: number;
}

export class ClockOffset {
  #samples: readonly { readonly atMs: number; readonly sample: Sample }[] = [];
  #best: Sample | null = null;

  /**
   * Records a ping round trip.
   * @param pingMs When the ping was sent, on the local clock like `nowMs`.
   * @param peerMs When the peer sent the pong, on its own clock.
   */
  learn(pingMs: number, peerMs: number, nowMs: number): void {
    const sample = { offsetMs: peerMs - (pingMs + nowMs) / 2, boundMs: (nowMs - pingMs) / 2 };
    const recent = this.#samples.filter(({ atMs }) => nowMs - atMs <= maxAgeMs);
    this.#samples = [...recent.slice(1 - maxSamples), { atMs: nowMs, sample }];
    const best = this.#samples.map((each) => each.sample).reduce((a, b) => (b.boundMs < a.boundMs ? b : a));
    this.#best = Math.abs(best.offsetMs) <= best.boundMs ? { offsetMs: 0, boundMs: 0 } : best;
  }

  /**
   * The most accurate sample, or null before the first pong. An offset within its error bound is reported as
   * 0, since processes on one machine share a clock.
   */
  get best(): Sample | null {
    return this.#best;
  }
}
