/** The plain data that passes through the ports of a node's thread. */
import type { MessagePort } from 'node:worker_threads';
import type { Failure } from '../../base/failure.js';
import type { Flat, FlatMessage } from '../../base/flat-entries.js';
import type { LogIndex, NodeId, Term } from '../../raft/brands.js';
import type { Configuration, Members } from '../../raft/configuration.js';
import type { CampaignOutcome, MembershipOutcome, Outcome, TransferOutcome } from '../../raft/effects.js';
import type { CoreEvent, Role, UnfitCause } from '../../raft/events.js';
import type { Input, Service, TimerName } from '../../raft/inputs.js';
import type { ConfigurationInForce, Entry } from '../../raft/log.js';
import type { CoreOptions } from '../../raft/options.js';
import type { Difference } from '../machine/outcomes.js';
import type { LargeResult, MachineResult } from '../machine/state-machine.js';
import type { StartMarks } from '../storage/store.js';
import type { Burden, WriteDelay } from './burden.js';
import type { Cause } from './cause.js';
import type { MailboxBounds } from './mailbox.js';

/** Describes the store that a node opens. */
export type StoreInit =
  /**
   * A store on disk. If `founded` is set, an earlier incarnation has opened it, so a missing store must not
   * be recreated. Only a `Cluster` passes `marks`, and `isTemporary` for a store that needs no lock.
   */
  | {
      readonly kind: 'disk';
      readonly path: string;
      readonly founded: boolean;
      readonly marks?: StartMarks;
      readonly isTemporary?: boolean;
    }
  /** An in-memory journal. The supervisor owns it, so it outlives the node's thread. */
  | { readonly kind: 'memory'; readonly journal: SharedArrayBuffer };

/** The `workerData` of a node's thread. */
export interface NodeInit {
  readonly id: NodeId;
  readonly group: string;
  readonly incarnation: number;
  /**
   * All nodes of the cluster, including this one, until the supervisor sends a new `roster`. Messages from
   * other senders are rejected.
   */
  readonly roster: readonly NodeId[];
  readonly configuration: Configuration;
  readonly options: CoreOptions;
  /** Whether the node belongs to a `Replica`, whose service relies on leader leases. */
  readonly isReplica?: boolean;
  /** Whether a benchmark measures the node, so that its thread must have warmed up before the node starts. */
  readonly isMeasured?: boolean;
  /** Whether the node belongs to a replica with a small CPU quota, and so leaves out optional work. */
  readonly isCpuScarce?: boolean;
  /** Whether the threads of the node and its store outlive this incarnation, so that the next one has warm code. */
  readonly reusesThreads?: boolean;
  /** The random name that identifies a replica's store. */
  readonly storeName?: string;
  /** The seed of this incarnation's random number generator. */
  readonly seed: number;
  readonly store: StoreInit;
  /** The URL of the state machine's module, or null if there is no state machine. */
  readonly stateMachine: string | null;
  readonly snapshotAfter: number;
  /** Whether `snapshotAfter` is the default, which then also waits for a log of half the last snapshot's size. */
  readonly scalesSnapshots?: boolean;
  readonly stateMachineTimeoutMs: number;
  readonly mailbox: MailboxBounds;
  /** The path of the vote log, or null if it is disabled. */
  readonly voteLog: string | null;
  /** After a `hang` message, the thread blocks while the first Int32 in this buffer is 1. */
  readonly hangGate: SharedArrayBuffer;
  /** The memory behind the node's `SharedCounters`. */
  readonly counters: SharedArrayBuffer;
  /**
   * Carries {@link ToNode} and {@link FromNode} messages. The supervisor stops the node by closing this port.
   */
  readonly raftPort: MessagePort;
  /** Carries calls to {@link NodeControl}. */
  readonly controlPort: MessagePort;
  /** Carries {@link Requests} and their {@link Replies}. */
  readonly requestPort: MessagePort;
  /** Carries {@link NodeEvents} to the main thread, which may send back a shared count of its listeners. */
  readonly eventPort: MessagePort;
  /** Leads to the node's `MachineParent`. Absent without a state machine, and in virtual time. */
  readonly machinePort?: MessagePort | undefined;
}

/** One end of a `DirectChannel`, as the supervisor sends it to a node. */
export interface ChannelEnd {
  readonly peer: NodeId;
  readonly incarnation: number;
  /** The memory of the `Gate` for each direction, seen from this end. */
  readonly outgoing: SharedArrayBuffer;
  readonly incoming: SharedArrayBuffer;
  readonly port: MessagePort;
}

