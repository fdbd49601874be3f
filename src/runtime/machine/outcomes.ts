/**
 * Detects state machine divergence: two nodes that got different results for the same commands. Each node
 * keeps an in-memory running checksum of its recent results. On heartbeats and their replies, each asks the
 * other for the checksum of the entries not yet compared. Only entries that both have applied since they last
 * started are compared, so snapshots and restarts cause no false alarms.
 */
import type { NodeId } from '../../raft/brands.js';
import type { Comparison, Message } from '../../raft/messages.js';
import { digestOf } from './digest.js';
import type { Digest, LargeResult, MachineResult } from './state-machine.js';

/**
 * A detected divergence: at least one command from `firstIndex` to `lastIndex` had a different result on
 * `peer` than on this node.
 */
export interface Difference {
  /** The node whose results differ. */
  readonly peer: NodeId;
  /** The first log index of the range that contains the difference. */
  readonly firstIndex: number;
  /** The last log index of the range that contains the difference. */
  readonly lastIndex: number;
}

/** The state of the comparison with one incarnation of a peer. */
interface Peer {
  readonly incarnation: number;
  /** The peer's store ID, needed because a replaced disk restarts its incarnations from 1. */
  readonly store: string | undefined;
  /** The last index up to which the results were the same. */
  comparedIndex: number;
  /**
   * The term in which a difference was found, or null. Later differences follow from the first, so the comparison
   * pauses. It resumes in the next term, because this node may then be the follower, which must halt.
   */
  differedInTerm: number | null;
  /** The range that the peer last requested, until this node has replied. */
  asked: Comparison['asked'];
}

/** Checksums are kept for this many entries. */
const keptEntries = 2 ** 17;
/** A request covers at most this many entries, so that their checksums are still available when the reply arrives. */
export const maxAskedEntries: number = keptEntries / 2;
/** The buffers start this small, because a simulation starts thousands of nodes that apply only a few entries. */
const initialEntries = 256;

export class Outcomes {
  /** A ring buffer, by log index, of the cumulative sum of result hashes. */
  #sums: Int32Array = new Int32Array(initialEntries);
  /** Results are known for the entries from `#firstIndex` to `#lastIndex`. */
  #firstIndex = 1;
  #lastIndex = 0;
  readonly #peers = new Map<NodeId, Peer>();

  /**
   * Records the result of an applied entry. Call this in log order. After a gap, such as a snapshot, the
   * known range restarts.
   */
  note(index: number, result: MachineResult | LargeResult | Digest): void {
    this.#firstIndex =
      index === this.#lastIndex + 1 ? Math.max(this.#firstIndex, index - keptEntries + 2) : index;
    this.#lastIndex = index;
    if (index >= initialEntries && this.#sums.length < keptEntries) this.#grow();
    const digest = typeof result === 'number' ? result : digestOf(index, result);
    this.#sums[index % keptEntries] = this.#sumUpTo(index - 1) + digest;
  }

  /** Forgets all results, and how far they were compared, because the state machine applies its entries again. */
  clear(): void {
    this.#firstIndex = 1;
    this.#lastIndex = 0;
    this.#peers.clear();
  }

  /** Returns the checksum that a peer sends as `values`, or null unless all results in the range are known. */
  checksumOf(firstIndex: number, lastIndex: number): number | null {
    return this.#knows(firstIndex, lastIndex) ? this.#checksum(firstIndex, lastIndex) : null;
  }

  /**
   * Adds a checksum request and reply to an outgoing heartbeat or heartbeat reply, if there is anything to
   * send.
   *
   * @param request replaces the request for the entries that are not compared yet
   */
  addTo(message: Message, request?: Comparison['asked']): Message {
    const peer = isHeartbeatOrReply(message) ? this.#peers.get(message.to) : undefined;
    if (peer === undefined) return message;
    const asked = request === undefined ? this.#uncompared(peer) : request;
    const shared = peer.asked === null ? null : this.#known(...peer.asked);
    peer.asked = null;
    if (asked === null && shared === null) return message;
    if (shared === null) return { outcomes: { asked, told: null }, ...message };
    return { outcomes: { asked, told: [...shared, 0], values: this.#checksum(...shared) }, ...message };
  }

  /**
   * Checks an incoming message for a checksum mismatch. Reports at most one difference per term and incarnation
   * of the sender.
   */
  compare(message: Message): Difference | null {
    const { from, term, outcomes } = message;
    const peer = this.#senderOf(message);
    if (peer.differedInTerm !== null && term > peer.differedInTerm) peer.differedInTerm = null;
    if (outcomes === undefined) return null;
    peer.asked = outcomes.asked;
    if (outcomes.told === null || peer.differedInTerm !== null) return null;
    const [firstIndex, lastIndex] = outcomes.told;
    if (lastIndex <= peer.comparedIndex) return null;
    if (!this.#knows(firstIndex, lastIndex)) return null;
    if (outcomes.values !== this.#checksum(firstIndex, lastIndex)) {
      peer.differedInTerm = term;
      return { peer: from, firstIndex, lastIndex };
    }
    peer.comparedIndex = lastIndex;
    return null;
  }

  /** Takes the request in an incoming message, and compares nothing. */
  noteRequest(message: Message): void {
    const peer = this.#senderOf(message);
    if (message.outcomes !== undefined) peer.asked = message.outcomes.asked;
  }

  #senderOf({ from, fromStore, incarnation }: Message): Peer {
    let peer = this.#peers.get(from);
    if (peer?.incarnation !== incarnation || peer.store !== fromStore) {
      peer = { incarnation, store: fromStore, comparedIndex: 0, differedInTerm: null, asked: null };
      this.#peers.set(from, peer);
    }
    return peer;
  }

  #uncompared({ comparedIndex, differedInTerm }: Peer): Comparison['asked'] {
    if (differedInTerm !== null) return null;
    return this.#known(Math.max(comparedIndex, this.#lastIndex - maxAskedEntries) + 1, Infinity);
  }

  #knows(firstIndex: number, lastIndex: number): boolean {
    return firstIndex >= this.#firstIndex && lastIndex <= this.#lastIndex;
  }

  #checksum(firstIndex: number, lastIndex: number): number {
    return (this.#sumUpTo(lastIndex) - this.#sumUpTo(firstIndex - 1)) >>> 0;
  }

  #sumUpTo(index: number): number {
    return this.#sums[index % keptEntries] ?? 0;
  }

  #grow(): void {
    const all = new Int32Array(keptEntries);
    all.set(this.#sums);
    this.#sums = all;
  }

  /** Returns the part of an index range whose results are known here, or null if there is none. */
  #known(firstIndex: number, lastIndex: number): Comparison['asked'] {
    const first = Math.max(firstIndex, this.#firstIndex);
    const last = Math.min(lastIndex, this.#lastIndex);
    return first <= last ? [first, last] : null;
  }
}

function isHeartbeatOrReply(message: Message): boolean {
  if (message.type === 'appendEntries') return message.entries.length === 0;
  return message.type === 'appendEntriesReply' && message.entryCount === 0;
}
