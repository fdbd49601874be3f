/** A state machine that detects lost and duplicate commands. Each client counts up from 1. */
import type { StateMachine } from '../../src/runtime/machine/state-machine.js';

/** The number of commands between snapshots. */
export const snapshotAfter = 40;

export interface Counted {
  readonly client: string;
  readonly number: number;
  /** Makes the command long, so that the log soon needs another segment. */
  readonly filler?: string;
}

/** The last number of each client, and every command that was not the next one of its client. */
// oxlint-disable-next-line typescript/consistent-type-definitions -- no interface is a JsonValue
export type Counts = {
  readonly last: Record<string, number>;
  readonly wrong: string[];
};

/** The padding makes a snapshot slow to write and several chunks long. */
const padding = ' '.repeat(300_000);

export default class InOrder implements StateMachine<Counted, void, null, Counts> {
  #counts: Counts = { last: {}, wrong: [] };

  apply({ client, number }: Counted): void {
    const { last, wrong } = this.#counts;
    const before = last[client] ?? 0;
    if (number !== before + 1) wrong.push(`${client}: ${number} after ${before}`);
    last[client] = number;
  }

  query(): Counts {
    return this.#counts;
  }

  snapshot(): { readonly counts: Counts; readonly padding: string } {
    return { counts: this.#counts, padding };
  }

  restore(snapshot: unknown): void {
    this.#counts = (snapshot as { counts: Counts }).counts;
  }
}
