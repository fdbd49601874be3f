/** The messages that nodes exchange. All of them are plain data. */
import type { LogIndex, NodeId, Term } from './brands.js';
import type { Entry, LogPart, LogPosition, Snapshot } from './log.js';
import type { Time } from './time.js';

/**
 * The fields common to all messages. A misaddressed message is rejected, and one from an incarnation that was
 * reported dead is dropped in transit.
 */
export interface Envelope {
  readonly group: string;
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sender's incarnation, which starts at 1 and increases with each restart. */
  readonly incarnation: number;
  /**
   * The sender's store ID. The receiving replica sets it from the connection's handshake. A `Cluster` omits
   * it.
   */
  readonly fromStore?: string;
  /**
   * The store ID of the intended recipient. A node with the same name but a different store drops the
   * message.
   */
  readonly toStore?: string;
  /**
   * The duration of the sender's last write, or of its pending write so far. Omitted unless its disk is
   * slow (`extensions/disks.ts`).
   */
  readonly writeMs?: number;
  /**
   * Checksums for detecting state machine divergence. The actor adds them to heartbeats and their replies
   * when there is something to compare.
   */
  readonly outcomes?: Comparison;
}

/** Identifies one pre-vote or vote round of a node, uniquely across restarts. */
export interface Round {
  /** The incarnation of the node that started the round. It increases with each restart. */
  readonly incarnation: number;
  /** The number of the round within that incarnation. */
  readonly counter: number;
}

/** The reason why a voter refused a pre-vote or vote. */
export type RefusalReason =
  /**
   * The candidate is not a voter in the voter's configuration, and its log cannot contain a newer
   * configuration.
   */
  | 'notInConfiguration'
  /** The requested term is stale: below the voter's term or, for a pre-vote, equal to it. */
  | 'staleTerm'
  /** The voter is the leader, and a quorum has replied to it within the election timeout. */
  | 'leaderActive'
  /**
   * The voter heard from the leader within the election timeout, so its lease forbids it to vote for
   * another node. A voter also refuses a pre-vote for this reason during its grace period after a stall,
   * unless `campaign()` started the round.
   */
  | 'leaseLive'
  /** The candidate's log is older than the voter's (§5.4.1). */
  | 'staleLog'
  /** The voter has already voted for another candidate in this term. */
  | 'votedForAnother';

interface VoteRequestFields {
  /** The requested term: the candidate's next term in a pre-vote, and its `currentTerm` in a vote. */
  readonly term: Term;
  readonly round: Round;
  readonly lastLog: LogPosition;
  /** Whether a script asked for this pre-vote. Omitted if not. */
  readonly isStaged?: boolean;
}

interface VoteReplyFields {
  /** The voter's own `currentTerm`, never the future term that a pre-vote asks about. */
  readonly term: Term;
  /** The request's term and round, echoed. */
  readonly requestTerm: Term;
  readonly round: Round;
  readonly granted: boolean;
  /** The reason for the refusal, or null if the vote was granted. */
  readonly reason: RefusalReason | null;
}

export interface PreVoteRequest extends Envelope, VoteRequestFields {
  readonly type: 'preVoteRequest';
}

export interface PreVoteReply extends Envelope, VoteReplyFields {
  readonly type: 'preVoteReply';
  /**
   * Entries that continue the candidate's log (`extensions/voter-entries.ts`). They travel as bulk data, in a second
   * copy of a refusal.
   */
  readonly missing?: LogPart;
}

export interface VoteRequest extends Envelope, VoteRequestFields {
  readonly type: 'voteRequest';
  /** Set if the candidate is campaigning because a leader transferred leadership to it, or has exited. */
  readonly token: TransferToken | null;
}

export interface VoteReply extends Envelope, VoteReplyFields {
  readonly type: 'voteReply';
}

/**
 * Identifies one leadership transfer, and proves to voters that the leader of that term has stepped down
 * (dissertation §3.10). A candidate that has an exit notice for the leader issues the token itself, with
 * `counter` 0.
 */
