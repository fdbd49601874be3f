/**
 * Backpressure for the ports and pipes in front of a mailbox. They are unbounded and first in, first out, so
 * a sender that is faster than its receiver would fill the memory and bury its own heartbeats. A send window
 * drops the excess before it is copied. Raft tolerates that like any other loss on a network.
 */
import type { FlatMessage } from '../../../base/flat-entries.js';
import { isCount } from '../../../base/guards.js';
import { maxUnreadData, shareOfLane } from '../../../base/limits.js';
import type { NodeId } from '../../../raft/brands.js';
import { isControlMessage, type Message } from '../../../raft/messages.js';
import type { LaneName } from '../mail.js';
import type { Delivery, NodeInit } from '../node-ports.js';

/** The settings from which a window derives the quotas of the receiver's mailbox. */
export type WindowSettings = Pick<NodeInit, 'mailbox' | 'roster'>;

/**
 * Limits the messages that one sender has in flight on one port or pipe. Each peer, lane and message type has
 * its own quota, no larger than in the mailbox, so a flood crowds out only its own kind. Messages of a
 * stale term have separate quotas.
 *
 * A later message to the same receiver carries the number of drops, which the receiver reads with
 * {@link droppedBefore} and reports as drops of its mailbox.
 */
export class SendWindow {
  readonly #limits: Readonly<Record<LaneName, number>>;
  readonly #peerField: 'from' | 'to';
  readonly #peers = new Map<NodeId, PeerQuotas>();
  /** The quota of each message in flight, oldest first. */
  readonly #inFlight: Quota[] = [];
  /**
   * Fast path: a message that found nothing in flight. It is counted only if it is still unread when the next
   * one is sent.
   */
  #single: Delivery | null = null;

