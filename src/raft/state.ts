/**
 * The state of one node, as plain data. `step` and `stepWhileWriting` change it in place. Between their calls, the
 * driver adds two measurements that the core cannot take, with `recordWriteLatency` and `recordApplyLag`.
 */
import type { Ballot } from './ballot.js';
import type { LogIndex, NodeId, Term } from './brands.js';
import type { Configuration, Members } from './configuration.js';
import type { HardState, MembershipOutcome, SetTimerEffect } from './effects.js';
import type { Phase, Role, TransferReason, UnfitCause } from './events.js';
import type { ProposalRequest, Service, TimerName } from './inputs.js';
import {
  createLog,
  emptyBase,
  type Entry,
  type LogBase,
  type LogPosition,
  type RaftLog,
  type Snapshot,
} from './log.js';
import type { Round, TimeoutNow, TransferToken } from './messages.js';
import type { CoreOptions } from './options.js';
import { noPeak, type Peak } from './extensions/peak.js';
import type { Progress, Receipt, TimedOutTransfers } from './replication/progress.js';
import { createRandom, type RandomState } from './random.js';
import type { Time } from './time.js';

/** The recent round trips to one peer. */
interface RoundTrips {
  readonly id: NodeId;
  /** The newest comes last. The array is replaced, never mutated. */
  samplesMs: readonly number[];
  /** When the request of the newest sample was sent, on the `now` clock. */
  sentMs: number;
}

/** The values from which a node's state is created at each start. */
interface StateInit {
  readonly id: NodeId;
  /** The random ID of a replica's store. The nodes of a `Cluster` have none. */
  readonly storeName?: string | undefined;
  readonly group: string;
  /** The incarnation number, which starts at 1 and increases with each restart. */
  readonly incarnation: number;
  readonly options: CoreOptions;
  /** The bootstrap configuration. A configuration in the log takes precedence. */
  readonly configuration: Configuration;
  readonly seed: number;
  /** The term and vote read from the store. The log and snapshot below also come from the store. */
  readonly hardState: HardState;
  /** The base of the stored log, or null if it has never been compacted. */
  readonly base?: LogBase | null;
  readonly entries: readonly Entry[];
  readonly snapshot?: Snapshot | null;
  /**
   * Whether the node belongs to a replica, whose leases are persisted because a service relies on them
   * (`stored-lease.ts`).
   */
  readonly isReplica?: boolean;
}

/**
 * The state of one timer. `generation` increases whenever the timer is armed or cleared, so that a stale
 * expiry can be recognized.
 */
export interface TimerState {
  armed: boolean;
  generation: number;
  deadlineMs: number;
  /** The clock that `deadlineMs` refers to. */
  clock: SetTimerEffect['clock'];
  /** The delay with which the timer was armed. */
  delayMs: number;
}

/** The election round in progress: a pre-vote on a follower, or a vote on a candidate. */
export interface OpenRound {
  readonly phase: Phase;
  readonly round: Round;
  /** The requested term. In a pre-vote, this is the term that the node would campaign for. */
  readonly term: Term;
  readonly ballot: Ballot;
  readonly lastLog: LogPosition;
  readonly token: TransferToken | null;
  /** The time at which the vote requests were first sent. */
  readonly asked: Time;
  /** How often the requests have been sent. */
  attempts: number;
  /** Whether the retry backoff has started while this vote round is still open. */
  waitBegun: boolean;
  /** Whether a script asked for this pre-vote. It yields to no rival, so that a script can stage a split vote. */
  readonly isStaged: boolean;
}

/** A proposal appended here and not yet committed. */
interface PendingProposal {
  readonly index: LogIndex;
  readonly requestId: number;
  /** When it was appended, on the `now` clock. */
  readonly atMs: number;
}

/** A membership change that a client requested. It is immutable and is replaced at each stage. */
export interface MembershipChange {
  readonly requestId: number;
  /**
   * The catch-up that must finish before the voters change. Null if none is left or the change was aborted.
   */
  readonly catchUp: CatchUp | null;
  /** The reply to send once the current configuration is committed and not joint. */
  readonly outcome: MembershipOutcome;
}

