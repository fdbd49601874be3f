/** The status that a node returns on request. `status.ts` computes it. */
import type { LogIndex, NodeId, Term } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import type { Role, UnfitCause } from '../../raft/events.js';
import type { Difference } from '../machine/outcomes.js';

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
   * How long the oldest committed entry has been waiting for the state machine, in ms, or 0 if none is waiting.
   */
  readonly applyLagMs?: number;
  /**
   * Whether the state machine is far behind, so that the node ranks last as a successor: it still replays the stored
   * log, or `applyLagMs` exceeds the election timeout, or the heartbeat interval while the node applies entries
   * that it has missed.
   */
  readonly isBehind?: boolean;
  /**
   * A number that changes whenever the state machine starts a call, whereas `appliedIndex` moves only after a whole
   * batch. Only its changes have a meaning. Absent without a state machine.
   */
  readonly machineProgress?: number;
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
  /** Replicas only: present while this leader serves writes, but waits for an earlier leader's claim before its job starts. */
  readonly claimWait?: {
    /** The leader whose job may still act. */
    readonly id: NodeId;
    /** The term in which it led. */
    readonly term: Term;
    /** The rest of the wait, in ms. It ends sooner if this node learns that the job has stopped. */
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
  /** How punctual the leader's messages were, however many writes it replicated. */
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
