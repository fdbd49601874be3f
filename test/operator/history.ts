/**
 * The safety checks: no acknowledged write is lost or applied twice, and no two processes hold one fencing
 * token.
 */

export interface Acknowledgement {
  readonly value: string;
  /** In the list of the state machine. */
  readonly position: number;
  /** Of the log entry. */
  readonly index: number;
  readonly term: number;
}

/** What a group has promised since it was formed or recovered. Each check returns a violation, or null. */
export class History {
  readonly #writes = new Map<number, Acknowledgement>();
  readonly #holders: Map<number, string>;

  /**
   * A recovery passes the tokens on. A group that is formed anew may repeat them (docs/replicas/operating.md,
   * "Fencing tokens").
   */
  constructor(holders: Map<number, string> = new Map()) {
    this.#holders = holders;
  }

  get highestToken(): number {
    return Math.max(0, ...this.#holders.keys());
  }

  get acknowledged(): Acknowledgement[] {
    return [...this.#writes.values()];
  }

  checkToken(term: number, holder: string): string | null {
    const other = this.#holders.get(term) ?? holder;
    this.#holders.set(term, holder);
    return other === holder ? null : `Shared token: ${other} and ${holder} have both held ${term}`;
  }

  checkWrite(write: Acknowledgement): string | null {
    const other = this.#writes.get(write.position);
    this.#writes.set(write.position, write);
    if (other === undefined) return null;
    return `Lost write: two writes were acknowledged for one position: ${JSON.stringify([other, write])}`;
  }

  /**
   * The history after a recovery, which must keep every write that the recovered folder holds.
   * @param last the last entry of that folder, as `electorate recover` reports it
   * @param heldPosition the last position that the folder is known to hold, whatever the command reports
   */
  recover(last: { readonly index: number; readonly term: number }, heldPosition: number): History {
    // Log matching: the folder holds the entries of its last term up to its last index, and all before them.
    const held = this.acknowledged.filter(({ index, term }) => term === last.term && index <= last.index);
    const lastKept = held.reduce((max, { position }) => Math.max(max, position), heldPosition);
    const next = new History(this.#holders);
    for (const write of this.acknowledged) if (write.position <= lastKept) next.checkWrite(write);
    return next;
  }
}

/** Checks the result of a `read` against the writes that were acknowledged before the read began. */
export function checkRead(
  values: readonly string[],
  acknowledged: readonly Acknowledgement[],
): string | null {
  const lost = acknowledged.filter(({ position, value }) => values[position] !== value);
  if (lost.length > 0)
    return `Lost write: ${lost.length}/${acknowledged.length} are missing, first ${JSON.stringify(lost[0])}`;
  const repeated = values.length - new Set(values).size;
  return repeated === 0 ? null : `Repeated write: ${repeated} values were applied twice`;
}