/** The catch-up of new voters, in rounds. Entries appended during one round are sent in the next (§4.2.1). */
export interface CatchUp {
  readonly target: Members;
  /** The learners that this change added, which are removed again if it fails. */
  readonly added: readonly NodeId[];
  readonly round: number;
  /** The leader's last index when the round started at `sinceMs`. All times here are on the running clock. */
  readonly goal: LogIndex;
  readonly sinceMs: number;
  /** The time at which all new voters had reached `goal`, or null if they have not. */
  readonly doneMs: number | null;
  /**
   * Each new voter that has not reached `goal`, with its progress (entries plus snapshot bytes) and the time
   * at which that last changed.
   */
  readonly behind: readonly { readonly id: NodeId; readonly has: number; readonly sinceMs: number }[];
}

/** The part of the state that only a leader has. */
export interface Leadership {
  readonly since: Time;
  /** Whether a leadership transfer began this term. */
  readonly isByTransfer: boolean;
  /** Whether this unfit leader has reported its longer wait for the pending write. */
  hasReportedDiskWait: boolean;
  /** The start of the current stretch without a reason to leave (`transfer-backoff.ts`), on the `now` clock. */
  settledSinceMs: number;
  /**
   * The election timeout when the node was elected. For this long, the election counts as contact with every
   * voter.
   */
  graceMs: number;
  /** The other members of the current configuration, plus recently removed ones. */
  peers: Progress[];
  /** The number of heartbeats since the last survey of the followers' links began. */
  surveyAge: number;
  /** The leader counts its own log towards a commit only up to this index. */
  durableIndex: LogIndex;
  /** When the leader began its latest write of entries. */
  writeBegan: Time;
  /** The index of the first entry of this term. The leader is ready once that entry is committed. */
  readonly firstIndex: LogIndex;
  /** The nodes that have replied to an AppendEntries of this term, or null once a quorum has. */
  replied: NodeId[] | null;
  ready: boolean;
  /** The index of this leader's entry that has changed the claim, until that entry is committed. */
  claimIndex: LogIndex | null;
  /**
   * Detects stalled replication. `held` grows whenever a peer gets closer to the next commit, and has been
   * unchanged from `since` on. Null if, at the last quorum check, nothing was uncommitted or a peer was
   * installing a snapshot.
   */
  stuck: { readonly held: number; readonly since: Time } | null;
  readonly pending: PendingProposal[];
  /** How long the latest commit of a proposal took. */
  commitMs: number;
  /** A replica's latest batch of proposals (`replaced-heartbeats.ts`), on the `now` clock. */
  lastAppend: { readonly atMs: number; readonly isInStream: boolean } | null;
  /** When this leader began to refuse proposals as unconfirmed, on the `now` clock, or infinity. */
  refusedMs: number;
  /** The transfer that this replica has decided on. It stays set until the leadership ends. */
  plannedTransfer: PlannedTransfer | null;
  /** The membership change that a client is waiting for. */
  change: MembershipChange | null;
  /** False once the configuration is committed and final, with this node as a voter and no removed peer left. */
  isChanging: boolean;
  /**
   * Reads that are waiting for quorum confirmation. `readRoundMs` is when the last heartbeats were sent for
   * them. Times are on the `now` clock.
   */
  readonly reads: {
    readonly requestIds: readonly number[];
    readonly askedMs: number;
    readonly index: LogIndex;
  }[];
  readRoundMs: number;
}

/** A transfer that waits for the job of a replica (`planned-transfer.ts`). */
export interface PlannedTransfer {
  readonly to: NodeId;
  readonly reason: TransferReason;
  /** Whether the target was willing to lead when it was chosen. */
  readonly wasWilling: boolean;
  readonly hasBegun: boolean;
}

/** A leadership transfer in progress. */
export interface Transfer {
  readonly to: NodeId;
  readonly reason: TransferReason;
  /** Whether any ready voter would do, and the target seemed to be one. */
  readonly isProvisional: boolean;
  /** The ID of the client request, or null if the leader started the transfer itself. */
  readonly requestId: number | null;
  /** The time on the running clock at which the transfer is aborted. */
  readonly deadlineMs: number;
}

/** What a node remembers of its failed leaderships. The record outlasts the unfit period, so that the next can double. */
export interface UnfitRecord {
  readonly cause: UnfitCause;
  /** The length of the period, from which the next one derives. */
  readonly forMs: number;
  /** The end of the period, on the `now` clock. */
  readonly untilMs: number;
  /** The number of failed leaderships in a row. */
  readonly failures: number;
  /** The last term in which the node let its rivals campaign first. */
  readonly heldTerm: number;
  /** The number of the node's latest writes that were all fast. */
  readonly fastWrites: number;
  /** The start of the current stretch of health (`fading.ts`), on the `now` clock. */
  readonly healthySinceMs: number;
  /** When the node last judged its health, on the `now` clock. */
  readonly judgedMs: number;
}

