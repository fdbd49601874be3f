/**
 * Effects: the things that a step wants done. A driver carries them out in order, and none before the `persist` ahead
 * of it.
 */
import type { LogIndex, NodeId, Term } from './brands.js';
import type { CoreEvent } from './events.js';
import type { TimerName } from './inputs.js';
import type { Entry, LogBase, Snapshot } from './log.js';
import type { Message, SnapshotPart } from './messages.js';

/** Term and vote: one record, always written together. */
export interface HardState {
  readonly currentTerm: Term;
  readonly votedFor: NodeId | null;
  /** Entries that the node had acknowledged are gone from its store: no later life may open it. */
  readonly lost?: true;
  /** Of a replica: no lease that it has given lasts longer. Left out: it may have promised T. */
  readonly promiseMs?: number;
}

/** One atomic, durable write. Every effect behind it in the list waits until it is flushed. */
export interface PersistEffect {
  readonly type: 'persist';
  /** The new term and vote, or null when unchanged. */
  readonly hardState: HardState | null;
  /** Of `hardState`, the promise alone is new. */
  readonly isPromise?: true;
  /** Remove every entry from this index on, before appending; null: nothing to remove. */
  readonly truncateFrom: LogIndex | null;
  readonly entries: readonly Entry[];
  /** After that, forget every entry up to here; null: forget nothing. */
  readonly base: LogBase | null;
}

/** Whether it writes a new term or vote. Heartbeats and their answers wait for such a write, and for no other. */
export function writesTerm({ hardState, isPromise }: PersistEffect): boolean {
  return hardState !== null && isPromise !== true;
}

interface SendEffect {
  readonly type: 'send';
  readonly message: Message;
}

/** Send a part of the snapshot named, if it is still there: the driver adds the bytes from `offset` on. */
export interface SendPartEffect {
  readonly type: 'sendPart';
  readonly message: Omit<SnapshotPart, 'data'>;
}

/**
 * Keep a part of a leader's snapshot. When it is the last one, the driver makes the snapshot durable, hands it to the state
 * machine, and says so with the input `snapshotInstalled`.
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
  /** Comes back with the expiry, so that an outdated expiry is ignored. */
  readonly generation: number;
  readonly deadlineMs: number;
  /** The clock of the deadline: `now` for heartbeats and for the silence of a leader, `running` for all others. */
  readonly clock: 'now' | 'running';
}

interface ClearTimerEffect {
  readonly type: 'clearTimer';
  readonly timer: TimerName;
}

/** Reports an event: the raw material of every metric, plot and explanation. */
export interface ObserveEffect {
  readonly type: 'observe';
  /** Counts up from 1 within one life. */
  readonly id: number;
  /** The `id` of the input that led to it. */
  readonly cause: number;
  readonly event: CoreEvent;
}

export type ProposalOutcome =
  | { readonly type: 'committed'; readonly index: LogIndex; readonly term: Term }
  /** Not replicated. `leaderId` is the node to ask, if one is known. */
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null }
  /**
   * Not replicated: it is uncertain for the moment whether this node leads on. Its loop was late, and no quorum has
   * confirmed it since; or it hands over, and too much waits for that already.
   */
  | { readonly type: 'leaderUnconfirmed' }
  /** Appended, then leadership was lost: it may or may not be committed by a later leader. */
  | { readonly type: 'outcomeUnknown' }
  /** Not replicated: this node's store failed. */
  | { readonly type: 'storeFailed' };

export type ReadOutcome =
  /** The state machine may be read as soon as it has taken in the log up to here. */
  | { readonly type: 'readable'; readonly index: LogIndex }
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null };

export type MembershipOutcome =
  /** The members are those that were asked for, and no earlier ones decide anything any more. */
  | { readonly type: 'membersChanged' }
  /** Nothing was changed: another change is under way. */
  | { readonly type: 'changeInProgress' }
  /** Nothing was changed: the voters are no longer those that the client named. */
  | { readonly type: 'configurationChanged' }
  /** Nothing was changed: these new voters did not get the log in time. */
  | { readonly type: 'catchUpFailed'; readonly nodes: readonly NodeId[] }
  /** Nothing was changed: too few of the voters asked for answer and have the log, so that they could commit nothing. */
  | { readonly type: 'newQuorumMissing' }
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null }
  /** Nothing was changed: it is uncertain for the moment whether this node leads. */
  | { readonly type: 'leaderUnconfirmed' };

export type TransferOutcome =
  /** This node leads no more, and has told `to` to take over. Whether it does, its election will show. */
  | { readonly type: 'handedOver'; readonly to: NodeId; readonly term: Term }
  /** This node does not lead, or ceased to before it could hand over. */
  | { readonly type: 'notLeader'; readonly leaderId: NodeId | null }
  /** This node goes on leading. */
  | { readonly type: 'transferFailed'; readonly reason: TransferFailure }
  | { readonly type: 'storeFailed' };

export type TransferFailure =
  /** The configuration has no such voter beside the leader. */
  | 'noSuchVoter'
  /** The voter has not answered for T. */
  | 'notAnswering'
  /** The state machine of the other node has halted. */
  | 'halted'
  /** Another transfer is under way. */
  | 'inProgress'
  /** The other node did not get the whole log within T. */
  | 'notCaughtUp';

/** The answer to a request. */
export type Outcome = ProposalOutcome | ReadOutcome | MembershipOutcome | TransferOutcome;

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
