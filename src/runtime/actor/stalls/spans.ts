/** Stores recent time intervals, and computes how much of another interval they cover. */

/** The number of intervals to keep. Callers ask only about the recent past. */
const remembered = 64;

export class Spans {
  readonly #spans: { readonly fromMs: number; readonly untilMs: number }[] = [];

  /** Adds an interval, which must start after all earlier ones have ended. */
  add(fromMs: number, untilMs: number): void {
    if (this.#spans.length === remembered) this.#spans.shift();
    this.#spans.push({ fromMs, untilMs });
  }

  overlapMs(fromMs: number, untilMs: number): number {
    let overlapMs = 0;
    for (const span of this.#spans) {
      overlapMs += Math.max(0, Math.min(span.untilMs, untilMs) - Math.max(span.fromMs, fromMs));
    }
    return overlapMs;
  }
}
