/** The counts of all histories of one source. */
import type { Outcome } from './checkers.js';
import { lockKey, type History } from './history.js';

/** The verdicts of the two checkers on a copy of a history with one result corrupted. */
export type Agreement = 'illegal for both' | 'legal for both' | 'undecided' | 'judged differently';

export class Tally {
  readonly histories: Record<Outcome, number> = { passed: 0, failed: 0, undecided: 0, 'too few replies': 0 };
  readonly changed: Record<Agreement, number> = {
    'illegal for both': 0,
    'legal for both': 0,
    undecided: 0,
    'judged differently': 0,
  };
  readonly #calls = { read: 0, write: 0, cas: 0, open: 0, lock: 0 };
  readonly #faults: Record<string, number> = {};

  add({ operations, faults }: History, outcome: Outcome): void {
    this.histories[outcome] += 1;
    for (const { key, kind, returnedAt } of operations)
      this.#calls[key === lockKey ? 'lock' : returnedAt === null ? 'open' : kind] += 1;
    for (const { kind } of faults) this.#faults[kind] = (this.#faults[kind] ?? 0) + 1;
  }

  /** True if no history has failed and at least one has passed. */
  get isGreen(): boolean {
    return this.histories.passed > 0 && this.histories.failed + this.changed['judged differently'] === 0;
  }

  toString(): string {
    const rows = {
      histories: this.histories,
      calls: this.#calls,
      faults: this.#faults,
      'changed copies': this.changed,
    };
    const lines = Object.entries(rows).map(([title, counts]) => {
      const sum = Object.values<number>(counts).reduce((a, b) => a + b, 0);
      const parts = Object.entries(counts).map(([name, count]) => `${count} ${name}`);
      return `  ${sum} ${title}: ${parts.join(', ')}`;
    });
    return lines.join('\n');
  }
}