/** The measurements of the rule `slowLeaderHandover` (`delay.ts`, `slow-leader.ts`). Times are on the `now` clock. */
export interface Delay {
  /** The time of the last sample. */
  at: Time;
  /** The wait of the entries that the state machine has applied since then, if any. The driver sets it. */
  applyMs: number | null;
  /** Whether the state machine is running a query. The driver sets it. */
  isQuerying: boolean;
  /** The average stall between two heartbeats. */
  stallMs: number;
  /** The latest long pauses, oldest first. The array is replaced, never mutated. */
  pauses: readonly { readonly atMs: number; readonly forMs: number }[];
  /** The delay from those pauses if they are regular, and otherwise 0. */
  pauseMs: number;
  /** The average time to store and apply an entry. */
  workMs: number;
  /** When `workMs` got its last sample. */
  workedMs: number;
  /** Until when a recent sample shows that the delay still holds. */
  confirmedUntilMs: number;
  /** For how long this node has been a slow leader, less the time for which it has been fast since. */
  slowMs: number;
  /** For how long this node has been a fast leader without a break. */
  fastMs: number;
  /** For how long this leader's state machine has hung while a follower's has not. */
  hungMs: number;
  /** Whether this leader was fast for so long that its slowness cannot have come with the leadership. */
  hasLedFast: boolean;
  /** Whether this leader was slow right after it took over, so that the load has followed the leadership. */
  wasFollowed: boolean;
  /** How often in a row such a load has ended for long, and has then returned and moved the leadership on. */
  bursts: number;
}

/** The heartbeat gaps that an adaptive election timeout must cover. */
export interface Gaps {
  /**
   * The worst gap that this node, as a follower, saw between two messages from the same leader in the same
   * term.
   */
  heard: Peak;
  /**
   * The longest time that a leader waited for replies from a quorum, as seen by this node or reported to it.
   */
  quorum: Peak;
  /** The leader that saw the gap in `quorum`. */
  quorumSeenBy: NodeId | null;
  /** Set after this node stepped down because no quorum replied, while the replies may still arrive. */
  openGap: OpenGap | null;
  /**
   * The send time, on the leader's clock, of the message that the timeout was adopted from. An older,
   * reordered message must not undo it.
   */
  adoptedMs: number;
}

/** A term of leadership that ended because no quorum replied. */
interface OpenGap {
  readonly term: Term;
  /** The time of the last contact with a quorum, on the running clock, which excludes this node's stalls. */
  readonly sinceMs: number;
  readonly replied: readonly NodeId[];
}

/**
 * The newest message that a follower has had from a leader. Its date is never before it was sent, because the leader
 * counts a lease from then.
 */
interface DatedContact {
  readonly term: Term;
  /** When it was sent, on the leader's `now` clock. That clock may have another origin, so only differences count. */
  readonly sentMs: number;
  /** When it arrived, or would have arrived without a stall, on this node's `now` clock. */
  readonly atMs: number;
}

/**
 * The state of one node. Between turns:
 *
 * ```text
 * log.base.index <= snapshot index <= commitIndex <= last index of the log
 * role === 'leader'  if and only if  leadership !== null
 * role !== 'follower'  implies  votedFor === id
 * ```
 *
 * `checks/oracles/node-invariants.ts` checks these and more.
 */
export interface RaftState {
  // Figure 2: persistent state on all servers.
  currentTerm: Term;
  votedFor: NodeId | null;
  readonly log: RaftLog;

  // Figure 2: volatile state on all servers. The driver keeps `lastApplied`.
  commitIndex: LogIndex;
  role: Role;

  // Figure 2: volatile state on leaders.
  /** Its `peers` have `nextIndex` and `matchIndex`. */
  leadership: Leadership | null;

  readonly id: NodeId;
  /** The random ID of a replica's store. The nodes of a `Cluster` have none. */
  readonly storeName: string | undefined;
  readonly group: string;
  readonly incarnation: number;
  readonly options: CoreOptions;
  /** Whether the node belongs to a `Replica`, whose service relies on leases, and not to a `Cluster`. */
  readonly isReplica: boolean;
  /** Whether the node's thread gets too little CPU time. The driver sets it before a turn, and only for a replica. */
  isStarved: boolean;

