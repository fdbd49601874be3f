/** The event `turn`, which a node emits with the option `trace`. It holds no command, query, result or snapshot. */
import type { LogIndex, NodeId, Term } from '../../raft/brands.js';
import type { Role } from '../../raft/events.js';
import type { TimerName } from '../../raft/inputs.js';
import type { Message, RefusalReason } from '../../raft/messages.js';

/** The main fields of a Raft message in a {@link TurnEvent}. */
export interface TurnMessage {
  /** The type of the message. An `appendEntries` without entries is a heartbeat. */
  readonly type: Message['type'];
  /** The sender. */
  readonly from: NodeId;
  /** The recipient. */
  readonly to: NodeId;
  /** The sender's term or, in a pre-vote request, the term that it asks about. */
  readonly term: Term;
  /** In a vote or pre-vote request, the index of the candidate's last entry. */
  readonly lastLogIndex?: LogIndex;
  /** In a vote or pre-vote request, the term of the candidate's last entry. */
  readonly lastLogTerm?: Term;
  /** In a vote or pre-vote reply, whether the vote is granted. */
  readonly granted?: boolean;
  /** In a vote or pre-vote reply, the reason for the refusal, or null if the vote is granted. */
  readonly reason?: RefusalReason | null;
  /** In `appendEntries` and its reply, the index that precedes the entries. */
  readonly prevLogIndex?: LogIndex;
  /** In `appendEntries` and its reply, the number of entries. */
  readonly entries?: number;
  /** In `appendEntries`, the leader's commit index. */
  readonly leaderCommit?: LogIndex;
  /** In the reply to `appendEntries`, whether the follower has accepted the request. */
  readonly success?: boolean;
  /** Set if a turn sends the message only once its write is durable, and never if that write fails. */
  readonly afterWrite?: true;
}

/** The item that a turn takes from the mailbox. Narrow it by `kind`. */
export type TurnInput =
  /** A message from a peer. */
  | ({ readonly kind: 'message' } & TurnMessage)
  /** An expired timer. The node ignores it if an earlier turn has reset or cleared that timer meanwhile. */
  | {
      readonly kind: 'timer';
      /** The name of the timer. */
      readonly type: TimerName;
    }
  /** A call of the script. */
  | {
      readonly kind: 'call';
      /** What the call asks for. */
      readonly type: 'propose' | 'read' | 'changeMembers' | 'transfer' | 'campaign';
      /** The number of calls. Proposals or reads that wait together share one turn. */
      readonly count: number;
    }
  /** A notice from the supervisor, or from the node's own store or state machine. */
  | {
      readonly kind: 'notice';
      /** What has happened. */
      readonly type:
        | 'start'
        | 'peerExited'
        | 'snapshotTaken'
        | 'snapshotInstalled'
        | 'snapshotDiscarded'
        | 'halted'
        | 'resumed'
        | 'storeFailed'
        | 'service';
    };

/** One write that a turn asks its store for. It has only the fields that it writes. */
export interface TurnWrite {
  /** The term, which is always written together with the vote. */
  readonly term?: Term;
  /** The vote in that term, or null if the node has not voted. */
  readonly votedFor?: NodeId | null;
  /** The index from which the log's entries are removed. */
  readonly truncateFrom?: LogIndex;
  /** The number of entries that are appended. */
  readonly entries?: number;
  /** The index up to which the log is compacted. */
  readonly compactTo?: LogIndex;
}

/**
 * With the option `trace`, a node has ended one turn of its mailbox loop. The other events of that turn have the same
 * `cause.id`. Times are in ms, on the clock of `atMs`.
 */
export interface TurnEvent {
  /** The type of the event. */
  readonly type: 'turn';
  /** The number of the turn, starting at 1 in each incarnation. */
  readonly number: number;
  /** The message, timer, call or notice that the turn has handled. */
  readonly input: TurnInput;
  /** When the input entered the mailbox. A node that hangs reads its ports only once it resumes. */
  readonly arrivedMs: number;
  /** When the turn began. That is never before the end of the node's previous turn. */
  readonly beganMs: number;
  /** When the turn ended. A turn includes its write, unless `write` is `'pending'`. */
  readonly endedMs: number;
  /** The new term, role and vote. Each is present only if the turn has changed it. */
  readonly changed: { readonly term?: Term; readonly role?: Role; readonly votedFor?: NodeId | null };
  /** The Raft messages of the turn, in order. */
  readonly sent: readonly TurnMessage[];
  /** The writes that the turn has asked for, in order. */
  readonly stored: readonly TurnWrite[];
  /**
   * The state of those writes at the end of the turn, or null if there are none. Heartbeats and their replies do not
   * wait for a write of entries. The turn then ends as the next one begins, and its write is still `'pending'`.
   */
  readonly write: 'durable' | 'pending' | 'failed' | null;
  /** The number of turns just before this one that the node has dropped, because the script was too far behind. */
  readonly omitted: number;
}
