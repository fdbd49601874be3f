/**
 * Counts the items in one mailbox lane and enforces its capacity. Only droppable items count against the
 * capacity. Each sender has a quota per message type, so a flood cannot crowd out other peers or the flooding
 * peer's own heartbeats. Messages of a stale term have separate quotas, and only the first half of the lane.
 */
import { maxLaneBytes, shareOfLane } from '../../base/limits.js';
import type { NodeId } from '../../raft/brands.js';
import type { Message } from '../../raft/messages.js';
import { bytesIn, countOf, isDroppable, type Mail } from './mail.js';

/** The peers that may send to a mailbox. Their number changes with the membership. */
export interface Senders {
  readonly size: number;
}

/**
 * The most stale messages of one sender and type that keep their place in a lane. An election leaves that many
 * behind, because the former leader may have 8 batches in flight to each peer.
 */
const maxStaleInOrder = 8;

type BySender = Map<NodeId, Map<Message['type'], number>>;

export class LaneCounter {
  readonly #bound: number;
  readonly #peers: Senders;
  waiting = 0;
  dropped = 0;
  #droppable = 0;
  #messages = 0;
  #bytes = 0;
  readonly #current: BySender = new Map();
  readonly #stale: BySender = new Map();

  constructor(bound: number, peers: Senders) {
    this.#bound = bound;
    this.#peers = peers;
  }

  /** Whether the lane has capacity for the item. If not, the item is counted as dropped. */
  admits(mail: Mail): boolean {
    if (!isDroppable(mail) || !this.#isFull(mail)) return true;
    this.dropped += countOf(mail);
    return false;
  }

  /** Whether a message that was just counted is stale, and its sender has queued more than an election explains. */
  isStaleFlood({ isStale, message }: Extract<Mail, { type: 'message' }>): boolean {
    return isStale === true && (this.#stale.get(message.from)?.get(message.type) ?? 0) > maxStaleInOrder;
  }

  #isFull(mail: Mail): boolean {
    // Client requests do not count against current messages. Otherwise a lane full of proposals would drop the
    // acknowledgements that commit them.
    const queued = mail.type === 'message' && mail.isStale === false ? this.#messages : this.#droppable;
    if (queued >= this.#bound || this.#bytes + bytesIn(mail) > maxLaneBytes) return true;
    if (mail.type !== 'message') return false;
    if (mail.isStale === true && this.#bound <= 2 * this.#droppable) return true;
    const { from, type } = mail.message;
    return (this.#quotasOf(mail).get(from)?.get(type) ?? 0) >= shareOfLane(this.#bound, this.#peers.size);
  }

  /** Counts an item that enters (1) or leaves (-1) the lane. */
  count(mail: Mail, by: 1 | -1): void {
    const count = countOf(mail);
    this.waiting += by * count;
    if (isDroppable(mail)) this.#droppable += by * count;
    this.#bytes += by * bytesIn(mail);
    if (mail.type !== 'message') return;
    this.#messages += by;
    const { from, type } = mail.message;
    const bySender = this.#quotasOf(mail);
    let kinds = bySender.get(from);
    if (kinds === undefined) bySender.set(from, (kinds = new Map()));
    kinds.set(type, (kinds.get(type) ?? 0) + by);
  }

  #quotasOf({ isStale }: Extract<Mail, { type: 'message' }>): BySender {
    return isStale === true ? this.#stale : this.#current;
  }
}
