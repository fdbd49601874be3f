/** A state machine whose results have the length that the caller asks for. A negative length asks for an error. */
export default class LargeResults {
  #queries = 0;

  apply(length: number): string {
    if (length < 0) throw new Error('x'.repeat(-length));
    return 'é'.repeat(length);
  }

  query(length: number | 'count'): string | number {
    this.#queries += 1;
    return length === 'count' ? this.#queries - 1 : 'x'.repeat(length);
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
