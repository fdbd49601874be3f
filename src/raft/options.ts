/**
 * The timing options and protocol switches of the core. `src/base/options/core-options.ts` resolves and
 * validates them. Throughout `src/raft`, T is the election timeout, R the election jitter and h the heartbeat
 * interval.
 */

/**
 * Switches for the individual features of the election protocol, so that the effect of each can be measured.
 * The `standard` design enables all but `slowLeaderHandover` and the last six, which model other implementations. The
 * `vanilla` design enables only `fineTimers`, `drainBeforeSuspect` and `controlLane`.
 */
export interface Rules {
  // A stored result may lack an optional rule. Without `resendVoteRequests` or `backdateHeartbeats`, it ran without it.

  /**
   * Pre-vote: a node checks that it could win an election before it increments its term, so a partitioned node
   * cannot disrupt a healthy leader (dissertation §9.6).
   */
  readonly preVote: boolean;
  /**
   * Follower lease: a voter that has heard from the leader within the election timeout refuses to vote for
   * another node (dissertation §4.2.3).
   */
  readonly lease: boolean;
  /**
   * Quorum check: a leader steps down if no quorum has replied within the election timeout (dissertation
   * §6.2).
   */
  readonly quorumCheck: boolean;
  /**
   * A candidate whose round is lost or times out becomes a follower again. If false, it campaigns in the next term,
   * or starts a pre-vote with `preVoteRetry`.
   */
  readonly stepDownOnVoteTimeout: boolean;
  /**
   * After a failed round, back off for a random time of up to `retryJitterMs`, doubling with each failure up
   * to the election timeout. If false, a follower waits a full randomized election timeout, and a node that
   * stays a candidate retries when its round times out.
   */
  readonly retryWait: boolean;
  /**
   * End an election round as soon as a quorum is impossible. If false, the round lasts until it times out.
   */
  readonly earlyLoss: boolean;
  /**
   * A candidate sends its vote requests while its own vote is being persisted. If false, it sends them after
   * the write.
   */
  readonly askWhileWriting: boolean;
  /**
   * A node repeats a pre-vote, vote or transfer request whose reply is overdue. If false, a lost message costs a
   * timeout.
   */
  readonly resendVoteRequests?: boolean;
  /**
   * A voter that keeps refusing a candidate for its stale log sends it the missing entries. If false, a group elects
   * no leader while only such a node reaches a quorum. It acts only with `preVote`.
   */
  readonly voterSendsEntries?: boolean;
  /**
   * A leader transfers leadership if a fit successor would serve clients much faster, whether its CPU, disk, links or
   * state machine is the cause. Every node needs the rule. It is off in every design.
   */
  readonly slowLeaderHandover?: boolean;
  /**
   * Start an election as soon as the supervisor reports that the leader's thread or process has ended,
   * without waiting for the election timeout. It is on for a `Replica`. It is off for a `Cluster` and in
   * benchmarks, where a crash stands for a failed machine.
   */
  readonly exitNotice: boolean;
  /**
   * Exclude the time in which a node was stalled from its timeouts, so that a pause of the whole process does
   * not trigger an election. See `stallGraceMs`.
   */
  readonly runningClock: boolean;
  /**
   * After a stall of its own, a follower counts its election timeout and its lease from when the waiting heartbeats would
   * have arrived, so that its stall does not delay a failover. It is on only in the design `standard`. A `Replica`
   * runs without it whatever its value.
   */
  readonly backdateHeartbeats?: boolean;
  /**
   * Honor follower leases across a restart: a node that starts with a term above 0 grants no vote for one election
   * timeout.
   */
  readonly restartWait: boolean;
  /**
   * A brand-new node campaigns within `electionJitterMs` of starting. If false, it waits a full randomized
   * election timeout first.
   */
  readonly promptStart: boolean;
  /**
   * The leader ranks its followers, which campaign one after another when it fails. If false, each follower
   * uses a randomized election timeout.
   */
  readonly rankedSuccessors: boolean;
  /**
   * Election timers fire with sub-millisecond precision. If false, they are rounded up to a whole
   * millisecond.
   */
  readonly fineTimers: boolean;
  /** Read the messages that have already arrived before acting on a timeout that would suspect a peer. */
  readonly drainBeforeSuspect: boolean;
  /**
   * Votes, heartbeats and timers take priority over log entries in a node's mailbox. If false, everything is
   * handled in arrival order.
   */
  readonly controlLane: boolean;
  /**
   * A heartbeat does not restart the election timer. The timer repeats, and the follower campaigns at the first expiry
   * that finds no heartbeat within the election timeout. It is on in the designs `sofajraft` and `hashicorp`.
   */
  readonly repeatingTimer?: boolean;
  /**
   * A follower lease lasts until the voter's own election timer ends it, so a whole quorum must time out before an
   * election. It acts only with `lease`, and is on in the designs `lease-only` and `hashicorp`.
   */
  readonly leaseUntilTimeout?: boolean;
  /**
   * A node whose pre-vote times out starts the next one at once. So does a candidate that would otherwise campaign in
   * the next term; see `stepDownOnVoteTimeout`. As in other implementations, a pre-vote neither prompts a heartbeat from
   * the leader nor lengthens the wait for a slow voter. It acts only with `preVote`, and is on in every design but
   * `standard` and `vanilla`.
   */
  readonly preVoteRetry?: boolean;
  /**
   * The quorum check only compares the age of a quorum's replies with `quorumPatience`, at the times that
   * `quorumCheckMs` gives. The leader serves clients and refuses candidates until it steps down, checks no progress, and
   * never counts as unfit. It acts only with `quorumCheck`, and is on in the designs `sofajraft`, `etcd` and `hashicorp`.
   */
  readonly plainQuorumCheck?: boolean;
  /**
   * A write pauses its node like a stall: the node sends nothing, and its running clock stops. That clock counts up to
   * one heartbeat interval of each write or stall. It is on in the design `etcd`.
   */
  readonly pauseWhileWriting?: boolean;
  /**
   * Heartbeats and their replies go on however long a write of entries takes, so a leader whose disk hangs stays. It is
   * on in the designs `sofajraft` and `hashicorp`.
   */
  readonly heartbeatsIgnoreDisk?: boolean;
}

