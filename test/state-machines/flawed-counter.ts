/** A counter with the flaw that the query of its URL names. */
const flaw = new URL(import.meta.url).search.slice(1);

export default class FlawedCounter {
  #total = 0;

  apply(add: number): number {
    return (this.#total += flaw === 'random' ? Math.random() : add);
  }

  snapshot(): unknown {
    if (flaw === 'snapshot-throws') throw new Error('cannot be saved');
    if (flaw === 'snapshot-is-a-map') return new Map();
    return flaw === 'snapshot-loses-state' ? 0 : this.#total;
  }

  restore(total: number): void {
    if (flaw === 'restore-throws') throw new Error('cannot come back');
    if (flaw !== 'restore-loses-state') this.#total = total;
  }
}