export interface TransferToken {
  readonly leaderId: NodeId;
  readonly term: Term;
  readonly counter: number;
}

/** Tells the target of a leadership transfer to campaign immediately. The sender has already stepped down. */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
  /**
   * The term in which the sender was leader. Together with `from` and `counter`, it forms the transfer token.
   */
  readonly term: Term;
  readonly counter: number;
  /** Whether the target passes leadership on if its state machine turns out to be far behind. Omitted if not. */
  readonly isProvisional?: boolean;
}

/**
 * Replicates log entries. Without entries, this message is a heartbeat (§5.2, §5.3). `handleAppendEntries` in
 * `follower.ts` receives it.
 */
export interface AppendEntries extends Envelope {
  readonly type: 'appendEntries';
  readonly term: Term;
  readonly prevLog: LogPosition;
  readonly entries: readonly Entry[];
  readonly leaderCommit: LogIndex;
  /**
   * How much longer than the first-ranked successor the recipient waits before it campaigns. 0 for the first
   * successor, and null if the recipient has no rank.
   */
  readonly successorWaitMs: number | null;
  /** The adaptive election timeout that the leader has chosen, or null if the timeout is fixed. */
  readonly electionTimeoutMs: number | null;
  /** The send time on the leader's clocks. The reply echoes it, and only the leader interprets it. */
  readonly sent: Time;
  /** What the recipient needs to campaign over long links. Only heartbeats carry it, and only while a link is long. */
  readonly longLinks?: LongLinks;
  /** Asks the recipient to probe these followers, which may be none, and to report its round trips. */
  readonly survey?: readonly NodeId[];
}

/** The leader's estimates for one successor, in ms. */
export interface LongLinks {
  /** The round trip to the successor's nearest quorum without the leader, including jitter. */
  readonly quorumMs: number;
}

/** Measures the round trip between two followers (`extensions/survey.ts`). */
export interface Probe extends Envelope {
  readonly type: 'probe' | 'probeReply';
  /** The sender's term, which the recipient ignores. */
  readonly term: Term;
  /** When the probe was sent, on its sender's `now` clock. The reply echoes it. */
  readonly probedMs: number;
}

/** Tells the leader where the follower's log diverges, so that it can skip a whole term at once (§5.3). */
export interface ConflictHint {
  /** The follower's term at `prevLog.index`; null when its log is too short. */
  readonly term: Term | null;
  /** The first index of that term, or the follower's `last + 1` when its log is too short. */
  readonly index: LogIndex;
}

export interface AppendEntriesReply extends Envelope {
  readonly type: 'appendEntriesReply';
  readonly term: Term;
  /** The request's term, position, number of entries and send stamp, echoed. */
  readonly requestTerm: Term;
  readonly prevLogIndex: LogIndex;
  readonly entryCount: number;
  readonly sent: Time;
  readonly success: boolean;
  /** Set only if the log consistency check failed. A rejection for a stale term has no hint. */
  readonly hint: ConflictHint | null;
  /** The follower's heartbeat gaps, or null if the election timeout is fixed. */
  readonly report: GapReport | null;
  /**
   * The queueing delay of entries and their replies on the connections between the two nodes, omitted if
   * zero. The network layer adds it to heartbeat replies, which bypass those queues.
   */
  readonly backlogMs?: number;
  /**
   * Replicas only: the length of the lease granted with this reply, which survives restarts. If absent, the
   * leader assumes its own election timeout.
   */
  readonly promiseMs?: number;
  /** Replicas only: the term of the newest claim in the sender's log, if the sender knows that its job has stopped. */
  readonly stoppedTerm?: Term;
  /** Replicas only: whether the sender's service wants to lead. Defaults to true. */
  readonly isWilling?: boolean;
  /** Whether the sender's state machine has halted. Defaults to false. */
  readonly isHalted?: boolean;
  /** Whether the sender has recently failed as leader. Defaults to false. */
  readonly isUnfit?: boolean;
  /** Whether the sender is unfit only because it was slow as leader. Defaults to false. */
  readonly wasSlow?: boolean;
  /** The delay that the sender adds to a write. Only heartbeat replies have it, with the rule `slowLeaderHandover`. */
  readonly delayMs?: number;
  /** The number of entries that wait for the sender's state machine. Omitted unless it is far behind. */
  readonly unapplied?: number;
  /** The sender's round trip to each other voter that it has measured, in ms. Set if the request had a `survey`. */
  readonly roundTrips?: readonly (readonly [id: NodeId, roundTripMs: number])[];
}