/** The rules that only model other implementations, with their values in `standard` and `vanilla`. */
export const withoutModelRules = {
  repeatingTimer: false,
  leaseUntilTimeout: false,
  preVoteRetry: false,
  plainQuorumCheck: false,
  pauseWhileWriting: false,
  heartbeatsIgnoreDisk: false,
} as const;

/**
 * The bounds and decay of an adaptive election timeout, which grows when heartbeats are delayed and shrinks
 * again afterwards.
 */
export interface AdaptiveTimeout {
  /**
   * The minimum election timeout, in ms. The timeout starts at this value and stays there while heartbeats
   * are on time.
   */
  readonly minMs: number;
  /**
   * The maximum election timeout, in ms. A heartbeat gap at least this long counts as a failure and does not
   * raise the timeout.
   */
  readonly maxMs: number;
  /** How long the worst heartbeat gap counts in full before it starts to decay, in ms. */
  readonly holdMs: number;
  /** The half-life with which a heartbeat gap decays after `holdMs`, in ms. */
  readonly halfLifeMs: number;
}

export interface CoreOptions {
  /**
   * T: the minimum time without a heartbeat before a follower times out, and the length of a follower lease. With an
   * adaptive timeout this is the minimum, and a node's status has the current value.
   */
  readonly electionTimeoutMs: number;
  /** Null if the election timeout is fixed. Otherwise its `minMs` equals `electionTimeoutMs`. */
  readonly adaptiveTimeout: AdaptiveTimeout | null;
  /** R: each randomized election timeout is drawn from [T, T+R]. */
  readonly electionJitterMs: number;
  /** h: the leader's interval between heartbeats. */
  readonly heartbeatMs: number;
  /** r: the backoff after the first failed election round is drawn from [0, r]. */
  readonly retryJitterMs: number;
  /** How much later each ranked successor times out than the one before it. */
  readonly successorSlotMs: number;
  /** The number of election timeouts without quorum replies after which a leader steps down. */
  readonly quorumPatience: number;
  /** The interval of the rule `plainQuorumCheck`. If 0 or absent, the leader checks when its patience runs out. */
  readonly quorumCheckMs?: number;
  /**
   * A follower that was stalled times out only after it has run for this long since the last heartbeat, or
   * for its whole election timeout if that is shorter.
   */
  readonly stallGraceMs: number;
  /** The timeout of one election round. If null, each round draws a new randomized election timeout. */
  readonly voteTimeoutMs: number | null;
  /** The maximum number of entries in one AppendEntries. */
  readonly maxAppendEntries: number;
  /**
   * Leadership priority by node ID. A voter with a higher priority ranks first among the successors, and the
   * leader transfers leadership to it.
   */
  readonly priorities: Readonly<Record<string, number>>;
  /** The protocol features that are enabled. */
  readonly rules: Rules;
}

/** Returns the maximum value that the election timeout can take. */
export function longestTimeout({ adaptiveTimeout, electionTimeoutMs }: CoreOptions): number {
  return adaptiveTimeout?.maxMs ?? electionTimeoutMs;
}

/** Returns a node's leadership priority, which is 0 by default. */
export function priorityOf({ priorities }: CoreOptions, id: string): number {
  return Object.hasOwn(priorities, id) ? (priorities[id] ?? 0) : 0;
}

/** Whether measured round trips change any timeout. In plain Raft, they do not. */
export function usesRoundTrips({ rules }: CoreOptions): boolean {
  return rules.rankedSuccessors || rules.resendVoteRequests === true;
}

/** Whether the quorum check also makes a leader confirm its leases, check its progress and judge its own fitness. */
export function hasFullQuorumCheck({ rules }: CoreOptions): boolean {
  return rules.quorumCheck && rules.plainQuorumCheck !== true;
}

/** The default rules. */
export const standardRules: Required<Rules> = Object.freeze({
  preVote: true,
  lease: true,
  quorumCheck: true,
  stepDownOnVoteTimeout: true,
  retryWait: true,
  earlyLoss: true,
  askWhileWriting: true,
  resendVoteRequests: true,
  voterSendsEntries: true,
  slowLeaderHandover: false,
  exitNotice: true,
  runningClock: true,
  backdateHeartbeats: true,
  restartWait: true,
  promptStart: true,
  rankedSuccessors: true,
  fineTimers: true,
  drainBeforeSuspect: true,
  controlLane: true,
  ...withoutModelRules,
});

/** The election algorithm of the Raft paper (§5.2) without extensions, as measured in its Figure 16. */
export const vanillaRules: Required<Rules> = Object.freeze({
  preVote: false,
  lease: false,
  quorumCheck: false,
  stepDownOnVoteTimeout: false,
  retryWait: false,
  earlyLoss: false,
  askWhileWriting: false,
  resendVoteRequests: false,
  voterSendsEntries: false,
  slowLeaderHandover: false,
  exitNotice: false,
  runningClock: false,
  backdateHeartbeats: false,
  restartWait: false,
  promptStart: false,
  rankedSuccessors: false,
  // These three stay on because they affect only how precisely the driver runs the protocol.
  fineTimers: true,
  drainBeforeSuspect: true,
  controlLane: true,
  ...withoutModelRules,
});
