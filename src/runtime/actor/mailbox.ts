/**
 * The mailbox of a node, used both on real threads and in the simulation. The control lane has priority over
 * the data lane. Each lane is first in, first out, with six exceptions:
 *
 * - The `start` item goes before everything.
 * - An expired heartbeat timer goes before messages.
 * - An exit notice goes before messages, and drops the queued messages of the exited incarnation.
 * - An expiry that could end a leadership or a candidacy goes behind the contacts (AppendEntries requests and
 *   replies) that are already queued, so that the node does not mistake its own stall for the failure of a peer.
 * - A flood of stale messages goes behind both lanes. It could otherwise keep the control lane from ever being
 *   empty, and no proposal or entry would be handled.
 * - A proposal or read takes later ones with it, so that they share a write or a round of heartbeats. The items
 *   that they pass are then first in their lane, so none of them starves.
 */
import { maxProposalsAtOnce } from '../../base/limits.js';
import { isSameStore } from '../../raft/configuration.js';
import type { Arrival, Input, WaitingContact } from '../../raft/inputs.js';
import { maxBatchBytes } from '../../raft/log.js';
import type { Rules } from '../../raft/options.js';
import type { RaftState } from '../../raft/state.js';
import {
  bytesIn,
  countOf,
  isContact,
  isDeposing,
  isDroppable,
  isHeartbeat,
  needsDrain,
  laneOf,
  type LaneName,
  type Mail,
} from './mail.js';
import { LaneCounter, type Senders } from './lane-counter.js';

/** The maximum number of peer messages and client requests in each lane. */
export type MailboxBounds = Readonly<Record<LaneName, number>>;

export class Mailbox {
  readonly #bounds: MailboxBounds;
  readonly #peers: Senders;
  readonly #rules: MailboxRules;
  /** The lanes are created on first use, because most simulated nodes never queue anything. */
  #lanes: Readonly<Record<LaneName, Lane>> | null = null;
  /** The messages that wait behind both lanes. Each still counts against the capacity of its own lane. */
  readonly #flood = new Queue();
  /** Fast path: holds the only item in the mailbox. Most items are alone, and skip the queues and counters. */
  #single: Mail | null = null;
  /** The number of items in all queues. */
  #queued = 0;
  #maxWaiting: Record<LaneName, number> = { control: 0, data: 0 };
  /**
   * The expiry at the head of the control lane, and how many queued contacts must still be handled before it.
   */
  #deferredExpiry: { readonly mail: Mail; contacts: number } | null = null;
  /** The end of the first long stall that no input has carried yet, on the running clock. */
  #longStallEndMs: number | null = null;

  constructor(bounds: MailboxBounds, peers: Senders, rules: MailboxRules) {
    this.#bounds = bounds;
    this.#peers = peers;
    this.#rules = rules;
  }

