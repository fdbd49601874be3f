/** Thins out any number of spans to the few thousand that a chart of their peaks needs. */
import type { Span } from './spans.js';

/** At least ten slots remain for each of the 200 steps of a run's series. */
export const maxSlots = 4_096;

/** Keeps the longest span that ended in each slot of time. The slots double in length whenever they are too many. */
export class LongestSpans {
  readonly #bySlot = new Map<number, Span>();
  #slotMs = 1;

  get spans(): Span[] {
    return [...this.#bySlot.values()];
  }

  add(span: Span): void {
    this.#keepIfLongest(span);
    while (this.#bySlot.size > maxSlots) {
      const { spans } = this;
      this.#bySlot.clear();
      this.#slotMs *= 2;
      for (const each of spans) this.#keepIfLongest(each);
    }
  }

  #keepIfLongest(span: Span): void {
    const slot = Math.floor(span.untilMs / this.#slotMs);
    const kept = this.#bySlot.get(slot);
    if (kept === undefined || span.untilMs - span.fromMs > kept.untilMs - kept.fromMs)
      this.#bySlot.set(slot, span);
  }
}