/**
 * A divergence check. `asked` is the index range for which the sender wants a checksum of the recipient's
 * command results. `told` is the range of the reply to the recipient's last such request, and `values` its checksum.
 */
export type Comparison = { readonly asked: readonly [firstIndex: number, lastIndex: number] | null } & (
  | { readonly told: null; readonly values?: never }
  /** 3.0.0 rejects a message without the third number, which nobody reads. */
  | {
      readonly told: readonly [firstIndex: number, lastIndex: number, unused: number];
      readonly values: number;
    }
);

/** A heartbeat gap and how long ago it was seen. `gapMs` is 0 if there is none to report. */
export interface ReportedGap {
  readonly gapMs: number;
  readonly ageMs: number;
}

/**
 * A follower's lease length and worst heartbeat gaps, from which the leader computes the adaptive election
 * timeout.
 */
export interface GapReport {
  /**
   * The follower's current election timeout, which is also the length of the lease granted with this reply.
   */
  readonly electionTimeoutMs: number;
  /** The longest gap between heartbeats that the follower has seen from a live leader. */
  readonly heard: ReportedGap;
  /**
   * The longest time that a leader waited for replies from a live quorum, as seen by this node or reported to
   * it.
   */
  readonly answered: ReportedGap;
}

/**
 * One chunk of the leader's snapshot (InstallSnapshot), for a follower that needs entries which the leader
 * has compacted (§5).
 */
export interface SnapshotPart extends Envelope {
  readonly type: 'snapshotPart';
  readonly term: Term;
  readonly snapshot: Snapshot;
  /** The byte offset of `data` within the snapshot. */
  readonly offset: number;
  readonly data: Uint8Array;
}

export interface SnapshotPartReply extends Envelope {
  readonly type: 'snapshotPartReply';
  readonly term: Term;
  /** The log position of the snapshot being transferred. */
  readonly position: LogPosition;
  /** The number of bytes that the follower has received. The next chunk starts at this offset. */
  readonly receivedBytes: number;
  /** Whether the follower has everything up to `position` and needs no more chunks. */
  readonly installed: boolean;
}

export type Message =
  | PreVoteRequest
  | PreVoteReply
  | VoteRequest
  | VoteReply
  | TimeoutNow
  | Probe
  | AppendEntries
  | AppendEntriesReply
  | SnapshotPart
  | SnapshotPartReply;

/**
 * Whether a message takes priority over bulk data. Votes, leadership transfers, probes, heartbeats and their replies
 * do. Accepts entries in any encoding.
 */
export function isControlMessage(
  message:
    | Exclude<Message, AppendEntries>
    | (Omit<AppendEntries, 'entries'> & { readonly entries: readonly unknown[] }),
): boolean {
  switch (message.type) {
    case 'appendEntries':
      return message.entries.length === 0;
    case 'appendEntriesReply':
      return message.entryCount === 0;
    case 'snapshotPart':
    case 'snapshotPartReply':
      return false;
    case 'preVoteReply':
      return message.missing === undefined;
    case 'preVoteRequest':
    case 'voteRequest':
    case 'voteReply':
    case 'timeoutNow':
    case 'probe':
    case 'probeReply':
      return true;
  }
}