  /** The store that received the vote. It is not persisted, so a restarted replica refuses a repeated request. */
  votedForStore: string | undefined;
  /** The node's latest snapshot, which covers at least all compacted entries. Null if there is none yet. */
  snapshot: Snapshot | null;
  /** The progress of the snapshot that this node is receiving from the leader. */
  receipt: (Receipt & { readonly term: Term }) | null;
  /** Whether the term or vote has changed since the last `persist` effect. */
  hardStateDirty: boolean;

  /**
   * The leader that this node follows, or its own ID if it leads. `leaderIncarnation` is that leader's
   * incarnation.
   */
  leaderId: NodeId | null;
  leaderIncarnation: number;
  /**
   * The leader of `currentTerm`, known from its first message. Unlike `leaderId`, this is kept after a
   * timeout, until the term changes.
   */
  termLeader: NodeId | null;
  /** The name of `termLeader`'s store, which distinguishes it from a replacement with the same node id. */
  leaderStore: string | undefined;
  /**
   * How much longer than the first-ranked successor this node waits before it campaigns. 0 for the first
   * successor, and null without a rank.
   */
  successorWaitMs: number | null;
  /** The rivals that this node has let go first since it last was a candidate or heard a leader (`tie-break.ts`). */
  yieldedTo: readonly NodeId[];
  /**
   * The candidates refused for `staleLog` since this node last had a leader (`voter-entries.ts`). Each was sent
   * `copies` of the batch after `index`. `sinceMs` is the running time of the last copy, or of the first refusal.
   */
  staleCandidates: { readonly id: NodeId; index: LogIndex; sinceMs: number; copies: number }[];
  /**
   * The round trip from which all waits of a campaign derive (`pacing.ts`). Each heartbeat sets it to the leader's
   * estimate for this node's quorum, or to 0 on short links. The replies of its own rounds correct it. Null until
   * either has arrived.
   */
  roundTripMs: number | null;
  /** The measurements of single links, from which a leader derives its successors' distances. */
  roundTrips: RoundTrips[];
  /**
   * The arrival time of the newest AppendEntries with an accepted term, or null if none has arrived since the
   * node started.
   */
  contact: Time | null;
  /** The date of that message under the rule `backdateHeartbeats`, or null without it. */
  datedContact: DatedContact | null;
  /** The running clock at the end of the first long stall that followed a contact, or null if there was none. */
  longStallEndMs: number | null;
  /** The current election timeout: the fixed one, or the adaptive one that the leader last sent. */
  timeoutMs: number;
  /** The heartbeat gaps behind the adaptive election timeout, or null if the timeout is fixed. */
  readonly gaps: Gaps | null;
  /** The write latency of each node with a slow disk (`disks.ts`), or null if none has. It is never mutated. */
  slowWrites: Readonly<Record<string, number>> | null;
  /** The duration of this node's last completed write. */
  flushMs: number;
  /** When this follower first got a heartbeat after a write of T or more (`remeasure.ts`), or null. */
  slowSinceMs: number | null;
  readonly delay: Delay;
  /** This node's record of its failed leaderships (`fitness.ts`), or null if it has none. */
  unfit: UnfitRecord | null;
  /** The expiry of this node's follower lease on the `now` clock, or negative infinity if it has none. */
  followerLeaseUntilMs: number;
  /** The persisted upper bound on the leases that a replica grants (`stored-lease.ts`). */
  readonly storedLease: {
    /**
     * The bound in the most recently started write, or null if the store comes from a version that did not
     * persist it.
     */
    writtenMs: number | null;
    /** The bound that is known to be on disk. */
    durableMs: number;
  };
  service: Service;
  /** Until when, on the `now` clock, the job of the claim with this term may still act (`claim.ts`). */
  claimWait: { readonly term: Term; readonly untilMs: number } | null;
  /** The time on the `now` clock at which the state machine halted, or null if it is running. */
  haltedMs: number | null;
  /** The number of entries that wait for the state machine if it is far behind (`apply-lag.ts`), and otherwise 0. */
  unapplied: number;
  /** The leader's commit index when this node last received entries that were committed without it, or 0. */
  missedIndex: number;
  /**
   * Whether this node passes leadership on while it is far behind. It does not if it fell behind as leader, or if a
   * transfer that was not provisional chose it.
   */
  yieldsLeadership: boolean;
  /** The backoffs that a replica's next leadership starts with (`transfer-backoff.ts`). The array is replaced, never mutated. */
  keptBackoffs: readonly { readonly id: NodeId; readonly record: TimedOutTransfers | null }[];
  /**
   * The backoff of this node's transfers to a preferred voter (`transfer-backoff.ts`): their number, and the time of
   * the last on the `now` clock. `to` is its target if it was chosen for its priority or speed.
   */
  preferredTransfers: { readonly times: number; readonly lastMs: number; readonly to: NodeId | null } | null;
  /**
   * The leader of `currentTerm` if an exit notice reported it dead. Its last messages do not reset the
   * election timer.
   */
  noticedLeader: NodeId | null;