/** A message from the supervisor to a node. */
export type ToNode =
  /** Start participating. The supervisor sends this after all nodes have opened their stores. */
  | { readonly type: 'begin' }
  | { readonly type: 'deliver'; readonly messages: readonly Delivery[] }
  | Omit<Extract<Input, { type: 'peerExited' }>, 'id'>
  /** The state of the replica's service has changed. */
  | { readonly type: 'service'; readonly service: Service }
  /** The set of nodes in the cluster has changed. */
  | { readonly type: 'roster'; readonly roster: readonly NodeId[] }
  /** A direct channel to a peer. It replaces any earlier channel to that peer. */
  | ({ readonly type: 'join' } & ChannelEnd)
  | { readonly type: 'hang' }
  /** Block writes until `untilMs` on the shared clock. Null ends the stall. */
  | { readonly type: 'stallDisk'; readonly untilMs: number | null }
  /** Add latency to writes. Null removes it. */
  | { readonly type: 'slowDisk'; readonly delay: WriteDelay | null }
  /** Replace the injected load of the same type. Null removes all load. */
  | { readonly type: 'burden'; readonly burden: Burden | null };

/** A Raft message with the time at which it was sent, on the shared clock. */
export interface Delivery {
  readonly message: FlatMessage;
  readonly sentMs: number;
}

/** A message from a node to the supervisor. */
export type FromNode =
  | { readonly type: 'opened'; readonly threadId: number | null; readonly term: Term }
  | { readonly type: 'openFailed'; readonly failure: Failure }
  /**
   * The node has stopped participating: until a restart if a write failed, or permanently if its store lost
   * entries.
   */
  | { readonly type: 'storeFailed'; readonly failure: Failure }
  /** The current members and their addresses. Only nodes of a networked group send this. */
  | { readonly type: 'members'; readonly members: ConfigurationInForce }
  /** The outgoing messages of one turn, in order. */
  | { readonly type: 'outgoing'; readonly messages: readonly FlatMessage[]; readonly sentMs: number };

