/** Sums up any number of a node's busy periods in the few thousand slots that a chart needs. */
import { maxSlots } from '../watch/longest-spans.js';
import type { Span } from '../watch/spans.js';

/** Keeps the busy time within each slot of time. The slots double in length whenever they are too many. */
export class BusyTime {
  readonly #msBySlot = new Map<number, number>();
  #slotMs = 1;

  /** The slots, each with the share of it that was busy. */
  get slots(): (Span & { readonly share: number })[] {
    const slotMs = this.#slotMs;
    return [...this.#msBySlot].map(([slot, ms]) => ({
      fromMs: slot * slotMs,
      untilMs: (slot + 1) * slotMs,
      share: ms / slotMs,
    }));
  }

  add({ fromMs, untilMs }: Span): void {
    while (this.#msBySlot.size + (untilMs - fromMs) / this.#slotMs > maxSlots) this.#doubleSlots();
    const slotMs = this.#slotMs;
    for (let slot = Math.floor(fromMs / slotMs); slot * slotMs < untilMs; slot += 1)
      this.#addTo(slot, Math.min(untilMs, (slot + 1) * slotMs) - Math.max(fromMs, slot * slotMs));
  }

  #doubleSlots(): void {
    const entries = [...this.#msBySlot];
    this.#msBySlot.clear();
    this.#slotMs *= 2;
    for (const [slot, ms] of entries) this.#addTo(Math.floor(slot / 2), ms);
  }

  #addTo(slot: number, ms: number): void {
    this.#msBySlot.set(slot, (this.#msBySlot.get(slot) ?? 0) + ms);
  }
}