  round: OpenRound | null;
  roundCounter: number;
  /** The peers that have replied since the last pre-vote started. The others may be dead. */
  responsive: NodeId[];
  /**
   * The number of failed election rounds since this node last accepted a leader. It is the exponent of the
   * retry backoff.
   */
  failedRounds: number;
  /** The leadership transfer in progress. Between turns, only a leader has one. */
  transfer: Transfer | null;
  /** The message that completed this node's transfer, which it repeats until the next campaign begins. */
  timeoutNow: TimeoutNow | null;
  /** Proposals that are held by a candidate, during a leadership transfer, or for a starved leader's next batch. */
  waiting: readonly ProposalRequest[];

  readonly timers: Record<TimerName, TimerState>;
  readonly random: RandomState;
  started: boolean;
  /** False after a write has failed or the store has lost entries. */
  participating: boolean;
  nextEventId: number;
}

/**
 * Creates the state of a node that is starting. The driver must then call `step` with a `start` input.
 * @throws InvariantError when the stored entries are not contiguous or their terms decrease.
 */
export function createState(init: StateInit): RaftState {
  const base = init.base ?? emptyBase(init.configuration);
  const { currentTerm, promiseMs = currentTerm === 0 ? 0 : null } = init.hardState;
  return {
    currentTerm,
    votedFor: init.hardState.votedFor,
    log: createLog(base, init.entries),
    // Compacted entries are always committed.
    commitIndex: base.position.index,
    role: 'follower',
    leadership: null,
    id: init.id,
    storeName: init.storeName,
    group: init.group,
    incarnation: init.incarnation,
    options: init.options,
    isReplica: init.isReplica === true,
    isStarved: false,
    votedForStore: undefined,
    snapshot: init.snapshot ?? null,
    receipt: null,
    hardStateDirty: false,
    leaderId: null,
    leaderIncarnation: 0,
    termLeader: null,
    leaderStore: undefined,
    successorWaitMs: null,
    yieldedTo: [],
    staleCandidates: [],
    roundTripMs: null,
    roundTrips: [],
    contact: null,
    datedContact: null,
    longStallEndMs: null,
    timeoutMs: init.options.electionTimeoutMs,
    gaps:
      init.options.adaptiveTimeout === null
        ? null
        : { heard: noPeak, quorum: noPeak, quorumSeenBy: null, openGap: null, adoptedMs: 0 },
    slowWrites: null,
    flushMs: 0,
    slowSinceMs: null,
    delay: {
      at: { nowMs: 0, runningMs: 0 },
      applyMs: null,
      isQuerying: false,
      stallMs: 0,
      pauses: [],
      pauseMs: 0,
      workMs: 0,
      workedMs: 0,
      confirmedUntilMs: 0,
      slowMs: 0,
      fastMs: 0,
      hungMs: 0,
      hasLedFast: false,
      wasFollowed: false,
      bursts: 0,
    },
    unfit: null,
    followerLeaseUntilMs: Number.NEGATIVE_INFINITY,
    storedLease: { writtenMs: promiseMs, durableMs: 0 },
    service: { will: 'willing', endedTerm: 0, stoppedTerm: 0, leaseMs: null },
    claimWait: null,
    haltedMs: null,
    unapplied: 0,
    missedIndex: 0,
    yieldsLeadership: true,
    keptBackoffs: [],
    preferredTransfers: null,
    noticedLeader: null,
    round: null,
    roundCounter: 0,
    responsive: [],
    failedRounds: 0,
    transfer: null,
    timeoutNow: null,
    waiting: [],
    timers: {
      election: idleTimer(),
      preVote: idleTimer(),
      vote: idleTimer(),
      heartbeat: idleTimer(),
      quorumCheck: idleTimer(),
      resend: idleTimer(),
    },
    random: createRandom(init.seed),
    started: false,
    participating: true,
    nextEventId: 1,
  };
}

function idleTimer(): TimerState {
  return { armed: false, generation: 0, deadlineMs: 0, clock: 'running', delayMs: 0 };
}
