/** A deterministic state machine with every kind of result. */

/** Each instance has its own number, which only the texts of its errors show. */
let instances = 0;

export const kinds = ['number', 'nothing', 'stored', 'extended', 'long', 'lost', 'async', 'error'] as const;
export type Kind = (typeof kinds)[number];

export default class Varied {
  readonly #instance = (instances += 1);
  #state: { count: number; stored: object } = { count: 0, stored: { email: undefined, name: 'Ann' } };

  apply(kind: Kind): unknown {
    const count = (this.#state.count += 1);
    switch (kind) {
      case 'number':
        return count;
      case 'nothing':
        return undefined;
      case 'stored':
        // A snapshot drops the field while it is undefined, which changes the order of the keys.
        return Object.assign(this.#state.stored, { email: count % 2 === 0 ? undefined : 'ann@example.com' });
      case 'extended':
        return new Map([[BigInt(count), new Date(count)]]);
      case 'long':
        return { ...this.#state, text: `${count}é`.repeat(10_000) };
      case 'lost':
        return { toJSON: () => JSON.parse('{') as unknown };
      case 'async':
        return Promise.resolve(count);
      case 'error':
        throw new Error(`instance ${this.#instance} refuses`);
    }
  }

  snapshot(): unknown {
    return this.#state;
  }

  restore(state: { count: number; stored: object }): void {
    this.#state = state;
  }
}