  /** @param peerField The address that differs between the messages on this port. */
  constructor({ mailbox, roster }: WindowSettings, peerField: 'from' | 'to') {
    const peers = roster.length - 1;
    this.#limits = {
      control: shareOfLane(mailbox.control, peers),
      data: Math.min(maxUnreadData, shareOfLane(mailbox.data, peers)),
    };
    this.#peerField = peerField;
  }

  /**
   * Returns the messages that fit, in order. The caller must send all of them. The messages need not be
   * validated yet.
   *
   * @param unread How many of the messages admitted earlier the receiver has not taken yet.
   */
  admit(deliveries: readonly Delivery[], unread: number): Delivery[] {
    if (this.#single !== null && unread > 0) this.#admitByQuota([this.#single]);
    this.#single = null;
    if (this.#inFlight.length > unread) this.#release(unread);
    const first = deliveries[0];
    if (first === undefined || deliveries.length > 1 || unread > 0) return this.#admitByQuota(deliveries);
    // Any quota has room for one message, but drops must be reported and a new term must be recorded.
    const peer = this.#peers.get(first.message[this.#peerField]);
    if (peer?.dropped !== null || first.message.term !== peer.terms.latest)
      return this.#admitByQuota(deliveries);
    this.#single = first;
    return [first];
  }

  #admitByQuota(deliveries: readonly Delivery[]): Delivery[] {
    const admitted: Delivery[] = [];
    let owed: Set<PeerQuotas> | null = null;
    let peer: PeerQuotas | undefined;
    for (const delivery of deliveries) {
      const { message } = delivery;
      const id = message[this.#peerField];
      if (peer === undefined || peer.id !== id) {
        peer = this.#peerOf(id);
        if (peer.dropped !== null) (owed ??= new Set()).add(peer);
      }
      const lane = laneOfUnchecked(message);
      const quota = quotaOf(peer, message, lane);
      if (quota.used < this.#limits[lane]) {
        quota.used += 1;
        this.#inFlight.push(quota);
        admitted.push(delivery);
      } else {
        if (peer.dropped === null) (owed ??= new Set()).add(peer);
        peer.dropped ??= { control: 0, data: 0 };
        peer.dropped[lane] += 1;
        addDropsOf(message, peer.dropped);
      }
    }
    if (owed !== null) for (const each of owed) this.#attachDrops(each, admitted);
    return admitted;
  }

  /** Frees the quotas of the messages that the receiver has taken, which are the oldest. */
  #release(unread: number): void {
    for (const quota of this.#inFlight.splice(0, this.#inFlight.length - unread)) quota.used -= 1;
  }

  #peerOf(id: NodeId): PeerQuotas {
    let peer = this.#peers.get(id);
    if (peer === undefined)
      this.#peers.set(id, (peer = { id, terms: new TermWatch(), quotas: [], dropped: null }));
    return peer;
  }

  /** Adds the peer's unreported drops to its last admitted message. Without one, they wait for a later call. */
  #attachDrops(peer: PeerQuotas, admitted: Delivery[]): void {
    const at = admitted.findLastIndex(({ message }) => message[this.#peerField] === peer.id);
    const carrier = admitted[at];
    const { dropped } = peer;
    if (carrier === undefined || dropped === null) return;
    addDropsOf(carrier.message, dropped);
    const message: FlatMessage & Tally = { ...carrier.message, dropped };
    admitted[at] = { ...carrier, message };
    peer.dropped = null;
  }
}

/**
 * Puts a send window in front of a pipe or socket, and returns the function that sends through it.
 *
 * @param write Calls `done` when the operating system has accepted the messages.
 */
export function windowedPipe(
  window: SendWindow,
  write: (deliveries: readonly Delivery[], done: () => void) => void,
): (deliveries: readonly Delivery[]) => void {
  let unwritten = 0;
  return (deliveries) => {
    const admitted = window.admit(deliveries, unwritten);
    if (admitted.length === 0) return;
    unwritten += admitted.length;
    write(admitted, () => void (unwritten -= admitted.length));
  };
}

/** Tells the messages of a sender's latest term from those that it has outdated. */
export class TermWatch {
  /** No leader or candidate has term 0, so that term is always stale. */
  latest = 1;

  /** Records the term of the sender's next message, and returns whether the sender has used a higher one. */
  isStale({ type, term }: Pick<FlatMessage, 'type' | 'term'>): boolean {
    if (!isCount(term) || term < this.latest) return true;
    // The sender of a pre-vote request has not entered its term.
    if (type !== 'preVoteRequest') this.latest = term;
    return false;
  }
}

/** Returns how many messages the windows on its way dropped before this one, or null if it reports none. */
export function droppedBefore(message: FlatMessage): Drops | null {
  const { dropped } = message as Tally;
  return isCount(dropped?.control) && isCount(dropped.data) ? dropped : null;
}

type Drops = Record<LaneName, number>;

/** The optional field that reports drops. */
interface Tally {
  readonly dropped?: Drops;
}

interface Quota {
  used: number;
}

interface PeerQuotas {
  readonly id: NodeId;
  readonly terms: TermWatch;
  readonly quotas: Quota[];
  /** The drops that no message has reported yet. */
  dropped: Drops | null;
}

const types: Readonly<Record<Message['type'], number>> = {
  appendEntries: 1,
  appendEntriesReply: 2,
  preVoteRequest: 3,
  preVoteReply: 4,
  voteRequest: 5,
  voteReply: 6,
  timeoutNow: 7,
  snapshotPart: 8,
  snapshotPartReply: 9,
  probe: 10,
  probeReply: 11,
};
const typeNumbers = new Map<unknown, number>(Object.entries(types));

/** Unknown types share one quota, so that malformed messages cannot create any number of them. */
function quotaOf({ terms, quotas }: PeerQuotas, message: FlatMessage, lane: LaneName): Quota {
  const type = typeNumbers.get(message.type) ?? 0;
  const at = 4 * type + (lane === 'control' ? 0 : 2) + (terms.isStale(message) ? 1 : 0);
  return (quotas[at] ??= { used: 0 });
}

function laneOfUnchecked(message: FlatMessage): LaneName {
  if (message.type === 'appendEntries' && !Array.isArray(message.entries)) return 'data';
  return isControlMessage(message) ? 'control' : 'data';
}

function addDropsOf(message: FlatMessage, sum: Drops): void {
  const earlier = droppedBefore(message);
  if (earlier === null) return;
  sum.control += earlier.control;
  sum.data += earlier.data;
}
