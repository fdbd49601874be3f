/**
 * Measures the delivery delay on one real or simulated connection, including the time spent queued behind
 * earlier frames. The leader extends its wait for acknowledgements by this delay. A new connection gets a new
 * backlog, because the frames of the old one are lost.
 */
export class Backlog {
  /** The frames that are being timed, oldest first. */
  #frames: { readonly sentMs: number; arrivedMs: number }[] = [];

  /** Starts timing a frame. Without `arrivedMs`, the frame is in flight until `confirm` covers it. */
  add(sentMs: number, arrivedMs: number = Number.POSITIVE_INFINITY): void {
    this.#forget(sentMs);
    this.#frames.push({ sentMs, arrivedMs });
  }

  /** Marks all frames sent at or before `sentMs` as arrived. */
  confirm(sentMs: number, nowMs: number): void {
    for (const frame of this.#frames)
      if (frame.sentMs <= sentMs) frame.arrivedMs = Math.min(frame.arrivedMs, nowMs);
  }

  /** The longest delay of any recent or in-flight frame, in whole ms. */
  longestMs(nowMs: number): number {
    if (this.#frames.length === 0) return 0;
    this.#forget(nowMs);
    let longestMs = 0;
    for (const { sentMs, arrivedMs } of this.#frames)
      longestMs = Math.max(longestMs, Math.min(arrivedMs, nowMs) - sentMs);
    return Math.floor(longestMs);
  }

  /**
   * Drops old frames. An arrived frame still counts for as long as its delivery took, because its entries
   * must yet be written and acknowledged.
   */
  #forget(nowMs: number): void {
    this.#frames = this.#frames.filter(({ sentMs, arrivedMs }) => nowMs - arrivedMs < arrivedMs - sentMs);
  }
}