/** Events about a node's thread, store, mailbox and state machine, as opposed to Raft protocol events. */
export type ActorEvent =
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
   * The state machine has halted at a command or snapshot that it does not know. Restart the node with a
   * newer version of the class.
   */
  | {
      readonly type: 'machineHalted';
      /** The log index of the unknown command or snapshot. */
      readonly index: LogIndex;
      /** A description of the class version that the node needs. */
      readonly waitsFor: string;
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
  /** The call that `machineStuck` reported has returned, and the node serves clients again. */
  | { readonly type: 'machineResumed' }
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
   * A command had a different result on `peer` than on this node, so their states may have diverged. Replace
   * the member whose state is wrong.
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
  /** The sequence number among this incarnation's events, starting at 1. */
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

/**
 * The state of a node, as returned by {@link NodeHandle.status}. It excludes changes that are still being
 * written to the store.
 */
export interface NodeStatus {
  /** The id of the node. */
  readonly id: NodeId;
  /**
   * The number of the node's incarnation: 1 after the first start, and one more after each restart.
   */
  readonly incarnation: number;
  /** The node's current Raft role. */
  readonly role: Role;
  /** Whether the node is a non-voting member. */
  readonly learner: boolean;
  /** The node's current term. */
  readonly term: Term;
  /** The node that this one voted for in the current term, or null. */
  readonly votedFor: NodeId | null;
  /** The leader that this node knows of, or null. */
  readonly leaderId: NodeId | null;
  /**
   * The membership according to the node's log. During a membership change, decisions need a majority of both
   * `oldVoters` and `voters`.
   */
  readonly configuration: Configuration;
  /** Whether the node is the leader and a quorum has acknowledged it within the last election timeout. */
  readonly confirmed: boolean;
  /** The index of the last entry in the node's log. */
  readonly lastLogIndex: LogIndex;
  /** The term of the last entry in the node's log. */
  readonly lastLogTerm: Term;
  /** The index of the last entry that the node knows to be committed. */
  readonly commitIndex: LogIndex;
  /** The index of the last entry that the state machine has applied. */
  readonly appliedIndex: LogIndex;
  /**
   * How long the oldest committed entry has been waiting for the state machine, in ms, or 0 if none is waiting. Absent
   * if the node runs an earlier release.
   */
  readonly applyLagMs?: number;
  /**
   * Whether the state machine is far behind, so that the node ranks last as a successor: it still replays the stored
   * log, or `applyLagMs` exceeds the election timeout, or the heartbeat interval while the node applies entries
   * that it has missed. Absent if the node runs an earlier release.
   */
  readonly isBehind?: boolean;
  /** If the state machine has halted or is stuck, a description of what the node waits for. Absent otherwise. */
  readonly waitsFor?: string;
  /** The latest `outcomesDiffer` finding for each peer in this incarnation. Absent if there is none. */
  readonly differences?: readonly Difference[];
  /** The index of the last entry that the latest snapshot covers, or 0 if there is no snapshot. */
  readonly snapshotIndex: LogIndex;
  /**
   * The election timeout in effect, in ms: the configured one, or the adaptive one that the leader last
   * announced.
   */
  readonly electionTimeoutMs: number;
  /**
   * The time since this follower last heard from a leader, in ms. It is null if the node is not a follower or
   * has not heard from one.
   */
  readonly lastContactMs: number | null;
  /**
   * The remaining restart wait, in ms. A restarted node refuses to vote during this time, because it may have
   * granted a follower lease before the restart.
   */
  readonly restartWaitMs: number;
  /**
   * Present while the node is unfit to lead, after a leadership that failed or was slow. It then lets other nodes
   * campaign first, and gets no transfer for its priority.
   */
  readonly unfit?: {
    /** How the node's leadership ended. */
    readonly cause: UnfitCause;
    /** The time until the node is fit again at the latest, in ms, unless it fails once more. */
    readonly remainingMs: number;
  };
  /** The leader's replication progress for each peer. It is empty if the node is not the leader. */
  readonly peers: readonly {
    /** The id of the peer. */
    readonly id: NodeId;
    /** The highest log index that is known to be replicated on the peer. */
    readonly matchIndex: LogIndex;
    /** The number of heartbeats that the peer has acknowledged in this term. */
    readonly heartbeatsAnswered: number;
    /**
     * Whether the peer can be the target of a leadership transfer: it is a voter and has replied recently.
     */
    readonly mayTakeOver: boolean;
  }[];
  /**
   * Whether the node takes part in the protocol. It is false after a failed write until the node restarts,
   * and permanently if the store has lost entries.
   */
  readonly participating: boolean;
  /** The current length of the node's mailbox, and its drop counts in this incarnation. */
  readonly mailbox: {
    /** The number of items waiting in the control lane (votes, heartbeats and timers). */
    readonly control: number;
    /** The number of items waiting in the data lane (entries and client requests). */
    readonly data: number;
    /** The number of items dropped because the control lane, or the sender's quota in it, was full. */
    readonly droppedControl: number;
    /** The number of items dropped because the data lane, or the sender's quota in it, was full. */
    readonly droppedData: number;
    /** The number of messages discarded as malformed or from an unknown sender. */
    readonly rejected: number;
  };
  /** The total time for which the node's thread has stalled since it started, in ms. */
  readonly lostMs: number;
  /** Load statistics since the previous `status()` call on this node. */
  readonly strain: Strain;
}

/** Load statistics of a node between two `status()` calls. */
export interface Strain {
  /** The peak number of items waiting in each lane of the mailbox. */
  readonly maxWaiting: {
    /** The peak of the control lane (votes, heartbeats and timers). */
    readonly control: number;
    /** The peak of the data lane (entries and client requests). */
    readonly data: number;
  };
  /** The longest time that an item waited in the mailbox, in ms. */
  readonly maxAgeMs: number;
  /** The total time for which injected load blocked the event loop, in ms. */
  readonly blockedMs: number;
  /** The memory that injected load allocated, in MB (millions of bytes). */
  readonly allocatedMb: number;
  /**
   * The intervals between this follower's contacts with its leader, as fractions of the election timeout. The
   * follower's own stalls are excluded. At most the first 4096 intervals are kept.
   */
  readonly heartbeatGaps: readonly number[];
  /**
   * How punctual the leader's messages were, however many writes it replicated. Absent if the node runs an
   * earlier release.
   */
  readonly heartbeats?: {
    /** The time in which the leader's messages were at most a heartbeat interval apart, in ms. */
    readonly onTimeMs: number;
    /** The longer gaps, in no particular order. Of more than 1023, only the longest are kept. */
    readonly late: readonly LateHeartbeat[];
  };
}

/** A gap between two messages from the leader that was longer than the heartbeat interval. */
export interface LateHeartbeat {
  /** When the gap ended, in ms on the clock of the events. */
  readonly atMs: number;
  /** The term of the leader. */
  readonly term: number;
  /** The length of the gap in ms, excluding time in which the follower was stalled. */
  readonly gapMs: number;
  /** The length of the gap in ms, including time in which the follower was stalled. */
  readonly sharedGapMs: number;
  /** The follower's election timeout at that time, in ms. */
  readonly timeoutMs: number;
}

/**
 * The reply to a request or call. A `committed` reply is sent only after the state machine has applied the
 * entry.
 */
export type Reply =
  | Exclude<Outcome, { type: 'committed' }>
  | (Extract<Outcome, { type: 'committed' }> & { readonly result: MachineResult | LargeResult })
  /** The result of a query, computed after the state machine had applied the log up to `index`. */
  | { readonly type: 'answered'; readonly index: LogIndex; readonly result: MachineResult | LargeResult }
  | Deferred
  | Dropped
  | Stuck
  | Halted;

/**
 * The reply of a node whose state machine has halted. `mailboxFull` means that the request was dropped.
 * `outcomeUnknown` means that it is committed but has no result on this node. Existing types are reused
 * because 0.1.0 replicas close the connection on an unknown one.
 */
export interface Halted {
  readonly type: 'mailboxFull' | 'outcomeUnknown';
  readonly waitsFor: string;
}

/** The request was dropped because the node's state machine is stuck. `stuck` says what the node waits for. */
export interface Stuck {
  readonly type: 'mailboxFull';
  readonly stuck: string;
}

/**
 * The query was not run, because large answers are ahead of it. The client sends it again once it has received those.
 * The type is one that clients of earlier releases retry too.
 */
export interface Deferred {
  readonly type: 'leaderUnconfirmed';
  readonly isDeferred: true;
}

/** Stands for a large result that the node holds. The client fetches it in slices of {@link sliceBytes}. */
export interface HeldResult {
  readonly handle: number;
  /** The size of the result in UTF-8. */
  readonly size: number;
}

export const sliceBytes: number = 256 * 1024;

/** The request was dropped because the node is overloaded. */
interface Dropped {
  readonly type: 'mailboxFull';
}

/**
 * A batch of client requests to a node. Requests are batched because there can be thousands a second. Each
 * has an id, which its reply repeats. A client of an earlier release omits `fetchesSlices`, and gets whole results.
 */
export type Requests = { readonly fetchesSlices?: boolean } &
  /** Rows of {@link proposalWidth} values: the request id, then the proposal as `pushPayload` encodes it. */
  (
    | { readonly type: 'propose'; readonly rows: Flat }
    /**
     * Request ids only. Each asks for the read index: the log index that must be applied for a linearizable
     * read.
     */
    | { readonly type: 'readIndex'; readonly rows: Flat }
    /**
     * Rows of {@link queryWidth} values: the request id, the query as JSON, and the log index that must be
     * applied first. A null index stands for the read index.
     */
    | { readonly type: 'query'; readonly rows: Flat }
    /** Rows of {@link sliceWidth} values: the request id, the handle of a {@link HeldResult}, and a slice's number. */
    | { readonly type: 'slice'; readonly rows: Flat }
  );

export const proposalWidth = 5;
export const queryWidth = 3;
export const sliceWidth = 3;

/**
 * Rows of {@link replyWidth} values: a request id, an index, a term and the state machine's result or a
 * {@link HeldResult}. In a refusal, a {@link Reply} takes the place of the index.
 */
export type Replies = Flat;

export const replyWidth = 4;

/** A page of flushed log entries, with the node's commit index. */
interface LogPage {
  readonly entries: readonly Entry[];
  readonly commitIndex: LogIndex;
}

/**
 * The remote calls that a node serves. Each only enqueues a request or reads the state after the last
 * completed turn.
 */
export interface NodeControl {
  status(): NodeStatus;
  /** Returns a page of the log, starting at `from`. The page is empty if the log ends before that index. */
  log(from: number, limit: number): LogPage;
  /** Has a leader compare its results with its followers now, for at most `limitMs`. A difference becomes an event. */
  compareOutcomes(limitMs: number): Promise<void>;
  /** Changes the membership to `target`, provided that it still equals `known`. */
  changeMembers(target: Members, known: Members): Promise<MembershipOutcome | Dropped>;
  /** Transfers leadership to the node `to`, or to the best successor if `to` is null. */
  transfer(to: NodeId | null): Promise<TransferOutcome>;
  /** Starts an election, as if the election timer had fired. */
  campaign(): Promise<CampaignOutcome>;
  /** Clears the records of failed leaderships and transfers. Only benchmarks call it, between their trials. */
  forgetFailures(): void;
}

/** The number of array elements per row, for each type of request. */
export const requestWidths: Readonly<Record<Requests['type'], number>> = {
  propose: proposalWidth,
  readIndex: 1,
  query: queryWidth,
  slice: sliceWidth,
};
