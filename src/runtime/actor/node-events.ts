/** The events that a node posts to the main thread. */
import type { LogIndex, NodeId } from '../../raft/brands.js';
import type { CoreEvent } from '../../raft/events.js';
import type { TimerName } from '../../raft/inputs.js';
import type { Difference } from '../machine/outcomes.js';
import type { Cause } from './cause.js';
import type { TurnEvent } from './turn-event.js';

/** Events about a node's thread, store, mailbox and state machine, as opposed to Raft protocol events. */
export type ActorEvent =
  | TurnEvent
  /** A write to the node's store has been flushed. */
  | {
      readonly type: 'written';
      /** How long the write took, in ms. */
      readonly durationMs: number;
      /**
       * The part of `durationMs` that `stallDisk()` or `slowDisk()` may have caused, in ms. Absent if the
       * write did not wait.
       */
      readonly heldMs?: number;
      /** Whether the write included the term and vote. */
      readonly hardState: boolean;
      /** The number of log entries written. */
      readonly entries: number;
      /**
       * The uncommitted entries that the write removed, because they conflict with the leader's log. Absent if it
       * removed none.
       */
      readonly discarded?: {
        /** The index of the first removed entry. */
        readonly firstIndex: number;
        /** The index of the last removed entry. */
        readonly lastIndex: number;
      };
    }
  /** An election, pre-vote or vote timer has expired. In total it fired `lostMs + lateMs` late. */
  | {
      readonly type: 'timerFired';
      /** The timer that expired. */
      readonly timer: TimerName;
      /** The deadline of the timer, in ms on the clock that it was set on. */
      readonly deadlineMs: number;
      /** The lateness that stalls do not explain, in ms. */
      readonly lateMs: number;
      /** The lateness that stalls of the thread caused, in ms. */
      readonly lostMs: number;
    }
  /** The node's thread stalled until `atMs`: it got no CPU time, or its event loop was blocked. */
  | {
      readonly type: 'stalled';
      /** The length of the stall, in ms. */
      readonly durationMs: number;
      /** The part of the stall spent in garbage collection, in ms. */
      readonly gcMs: number;
      /** The part of the stall spent in load injected with `burden()`, in ms. */
      readonly burdenMs: number;
      /** The number of stalls since the previous event that the rate limit suppressed. */
      readonly omitted: number;
    }
  /**
   * The node dropped messages or requests because a mailbox lane, or the sender's quota in that lane, was
   * full. This includes messages that peers dropped because the node had not yet read their earlier ones.
   */
  | {
      readonly type: 'mailboxFull';
      /**
       * The full lane: `control` holds votes and heartbeats, `data` holds entries and client requests.
       */
      readonly lane: 'control' | 'data';
      /** The number of drops in this lane since the previous such event. */
      readonly dropped: number;
    }
  /**
   * The state machine has halted at a command or snapshot that it does not know, or because its results differ from
   * the leader's. `waitsFor` gives the remedy.
   */
  | {
      readonly type: 'machineHalted';
      /** The log index of the unknown command or snapshot, or the first index whose result may differ. */
      readonly index: LogIndex;
      /** A description of what the node needs. */
      readonly waitsFor: string;
      /** Set if the results differ. Such a halt outlasts a restart. */
      readonly isDiverged?: true;
    }
  /**
   * One call of the state machine has run for longer than `stateMachineTimeoutMs`. Until the call returns, the
   * node serves no client and transfers leadership, and a replica fails `/health`.
   */
  | {
      readonly type: 'machineStuck';
      /** The method that has not returned, or null if the thread is blocked elsewhere, such as in a timer. */
      readonly method: 'apply' | 'query' | 'snapshot' | 'restore' | null;
      /** A description of what the node waits for. */
      readonly waitsFor: string;
    }
  /** The call that `machineStuck` reported has returned, or a diverged node has repaired itself. */
  | {
      readonly type: 'machineResumed';
      /** Set if the node has applied its log again with the same results as its leader, which ends its halt. */
      readonly wasDiverged?: true;
    }
  /**
   * The state machine's `snapshot` threw or returned something other than JSON data or bytes, or the store could not
   * save a snapshot. The node keeps its log, which grows until a later snapshot succeeds.
   */
  | {
      readonly type: 'snapshotFailed';
      /** The index of the last entry that the snapshot would have covered. */
      readonly index: LogIndex;
      /** The message of the error. */
      readonly reason: string;
      /** The part of the node that has failed. */
      readonly source?: 'stateMachine' | 'store';
    }
  /**
   * The node's stored snapshot is damaged, and the node replaces it from its state machine. Or the leader's snapshot
   * arrived damaged, and the node asks for it again.
   */
  | {
      readonly type: 'snapshotDamaged';
      /** The index of the last entry that the snapshot covers. */
      readonly index: LogIndex;
      /** What is wrong with the snapshot. */
      readonly reason: string;
    }
  /**
   * The node's log ended with an incomplete or damaged record, which the start dropped. After a crash or power loss,
   * that is a write which was never acknowledged.
   */
  | {
      readonly type: 'tailDropped';
      /** The path of the log's last segment. */
      readonly file: string;
      /** The offset in that file at which the log now ends. */
      readonly offset: number;
      /** The number of bytes that were dropped. */
      readonly bytes: number;
    }
  /**
   * A command had a different result on `peer` than on this node, so their states may have diverged. If `peer`
   * is the leader, this node halts.
   */
  | ({ readonly type: 'outcomesDiffer' } & Difference)
  /** The node discarded a message that was malformed or did not come from a member of the cluster. */
  | {
      readonly type: 'messageRejected';
      /** Why the message was discarded. */
      readonly reason: 'unknownSender' | 'unknownType' | 'malformed';
      /** The invalid field, the expected value and the received value. */
      readonly detail: string;
    };

/** The fields that every node event has. */
export interface EventStamp {
  /** The sequence number among this incarnation's events, starting at 1. It is 0 for `turn`, which has its own `number`. */
  readonly id: number;
  /** The input that caused the event. */
  readonly cause: Cause;
  /** The node that emitted the event. */
  readonly node: NodeId;
  /**
   * The number of the node's incarnation: 1 after the first start, and one more after each restart.
   */
  readonly incarnation: number;
  /**
   * When the event happened, in ms on the monotonic clock that all threads share (`process.hrtime()`).
   */
  readonly atMs: number;
}

/** An event of one node, such as a vote, an election, a commit or a stall. Narrow it by `type`. */
export type NodeEvent = Stamped<CoreEvent | ActorEvent>;

/** One batch of events, in order. */
export type NodeEvents = readonly NodeEvent[];

/** An event of a node, together with the fields that every such event has. */
type Stamped<E> = E extends unknown ? E & EventStamp : never;
