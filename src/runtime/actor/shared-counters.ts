/**
 * Counters of one incarnation. They are in shared memory, so the supervisor can read them even after the
 * thread has exited.
 */
import { asTerm, type Term } from '../../raft/brands.js';
import type { Message } from '../../raft/messages.js';
import { Gate } from './transport/direct-channel.js';

const countersBytes = 2 * BigInt64Array.BYTES_PER_ELEMENT;
const gateBytes = Int32Array.BYTES_PER_ELEMENT;

/**
 * Holds two 64-bit integers: the highest term that the node has sent, and the number of messages sent over
 * direct channels. Two gates that never close follow them.
 */
export class SharedCounters {
  /** Counts the Raft messages in flight from the node to the supervisor. */
  readonly fromNode: Gate;
  /** Counts the Raft messages in flight from the supervisor to the node. */
  readonly toNode: Gate;
  readonly #counters: BigInt64Array;
  /** A local copy of the stored term, which saves an atomic operation per message. */
  #recordedTerm = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#counters = new BigInt64Array(memory, 0, 2);
    this.fromNode = new Gate(memory, countersBytes);
    this.toNode = new Gate(memory, countersBytes + gateBytes);
  }

  static allocate(): SharedArrayBuffer {
    return new SharedArrayBuffer(countersBytes + 2 * gateBytes);
  }

  get highestSentTerm(): Term {
    return asTerm(Number(Atomics.load(this.#counters, 0)));
  }

  get sentDirect(): number {
    return Number(Atomics.load(this.#counters, 1));
  }

  /**
   * Records the term of a message before the node sends it. Pre-vote requests are skipped, because the sender
   * has not entered their term.
   */
  recordTerm({ type, term }: Message): void {
    if (type === 'preVoteRequest' || term <= this.#recordedTerm) return;
    this.#recordedTerm = term;
    Atomics.store(this.#counters, 0, BigInt(term));
  }

  countDirect(messages: number = 1): void {
    Atomics.add(this.#counters, 1, BigInt(messages));
  }
}
