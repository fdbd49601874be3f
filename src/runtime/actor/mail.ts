/** Defines and classifies the items in a node's mailbox. Real threads and the simulation share this code. */
import type { NodeId } from '../../raft/brands.js';
import type { Members } from '../../raft/configuration.js';
import type { SetTimerEffect } from '../../raft/effects.js';
import type { Input, ProposalRequest, Service, TimerName } from '../../raft/inputs.js';
import { bytesOf, type Snapshot } from '../../raft/log.js';
import { isControlMessage, type Message } from '../../raft/messages.js';
import type { Time } from '../../raft/time.js';

/** One item in the mailbox, with its arrival time. */
export type Mail = { readonly arrived: Time } & (
  | { readonly type: 'start' }
  /**
   * A Raft message from a peer. `sentMs` is on the shared clock. `isStale` says whether the message's term was
   * below the node's when it arrived. The simulation omits it, and its messages compete with all other items.
   */
  | {
      readonly type: 'message';
      readonly message: Message;
      readonly sentMs: number;
      readonly isStale?: boolean;
      /** The start of the stall that ended just before the message was read, if there was one. */
      readonly stalledSinceMs?: number | undefined;
    }
  | { readonly type: 'timer'; readonly expiry: Expiry }
  | { readonly type: 'propose'; readonly requests: readonly ProposalRequest[] }
  | { readonly type: 'read'; readonly requestIds: readonly number[] }
  | {
      readonly type: 'changeMembers';
      readonly requestId: number;
      readonly target: Members;
      readonly known: Members;
    }
  | {
      readonly type: 'snapshotTaken' | 'snapshotInstalled' | 'snapshotDiscarded';
      readonly snapshot: Snapshot;
    }
  | { readonly type: 'transfer'; readonly requestId: number; readonly to: NodeId | null }
  | { readonly type: 'campaign'; readonly requestId: number }
  | { readonly type: 'service'; readonly service: Service }
  | { readonly type: 'halted' | 'resumed' }
  | { readonly type: 'storeFailed'; readonly error: string }
  | Omit<Extract<Input, { type: 'peerExited' }>, 'id'>
);

/**
 * An expired timer. Its lateness has two parts: `lostMs` is attributed to stalls of the node, and `lateMs` is
 * the rest. On the shared clock, a stall counts only up to the time by which the timer is overdue.
 */
export interface Expiry {
  readonly timer: TimerName;
  readonly generation: number;
  readonly deadlineMs: number;
  readonly lateMs: number;
  readonly lostMs: number;
}

/**
 * Describes an expired timer.
 *
 * @param stalledMs How long the node has stalled since the timer was set.
 */
export function expiryOf(
  { timer, generation, deadlineMs, clock }: SetTimerEffect,
  { nowMs, runningMs }: Time,
  stalledMs: number,
): Expiry {
  // On the running clock, the whole stall postponed the deadline.
  if (clock === 'running')
    return { timer, generation, deadlineMs, lateMs: runningMs - deadlineMs, lostMs: stalledMs };
  const overdueMs = nowMs - deadlineMs;
  const lostMs = Math.min(stalledMs, overdueMs);
  return { timer, generation, deadlineMs, lateMs: overdueMs - lostMs, lostMs };
}

export type LaneName = 'control' | 'data';

/**
 * Returns the lane for an item. Votes and heartbeats must not queue behind bulk data, or a burst of writes would
 * cause an election.
 */
export function laneOf(mail: Mail): LaneName {
  if (mail.type === 'message') return isControlMessage(mail.message) ? 'control' : 'data';
  return isRequest(mail) ? 'data' : 'control';
}

/** Returns the number of messages or requests in an item. Requests that arrive together share one item. */
export function countOf(mail: Mail): number {
  if (mail.type === 'propose') return mail.requests.length;
  return mail.type === 'read' ? mail.requestIds.length : 1;
}

/** Returns the size of the proposed or replicated values in an item, in bytes. */
export function bytesIn(mail: Mail): number {
  if (mail.type === 'propose')
    return mail.requests.reduce((bytes, { proposal }) => bytes + bytesOf({ payload: proposal }), 0);
  if (mail.type !== 'message') return 0;
  const { message } = mail;
  if (message.type !== 'appendEntries' && message.type !== 'preVoteReply') return 0;
  const batch = message.type === 'appendEntries' ? message : message.missing;
  return batch?.entries.reduce((bytes, entry) => bytes + bytesOf(entry), 0) ?? 0;
}

/** Whether the item is a client's proposal, read or membership change. */
export function isRequest({ type }: Mail): boolean {
  return type === 'propose' || type === 'read' || type === 'changeMembers';
}

/**
 * Whether the item may be dropped under load. Peer messages and client requests may be, as on a network; the
 * node's own items must not be, because nothing would repeat a lost timer expiry or store failure.
 */
export function isDroppable(mail: Mail): boolean {
  return mail.type === 'message' || isRequest(mail);
}

/** Whether the item is a timer expiry that can end a leadership or a candidacy. */
export function isDeposing(mail: Mail): boolean {
  return mail.type === 'timer' && (mail.expiry.timer === 'quorumCheck' || mail.expiry.timer === 'vote');
}

/**
 * Whether pending messages must be received before this timer's expiry is handled, because they could prevent
 * a false timeout.
 */
export function needsDrain(timer: TimerName): boolean {
  return timer !== 'heartbeat';
}

/** Whether the item is an expired heartbeat timer. Sending a heartbeat does not depend on any queued item. */
export function isHeartbeat(mail: Mail): boolean {
  return mail.type === 'timer' && mail.expiry.timer === 'heartbeat';
}

/**
 * Whether the item is an AppendEntries request or reply, which shows that the leader or a follower is alive.
 */
export function isContact(mail: Mail): boolean {
  if (mail.type !== 'message') return false;
  return mail.message.type === 'appendEntries' || mail.message.type === 'appendEntriesReply';
}