  /** Adds an item. Returns false, and counts a drop, if its lane or the sender's quota is full. */
  offer(mail: Mail): boolean {
    if (this.#single !== null || this.#queued > 0) return this.#enter(mail);
    const lane = laneOf(mail);
    this.#maxWaiting[lane] = Math.max(this.#maxWaiting[lane], countOf(mail));
    this.#single = mail;
    return true;
  }

  /** Counts messages that were dropped on their way to this lane, because their sender's quota was in use. */
  countDropped(lane: LaneName, messages: number): void {
    this.#open()[lane].counter.dropped += messages;
  }

  #enter(mail: Mail): boolean {
    const lane = laneOf(mail);
    const { queue, counter } = this.#open()[lane];
    if (!counter.admits(mail)) return false;
    // Otherwise the last heartbeats of the exited leader would delay the election by another election
    // timeout.
    if (mail.type === 'peerExited') this.#dropMessagesOf(mail);
    counter.count(mail, 1);
    this.#queued += 1;
    this.#maxWaiting[lane] = Math.max(this.#maxWaiting[lane], counter.waiting);
    if (mail.type !== 'message') queue.insertBefore(this.#overtakes(mail), mail);
    else if (this.#rules.controlLane && counter.isStaleFlood(mail)) this.#flood.push(mail);
    else queue.push(mail);
    return true;
  }

  #leave(mail: Mail): void {
    this.#lanes?.[laneOf(mail)].counter.count(mail, -1);
    this.#queued -= 1;
  }

  /**
   * Removes and returns the next item. An expiry that could end a leadership or a candidacy waits for the
   * contacts already queued in either lane, so that a slow flush cannot depose a leader whose followers have
   * replied.
   */
  take(): Mail | undefined {
    const single = this.#single;
    this.#single = null;
    if (this.#queued === 0 || this.#lanes === null) return single ?? undefined;
    const { control, data } = this.#lanes;
    const contact = this.#hasContactFirst(control.queue, data.queue)
      ? (control.queue.remove(isContact) ?? data.queue.remove(isContact))
      : undefined;
    const mail = contact ?? control.queue.shift() ?? data.queue.shift() ?? this.#flood.shift();
    if (mail !== undefined) this.#leave(mail);
    if (mail?.type === 'propose') return this.#withProposalsBehind(mail, data);
    return mail?.type === 'read' ? this.#withReadsBehind(mail, data) : mail;
  }

  /**
   * Merges the queued proposals in order, up to one batch, so that they share one write. They pass all other data:
   * a message could as well have arrived later, and a request that still waits is concurrent with them.
   */
  #withProposalsBehind(first: ProposeMail, { queue }: Lane): Mail {
    const requests = [...first.requests];
    const passed: Mail[] = [];
    let bytes = bytesIn(first);
    for (let next = queue.first; next !== undefined && laneOf(next) === 'data'; next = queue.first) {
      if (next.type === 'propose') {
        bytes += bytesIn(next);
        if (requests.length + next.requests.length > maxProposalsAtOnce || bytes > maxBatchBytes) break;
        this.#leave(next);
        requests.push(...next.requests);
      } else passed.push(next);
      queue.shift();
    }
    queue.putBack(passed);
    return { ...first, requests };
  }

  /**
   * Merges the queued reads, so that one round of heartbeats confirms them all. They pass no proposal, so that a
   * read on a sole voter sees every proposal that arrived before it.
   */
  #withReadsBehind(first: Extract<Mail, { type: 'read' }>, { queue }: Lane): Mail {
    const requestIds = [...first.requestIds];
    const passed: Mail[] = [];
    for (let next = queue.first; next !== undefined && laneOf(next) === 'data'; next = queue.first) {
      if (next.type === 'propose') break;
      if (next.type === 'read') {
        this.#leave(next);
        requestIds.push(...next.requestIds);
      } else passed.push(next);
      queue.shift();
    }
    queue.putBack(passed);
    return { ...first, requestIds };
  }

  /** Lets the next input carry the end of a long stall. It is no item, because it needs no turn of its own. */
  noteLongStall(endMs: number): void {
    this.#longStallEndMs ??= endMs;
  }

  /**
   * Converts an item into an input for the core. An election timeout also carries the times of the
   * queued contacts from the leader.
   *
   * @param id Identifies the input, so that its effects can be traced to it.
   */
  inputOf(mail: Mail, id: number, followed: Pick<RaftState, 'leaderId' | 'currentTerm'>): Input {
    const longStallEndMs = this.#longStallEndMs;
    if (longStallEndMs !== null) {
      this.#longStallEndMs = null;
      return { ...this.inputOf(mail, id, followed), longStallEndMs };
    }
    switch (mail.type) {
      case 'start':
        return { type: 'start', id };
      case 'message': {
        const { message, arrived, stalledSinceMs } = mail;
        return { type: 'message', id, message, arrived, stalledSinceMs };
      }
      case 'timer': {
        const { timer, generation } = mail.expiry;
        const waitingContact = timer === 'election' ? this.#newestContact(followed) : null;
        return { type: 'timer', id, timer, generation, waitingContact };
      }
      case 'propose':
        return { type: 'propose', id, requests: mail.requests };
      case 'read':
        return { type: 'read', id, requestIds: mail.requestIds };
      case 'changeMembers': {
        const { requestId, target, known } = mail;
        return { type: 'changeMembers', id, requestId, target, known };
      }
      case 'snapshotTaken':
      case 'snapshotInstalled':
      case 'snapshotDiscarded':
        return { type: mail.type, id, snapshot: mail.snapshot };
      case 'transfer':
        return { type: 'transfer', id, requestId: mail.requestId, to: mail.to };
      case 'campaign':
        return { type: 'campaign', id, requestId: mail.requestId };
      case 'service':
        return { type: 'service', id, service: mail.service };
      case 'halted':
      case 'resumed':
        return { type: mail.type, id };
      case 'storeFailed':
        return { type: 'storeFailed', id, error: mail.error };
      case 'peerExited': {
        const { arrived: _, ...notice } = mail;
        return { ...notice, id };
      }
    }
  }

