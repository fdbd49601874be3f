/**
 * A replica's record of its peers' stores: their last address, incarnation and term. It records only values
 * that a peer wrote to disk before sending them, so lower values later prove that the store was rolled back
 * (see "Old copies" in docs/internals/protocol.md).
 */
import type { Delivery } from '../actor/node-ports.js';
import { isAddress } from '../../base/options/address.js';
import { maxNodes } from '../../base/limits.js';
import { isNodeId } from '../../base/options/members.js';
import { asTerm, type NodeId, type Term } from '../../raft/brands.js';
import { isSameStore } from '../../raft/configuration.js';
import { isCount, isRecord } from '../../base/guards.js';
import { oldCopyRemedy } from '../../base/text/folder-advice.js';
import { isLife, type Hello } from './hello.js';
import type { Refusal } from './refusal.js';

/** The newest known incarnation of a peer's store. */
export interface PeerRecord extends Pick<Hello, 'id' | 'store' | 'address' | 'incarnation' | 'life'> {
  /** The highest term that the store is known to have written. */
  readonly term: number;
}

/**
 * These messages are sent only after their term is on disk. A candidate's vote requests do not wait for the
 * write.
 */
const sentAfterWrite: ReadonlySet<string> = new Set(['appendEntries', 'appendEntriesReply', 'voteReply']);

type OnChange = (all: readonly PeerRecord[], news: 'incarnation' | 'term') => void;

export class PeerHistory {
  /** One record per store, with the most recently changed one last. */
  #all: readonly PeerRecord[];
  readonly #onChange: OnChange;

  /** @param onChange Called once for each new incarnation or term. It must not block. */
  constructor(known: readonly PeerRecord[], onChange: OnChange) {
    this.#all = known;
    this.#onChange = onChange;
  }

  /**
   * The address that this store announced last. If `store` is undefined, the latest address of any store with
   * this id.
   */
  addressOf(id: NodeId, store: string | undefined): string | undefined {
    return this.#all.findLast((seen) => seen.id === id && isSameStore(seen.store, store))?.address;
  }

  /** The highest term that this store is known to have written. */
  termOf(hello: Hello): Term {
    return asTerm(this.#find(hello)?.term ?? 0);
  }

  /** Refuses a peer whose store is provably an old copy. Returns null otherwise. */
  refuse(hello: Hello): Refusal | null {
    const known = this.#find(hello);
    const proof = known === undefined ? null : findRollback(hello, known);
    if (proof === null) return null;
    const { id } = hello;
    return {
      reason: 'oldCopy',
      detail: `The \`dataDir\` of ${id} is an old copy (${proof}), and could undo committed entries. ${oldCopyRemedy(id)}`,
    };
  }

  /** Records the hello of an accepted peer. */
  observeHello(hello: Hello): void {
    const { id, store, address, incarnation, life } = hello;
    const known = this.#find(hello);
    if (known?.incarnation === incarnation && known.life?.name === life?.name) return;
    this.#put('incarnation', {
      id,
      store,
      address,
      incarnation,
      ...(life === undefined ? {} : { life }),
      term: known?.term ?? 0,
    });
  }

  /** Records the highest persisted term in a peer's messages, which may be unvalidated. */
  observeMessages(hello: Hello, messages: readonly Delivery[]): void {
    let term = 0;
    for (const { message } of messages)
      if (sentAfterWrite.has(message.type) && isCount(message.term)) term = Math.max(term, message.term);
    const known = this.#find(hello);
    if (known !== undefined && term > known.term) this.#put('term', { ...known, term });
  }

  #find({ store }: Hello): PeerRecord | undefined {
    return this.#all.find((record) => record.store === store);
  }

  #put(news: Parameters<OnChange>[1], record: PeerRecord): void {
    const others = this.#all.filter(({ store }) => store !== record.store);
    this.#all = [...others, record].slice(-2 * maxNodes);
    this.#onChange(this.#all, news);
  }
}

export function isPeerRecord(value: unknown): value is PeerRecord {
  return (
    isRecord(value) &&
    isNodeId(value['id']) &&
    typeof value['store'] === 'string' &&
    isAddress(value['address']) &&
    isCount(value['incarnation']) &&
    (value['life'] === undefined || isLife(value['life'])) &&
    isCount(value['term'])
  );
}

/** Describes how the store has gone back in time, or returns null if it has not. */
function findRollback({ incarnation, life }: Hello, known: PeerRecord): string | null {
  if (incarnation < known.incarnation)
    return `its incarnation went back from ${known.incarnation} to ${incarnation}`;
  // An incarnation that reconnects still reports the term in which it started, so its term proves nothing.
  if (life === undefined || life.name === known.life?.name) return null;
  // Of two incarnations with the same number, the one that started in the later term is the original. An
  // operator restores it after the copy was refused.
  if (incarnation === known.incarnation && life.term <= (known.life?.term ?? life.term))
    return `incarnation ${incarnation} started twice`;
  return life.term < known.term ? `its term went back from ${known.term} to ${life.term}` : null;
}
