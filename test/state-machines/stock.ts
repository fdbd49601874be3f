/**
 * A state machine in three releases, chosen by the query of its URL. `?old` knows `add`, and `?new` also `remove`. `?careless` is like
 * `?old`, but throws an ordinary error for a command that it does not know.
 */
const release = new URL(import.meta.url).search;

function unknown(what: string): Error {
  return Object.assign(
    new Error(`no ${what} here`),
    release === '?careless' ? {} : { code: 'unknownCommand' },
  );
}

export default class Stock {
  #counts = { added: 0, removed: 0 };

  apply(command: string): number {
    if (command === 'add') this.#counts.added += 1;
    else if (command === 'remove' && release === '?new') this.#counts.removed += 1;
    else throw unknown(command);
    return this.query();
  }

  query(): number {
    return this.#counts.added - this.#counts.removed;
  }

  snapshot(): { added: number; removed: number } {
    return this.#counts;
  }

  restore(counts: { added: number; removed: number }): void {
    if (counts.removed > 0 && release === '?old') throw unknown('removals');
    this.#counts = counts;
  }
}