  /** Whether the next control item is an expiry before which pending messages must be received. */
  get needsDrain(): boolean {
    const first = this.#queued === 0 ? this.#single : this.#lanes?.control.queue.first;
    return first?.type === 'timer' && needsDrain(first.expiry.timer);
  }

  get isEmpty(): boolean {
    return this.#single === null && this.#queued === 0;
  }

  get counts(): { control: number; data: number; droppedControl: number; droppedData: number } {
    const { control, data } = this.#open();
    return {
      control: control.counter.waiting,
      data: data.counter.waiting,
      droppedControl: control.counter.dropped,
      droppedData: data.counter.dropped,
    };
  }

  /**
   * Returns how long the oldest item has waited at `nowMs` on the shared clock, or 0 if the mailbox is empty.
   */
  ageMs(nowMs: number): number {
    const { control, data } = this.#open();
    const since = ({ first }: Queue): number => first?.arrived.nowMs ?? nowMs;
    return nowMs - Math.min(since(control.queue), since(data.queue), since(this.#flood));
  }

  /**
   * Returns the peak length of each lane since the last call, and resets the peaks to the current lengths.
   */
  takeMaxWaiting(): Record<LaneName, number> {
    const { control, data } = this.counts;
    const peaks = this.#maxWaiting;
    this.#maxWaiting = { control, data };
    return peaks;
  }

  /** Returns the lanes, after creating them if necessary and moving the fast-path item into them. */
  #open(): Readonly<Record<LaneName, Lane>> {
    const single = this.#single;
    this.#single = null;
    if (single !== null) this.#enter(single);
    if (this.#lanes !== null) return this.#lanes;
    const queue = new Queue();
    this.#lanes = {
      control: { queue, counter: new LaneCounter(this.#bounds.control, this.#peers) },
      data: {
        // Without the `controlLane` rule, both lanes share one queue in arrival order.
        queue: this.#rules.controlLane ? new Queue() : queue,
        counter: new LaneCounter(this.#bounds.data, this.#peers),
      },
    };
    return this.#lanes;
  }

  /**
   * Returns a predicate for the queued items that this one overtakes, or null if it goes to the end of its
   * lane.
   */
  #overtakes(mail: Mail): ((other: Mail) => boolean) | null {
    // A proposal may have arrived before the node started to participate.
    if (mail.type === 'start') return () => true;
    // A peer that learned of the exit first may already have sent a vote request over a direct channel. The
    // notice must be handled first, or that request would be refused.
    if (mail.type === 'peerExited') return isDroppable;
    // Under any load, a due heartbeat waits only for the current turn. It overtakes messages, and also
    // expiries that wait for messages.
    if (!this.#rules.controlLane || !isHeartbeat(mail)) return null;
    return (other) => isDroppable(other) || isDeposing(other);
  }

  #dropMessagesOf({ node, incarnation, fromStore }: Extract<Mail, { type: 'peerExited' }>): void {
    const isOver = (mail: Mail): boolean =>
      mail.type === 'message' &&
      mail.message.from === node &&
      mail.message.incarnation <= incarnation &&
      isSameStore(mail.message.fromStore, fromStore);
    const { control, data } = this.#open();
    for (const queue of [control.queue, data.queue, this.#flood]) {
      for (const mail of queue.removeAll(isOver)) this.#leave(mail);
    }
  }

  /** Returns the newest times of the current leader's queued AppendEntries, in either lane, or null if there is none. */
  #newestContact({
    leaderId,
    currentTerm,
  }: Pick<RaftState, 'leaderId' | 'currentTerm'>): WaitingContact | null {
    if (!this.#rules.drainBeforeSuspect || leaderId === null || this.isEmpty) return null;
    let newest: Arrival | null = null;
    let sentMs = Number.NEGATIVE_INFINITY;
    for (const { queue } of Object.values(this.#open())) {
      for (const mail of queue.waiting()) {
        if (mail.type !== 'message' || mail.message.type !== 'appendEntries') continue;
        if (mail.message.from !== leaderId || mail.message.term !== currentTerm) continue;
        if (newest === null || mail.arrived.nowMs > newest.arrived.nowMs) newest = mail;
        sentMs = Math.max(sentMs, mail.message.sent.nowMs);
      }
    }
    return newest && { arrived: newest.arrived, stalledSinceMs: newest.stalledSinceMs, sentMs };
  }

  /**
   * Whether a contact must be handled before the expiry at the head of the queue. Only contacts that were
   * queued when the expiry reached the head count; otherwise a flood could postpone it forever.
   */
  #hasContactFirst(control: Queue, data: Queue): boolean {
    const { first } = control;
    if (first?.type !== 'timer' || !isDeposing(first) || !this.#rules.drainBeforeSuspect) return false;
    if (this.#deferredExpiry?.mail !== first) {
      const waiting = [...new Set([control, data])].flatMap((queue) => queue.waiting());
      this.#deferredExpiry = { mail: first, contacts: waiting.filter(isContact).length };
    }
    this.#deferredExpiry.contacts -= 1;
    return this.#deferredExpiry.contacts >= 0;
  }
}

type ProposeMail = Extract<Mail, { type: 'propose' }>;

type MailboxRules = Pick<Rules, 'controlLane' | 'drainBeforeSuspect'>;

/** The queued items of one lane, and their counters. */
interface Lane {
  readonly queue: Queue;
  readonly counter: LaneCounter;
}

/** An array-backed queue. Consumed items are removed in bulk, so that `shift` stays cheap. */
class Queue {
  #mails: Mail[] = [];
  #taken = 0;

  get first(): Mail | undefined {
    return this.#mails[this.#taken];
  }

  /** Returns a copy of the queued items, oldest first. */
  waiting(): Mail[] {
    return this.#mails.slice(this.#taken);
  }

  push(mail: Mail): void {
    this.#mails.push(mail);
  }

  /** Returns items that were shifted to the head of the queue, in the given order. */
  putBack(mails: readonly Mail[]): void {
    if (mails.length > this.#taken) {
      this.#mails = mails.concat(this.waiting());
      this.#taken = 0;
      return;
    }
    this.#taken -= mails.length;
    for (const [at, mail] of mails.entries()) this.#mails[this.#taken + at] = mail;
  }

  /** Inserts the item before the first one that matches `isLater`, or at the end if none does. */
  insertBefore(isLater: ((mail: Mail) => boolean) | null, mail: Mail): void {
    const at = isLater === null ? -1 : this.#find(isLater);
    this.#mails.splice(at === -1 ? this.#mails.length : at, 0, mail);
  }

  /** Removes and returns the first item that matches. The cost grows with its distance from the head. */
  remove(isWanted: (mail: Mail) => boolean): Mail | undefined {
    const at = this.#find(isWanted);
    if (at === -1) return undefined;
    // Move the item to the head, because `splice` would move all the items behind it.
    const mails = this.#mails;
    const wanted = mails[at] as Mail;
    mails.copyWithin(this.#taken + 1, this.#taken, at);
    mails[this.#taken] = wanted;
    return this.shift();
  }

  /** Removes and returns all items that match. */
  removeAll(isWanted: (mail: Mail) => boolean): Mail[] {
    const waiting = this.waiting();
    this.#mails = waiting.filter((mail) => !isWanted(mail));
    this.#taken = 0;
    return waiting.filter(isWanted);
  }

  shift(): Mail | undefined {
    const mail = this.#mails[this.#taken];
    if (mail === undefined) return undefined;
    this.#taken += 1;
    if (this.#taken * 2 >= this.#mails.length) {
      this.#mails = this.#mails.slice(this.#taken);
      this.#taken = 0;
    }
    return mail;
  }

  #find(isWanted: (mail: Mail) => boolean): number {
    for (let at = this.#taken; at < this.#mails.length; at += 1)
      if (isWanted(this.#mails[at] as Mail)) return at;
    return -1;
  }
}
