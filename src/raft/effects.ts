/**
 * Effects are the actions that `step` asks its driver to perform. The driver runs them in order and waits for
 * each `persist` to finish before it runs the next effect.
 */
import type { LogIndex, NodeId, Term } from './brands.js';
import type { CoreEvent } from './events.js';
import type { TimerName } from './inputs.js';
import type { Entry, LogBase, Snapshot } from './log.js';
import type { Message, SnapshotPart, Round } from './messages.js';

/** The current term and vote, which are always persisted together as one record. */
export interface HardState {
  readonly currentTerm: Term;
  readonly votedFor: NodeId | null;
  /**
   * Set when the store has lost entries that the node had acknowledged. Such a store must never be opened
   * again.
   */
  readonly lost?: true;
  /**
   * Replicas only: an upper bound on every lease that this node has granted, in ms. If absent, assume one
   * election timeout.
   */
  readonly promiseMs?: number;
}

/** One atomic, durable write. All later effects in the list wait until it is flushed. */
export interface PersistEffect {
  readonly type: 'persist';
  /** The new term and vote, or null when unchanged. */
  readonly hardState: HardState | null;
  /** Set if `hardState` repeats the stored term and vote, as when only the lease duration has changed. */
  readonly keepsTerm?: true;
  /** Remove every entry from this index on, before appending; null: nothing to remove. */
  readonly truncateFrom: LogIndex | null;
  readonly entries: readonly Entry[];
  /** After appending, compact the log up to this base. Null if there is nothing to compact. */
  readonly base: LogBase | null;
}

/**
 * Whether the effect writes a new term or vote. Heartbeats and heartbeat replies wait only for this kind of
 * write.
 */
export function writesTerm({ hardState, keepsTerm }: PersistEffect): boolean {
  return hardState !== null && keepsTerm !== true;
}

/** Whether the effect only adopts a term, without a vote or entries. An injected slow disk may spare such a write. */
export function adoptsTermOnly(write: PersistEffect): boolean {
  return writesTerm(write) && write.hardState?.votedFor === null && write.entries.length === 0;
}

interface SendEffect {
  readonly type: 'send';
  readonly message: Message;
}

/**
 * Sends one chunk of a snapshot, if that snapshot still exists. The driver reads the bytes from `offset` and
 * adds them.
 */
export interface SendPartEffect {
  readonly type: 'sendPart';
  readonly message: Omit<SnapshotPart, 'data'>;
}

/**
 * Stores one chunk of the leader's snapshot. After the last chunk, the driver persists the snapshot, restores
 * the state machine from it, and sends the input `snapshotInstalled`.
 */
export interface KeepPartEffect {
  readonly type: 'keepPart';
  readonly snapshot: Snapshot;
  readonly offset: number;
  readonly data: Uint8Array;
}

export interface SetTimerEffect {
  readonly type: 'setTimer';
  readonly timer: TimerName;
  /** The driver passes this back when the timer fires, so that the core can ignore a stale expiry. */
  readonly generation: number;
  readonly deadlineMs: number;
  /**
   * The clock that `deadlineMs` refers to: `now` for heartbeats and leader failure detection, `running` for
   * all other timers.
   */
  readonly clock: 'now' | 'running';
}

interface ClearTimerEffect {
  readonly type: 'clearTimer';
  readonly timer: TimerName;
}

/** Emits an event. All metrics, plots and explanations are computed from these events. */
export interface ObserveEffect {
  readonly type: 'observe';
  /** The event's sequence number, starting at 1 in each incarnation. */
  readonly id: number;
  /** The `id` of the input that caused the event. */
  readonly cause: number;
  readonly event: CoreEvent;
}

export type ProposalOutcome =
  | { readonly type: 'committed'; readonly index: LogIndex; readonly term: Term }
  /**
   * The proposal was not replicated because this node is not the leader. `leaderId` is the leader, if known.
   */
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null }
  /**
   * The proposal was not replicated because leadership is in doubt. Either the leader stalled and no quorum
   * has confirmed it since, or a leadership transfer is in progress and the queue of held proposals is full.
   */
  | { readonly type: 'leaderUnconfirmed' }
  /** The leader appended the entry and then lost leadership. A later leader may or may not commit it. */
  | { readonly type: 'outcomeUnknown' }
  /** The proposal was not replicated because this node's store failed. */
  | { readonly type: 'storeFailed' };

export type ReadOutcome =
  /** The read may proceed once the state machine has applied the log up to `index`. */
  | { readonly type: 'readable'; readonly index: LogIndex }
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null };

export type MembershipOutcome =
  /** The requested configuration is committed, and the old voters no longer count. */
  | { readonly type: 'membersChanged' }
  /** Rejected because another membership change is in progress. */
  | { readonly type: 'changeInProgress' }
  /** Rejected because the current voters differ from those that the client expected. */
  | { readonly type: 'configurationChanged' }
  /** Rejected because the listed new voters did not catch up with the log in time. */
  | { readonly type: 'catchUpFailed'; readonly nodes: readonly NodeId[] }
  /** Rejected because too few of the requested voters are reachable and up to date to commit anything. */
  | { readonly type: 'newQuorumMissing' }
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null }
  /** Rejected because a quorum has not confirmed this node's leadership recently. */
  | { readonly type: 'leaderUnconfirmed' };

export type TransferOutcome =
  /** This node stepped down and sent TimeoutNow to `to`, which still has to win its election. */
  | { readonly type: 'handedOver'; readonly to: NodeId; readonly term: Term }
  /** This node is not the leader, or lost leadership before it could transfer it. */
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null }
  /** The transfer failed, and this node remains the leader. */
  | { readonly type: 'transferFailed'; readonly reason: TransferFailure }
  | { readonly type: 'storeFailed' };

export type TransferFailure =
  /** The target is not a voter other than the leader. */
  | 'noSuchVoter'
  /** The target has not replied for one election timeout. */
  | 'notAnswering'
  /** The target's state machine has halted. */
  | 'halted'
  /** Another leadership transfer is in progress. */
  | 'inProgress'
  /** The target did not catch up with the log within one election timeout. */
  | 'notCaughtUp';

/** The reply to a script that makes a node campaign. The node's events tell how the round ends. */
export type CampaignOutcome =
  | { readonly type: 'campaigning'; readonly round: Round }
  | { readonly type: 'alreadyLeader'; readonly term: Term }
  | { readonly type: 'notVoter' }
  | { readonly type: 'storeFailed' };

/** The result of a client request. */
export type Outcome = ProposalOutcome | ReadOutcome | MembershipOutcome | TransferOutcome | CampaignOutcome;

interface ReplyEffect {
  readonly type: 'reply';
  readonly requestId: number;
  readonly outcome: Outcome;
}

export type Effect =
  | PersistEffect
  | SendEffect
  | SendPartEffect
  | KeepPartEffect
  | SetTimerEffect
  | ClearTimerEffect
  | ObserveEffect
  | ReplyEffect;
