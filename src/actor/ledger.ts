/** Figures of a life that the supervisor can read even when its thread has ended: they are in memory that both share. */
import { asTerm, type Term } from '../raft/brands.js';
import type { Message } from '../raft/messages.js';

/** Holds two integers of 64 bits: the highest term that the node has sent, and how many messages took a direct line. */
export class Ledger {
  readonly #cells: BigInt64Array;
  /** The node's own copy of the term. */
  #notedTerm = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new BigInt64Array(memory);
  }

  static allocate(): SharedArrayBuffer {
    return new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT);
  }

  get shownTerm(): Term {
    return asTerm(Number(Atomics.load(this.#cells, 0)));
  }

  get sentDirect(): number {
    return Number(Atomics.load(this.#cells, 1));
  }

  /** Called by the node before it sends a message. A pre-vote doesn't count: its sender is not in that term yet. */
  noteTerm({ type, term }: Message): void {
    if (type === 'preVoteRequest' || term <= this.#notedTerm) return;
    this.#notedTerm = term;
    Atomics.store(this.#cells, 0, BigInt(term));
  }

  noteDirect(): void {
    Atomics.add(this.#cells, 1, 1n);
  }
}
