/**
 * The record of one election: why it began, how long each phase took, who won and what caused it. It is plain
 * data, and all times are in ms.
 */
import type { NodeId, Term } from '../../../raft/brands.js';
import type { Phase, RoundLossReason, UnfitCause } from '../../../raft/events.js';
import type { TimerName } from '../../../raft/inputs.js';
import type { RefusalReason } from '../../../raft/messages.js';
import type { LossName } from '../../model/faults.js';

/**
 * The consecutive phases of an election. They add up to the time from the loss of the leader to the next
 * leader's first commit.
 */
export const phaseNames = [
  /** Failure detection: until the first surviving node times out. */
  'detect',
  /** Failed rounds: until the winner starts the campaign that succeeds. */
  'lostRounds',
  /** Pre-vote: until a quorum has granted the winner's pre-vote. It is 0 without pre-vote. */
  'preVote',
  /** Vote: until a quorum has voted for the winner, which makes it leader. */
  'vote',
  /** Until a quorum has replied to the new leader's first AppendEntries. */
  'establish',
  /** First commit: until the new leader's first entry is committed. */
  'ready',
] as const;

/**
 * The durations of the consecutive phases of an election, in ms.
 *
 * - `detect`: failure detection, until the first surviving node times out.
 * - `lostRounds`: failed rounds, until the winner starts its successful campaign.
 * - `preVote`: the winner's pre-vote; 0 without pre-vote.
 * - `vote`: the winner's vote, until it is leader.
 * - `establish`: until a quorum has replied to its first AppendEntries.
 * - `ready`: the rest of the time until its first commit.
 */
export type Phases = Readonly<Record<(typeof phaseNames)[number], number>>;

/**
 * One election, from the loss of a leader until all nodes know the next one, or until the attempt ends
 * without one. Times are in ms and count from the loss of the leader.
 *
 * For an external system, only `electedMs`, `resolutionMs` and `outageMs` are measured. `rounds`,
 * `splitVotes` and `termSteps` are then NaN (null in JSON), and the other measurements are null.
 */
export interface Election {
  /** The number of the run within the benchmark case, starting at 1. Each run is one cluster. */
  readonly run: number;
  /**
   * When the fault was injected or, in a false election, when the leader was first suspected, in ms since the
   * run began.
   */
  readonly atMs: number;
  /** The fault that was injected into the leader. Null for a false election. */
  readonly fault: LossName | null;
  /** The previous leader, or null in a new cluster. */
  readonly leader: NodeId | null;
  /**
   * How the election ended.
   *
   * - `elected`: a new leader was elected.
   * - `returned`: a false election started a new term, and the old leader won it.
   * - `saved`: the pre-vote found no quorum, so no new term began.
   * - `nobody`: no leader was elected before the time limit or the end of the measurement.
   */
  readonly outcome: 'elected' | 'returned' | 'saved' | 'nobody';
  /** True if the leader outlasted its fault. */
  readonly keptLeader?: boolean | undefined;
  /**
   * The first new leader that committed an entry. If there was none, this field, `phases`, `electedMs`,
   * `readyMs` and `knownMs` are null.
   */
  readonly winner: NodeId | null;
  /** The duration of each phase, from failure detection to the first commit. Null without a winner. */
  readonly phases: Phases | null;
  /** The election latency in ms: `detect + lostRounds + preVote + vote`. Null without a winner. */
  readonly electedMs: number | null;
  /**
   * The polling uncertainty for an external system: the winner may have been elected this many ms before
   * `electedMs`. Absent otherwise.
   */
  readonly resolutionMs?: number | undefined;
  /**
   * The CPU time in ms that the measuring process spent on this election of an external system. It excludes
   * what the members spent on replying. Absent otherwise.
   */
  readonly observerCpuMs?: number | undefined;
  /**
   * How often a member of a system with `restartOnExit` exited since the previous election, although no fault caused
   * that. Absent if none did, and under contention, where each run counts its interruptions.
   */
  readonly exits?: number | undefined;
  /**
   * The time until the winner committed its first entry, in ms: the sum of all phases. Null without a winner.
   */
  readonly readyMs: number | null;
  /**
   * The time until every surviving node had heard from the winner, in ms. It can be less or more than
   * `readyMs`. Null if the winner was lost or the measurement ended before that.
   */
  readonly knownMs: number | null;
  /**
   * The time until any node was elected, in ms, even if it lost leadership again. Figure 16 of the Raft paper
   * shows this quantity.
   */
  readonly firstElectedMs: number | null;
  /**
   * The time until the first client write sent after the loss was acknowledged, in ms. Null without clients.
   */
  readonly outageMs: number | null;
  /**
   * The number of campaigns that all nodes started until one won; at least 1 if there is a winner. A pre-vote
   * and the vote that follows it count as one.
   */
  readonly rounds: number;
  /** The number of terms that had two or more candidates and no winner. */
  readonly splitVotes: number;
  /** The increase of the term: at least 1, or 0 if no new term began. */
  readonly termSteps: number;
  /** The number of vote and pre-vote requests that were refused until a node won, by reason. */
  readonly refusals: Readonly<Partial<Record<RefusalReason, number>>>;
  /** The number of messages sent until all nodes knew the winner. Null if they were not counted. */
  readonly messages: number | null;
  /**
   * The worst delay of each monitored timer, thread or disk, in ms. A value above 5 means that a machine
   * stall affected the election. `survivor` is a sum: that of one node's stalls in the whole trial, which begins
   * before the fault and ends after the election.
   */
  readonly lateMs: Readonly<Partial<Record<Lateness, number>>>;
  /** Anomalies that affect how the times should be read. Usually empty. */
  readonly marks: readonly Mark[];
  /**
   * The diagnosed cause of the missed heartbeats. Null if the threads were not monitored, as in cases without
   * `contention`.
   */
  readonly blame: Blame | null;
  /**
   * The individual events of the election. Only the slowest elections of a case keep them; null for the
   * others.
   */
  readonly timeline: Timeline | null;
  /** The longer waits of unfit nodes that delayed the winner's election. Absent if there were none. */
  readonly unfitDelays?: readonly UnfitDelay[] | undefined;
}

/** A wait that delayed an election, and that a node made only because it was unfit to lead. */
export interface UnfitDelay {
  /** The unfit node. */
  readonly node: NodeId;
  /** Why the node was unfit. */
  readonly cause: UnfitCause;
  /** The node held back its campaign for its `rivals`, or kept leading for its `quorum`, a `commit` or its `disk`. */
  readonly waitsFor: 'rivals' | 'quorum' | 'commit' | 'disk';
  /** When a fit node would have stopped waiting, in ms since the loss of the leader. */
  readonly atMs: number;
  /** How much longer the node waited, in ms. */
  readonly forMs: number;
}

/** An election with a winner and measured phases. `knownMs` can still be null under contention. */
export type WonElection = Election & {
  readonly [K in 'winner' | 'phases' | 'electedMs' | 'readyMs' | 'firstElectedMs']: NonNullable<Election[K]>;
};

/** Returns null for a count that was not observed, which is NaN in memory and null in JSON. */
export function countOrNull(count: number): number | null {
  return Number.isFinite(count) ? count : null;
}

/** An election with a known latency, measured either inside the nodes or by polling an external system. */
export type TimedElection = Election & { readonly electedMs: number };

/** Whether the election has a winner and a latency, however it was observed. */
export function isTimed(election: Election): election is TimedElection {
  return election.electedMs !== null;
}

/** Whether the election has a winner and measured phases. */
export function isWon(election: Election): election is WonElection {
  return election.phases !== null;
}

/**
 * Whether an injected fault caused the election. Only these count towards the latency; the others are false
 * elections.
 */
export function isFaultInduced({ fault }: Pick<Election, 'fault'>): boolean {
  return fault !== null;
}

/** Whether a new term began, or the cluster lost its leader, although no fault was injected. */
export function isFalseElection({ fault, outcome }: Pick<Election, 'fault' | 'outcome'>): boolean {
  return fault === null && outcome !== 'saved';
}

/** Rounds ms to whole microseconds. Further digits are noise, and would double the size of a result file. */
export function toMicrosecond(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}

/**
 * A source of measurement noise: the winner's election `timer`, a `survivor`'s thread, the supervisor's
 * `router`, the measuring thread (`observer`), an idle probe thread (`host`), the `disk`, or the uncertainty
 * between the `clocks` of several machines.
 */
export type Lateness = 'timer' | 'survivor' | 'router' | 'observer' | 'host' | 'disk' | 'clocks';

/** An election counts as affected by a machine stall if any of its delays exceeds this many ms. */
export const stallMs = 5;

/**
 * Whether any monitored thread was late, even one that takes no part in the election. Only result files and the CSV
 * count by this rule. Reports use `isDisturbed`.
 */
export function isStalled({ lateMs }: Pick<Election, 'lateMs'>): boolean {
  return Object.values(lateMs).some((ms) => ms > stallMs);
}

/**
 * Subtracts the slack of coarse timers from the delays that are measured with a timer. A timer that waits for
 * the system's next tick is not a stall of the machine.
 */
export function beyondSlack(lateMs: Election['lateMs'], slackMs: number): Election['lateMs'] {
  const beyond = { ...lateMs };
  for (const source of ['timer', 'observer', 'host'] as const) {
    const ms = beyond[source];
    if (ms !== undefined && slackMs > 0) beyond[source] = toMicrosecond(Math.max(0, ms - slackMs));
  }
  return beyond;
}

/** An anomaly of an election. */
export type Mark =
  /** A survivor had timed out before the fault was injected, so failure detection counts as 0. */
  | 'suspectedBefore'
  /** A node was elected but lost leadership before its first commit. That time is part of `lostRounds`. */
  | 'leaderLost'
  /**
   * Another leader was elected before all survivors knew the winner. `knownMs` is when they knew either one.
   */
  | 'winnerReplaced';

/** The cause that explains the largest part of the heartbeat gap that led to an election. */
export interface Blame {
  /** The kind of cause. It is `unknown` if no cause explains a third of the excess gap. */
  readonly cause: BlameCause;
  /** The affected thread, such as `n1`. Null if the cause is not specific to one thread. */
  readonly thread: string | null;
  /** How much of the heartbeat gap the cause explains, in ms. */
  readonly forMs: number;
  /** When the cause began, in ms since the run began. */
  readonly sinceMs: number;
  /**
   * A description with the measurements, such as `during 45 ms without contact, the event loop of n1 was
   * blocked for 40 ms`.
   */
  readonly evidence: string;
  /**
   * Whether the host itself, and not the injected contention, delayed a thread for long enough to cause a
   * timeout.
   */
  readonly byHost: boolean;
}

/** The reasons why a follower may not hear from its leader. */
export const blameCauses = [
  /** A fault was injected into the leader. */
  'fault',
  /** The leader's thread exited unexpectedly. */
  'exited',
  /** A thread was runnable but waited for a CPU. */
  'runQueue',
  /** The cgroup's CPU quota was exhausted. */
  'throttled',
  /** The process of the cluster or of one node was suspended. */
  'suspended',
  /** The hypervisor gave the CPU to another guest. */
  'steal',
  /** A node's event loop was blocked by its own work. */
  'eventLoop',
  'garbageCollection',
  /** A node waited for a disk flush. */
  'flush',
  /** The message waited in the mailbox. */
  'mailbox',
  'link',
  'unknown',
] as const;

/**
 * Why a follower did not hear from its leader: an injected `fault`, a thread that `exited`, waiting for a CPU
 * (`runQueue`), an exhausted CPU quota (`throttled`), a `suspended` process, hypervisor `steal`, a blocked
 * `eventLoop`, `garbageCollection`, a disk `flush`, queueing in the `mailbox`, a faulty `link`, or `unknown`.
 */
export type BlameCause = (typeof blameCauses)[number];

/**
 * The events of an election, as the surviving nodes observed them. Times are in ms since the loss of the
 * leader, and negative before it.
 */
export interface Timeline {
  /**
   * When each survivor last heard from the old leader, earliest first. Nodes that did not report it are
   * omitted.
   */
  readonly heard: readonly { readonly node: NodeId; readonly atMs: number }[];
  /** When each survivor acted on the supervisor's notice that the leader's thread had exited. */
  readonly notices: readonly { readonly node: NodeId; readonly atMs: number }[];
  /** When a survivor received a leadership transfer from the old leader. */
  readonly takeovers: readonly {
    /** The successor. */
    readonly node: NodeId;
    /** When it received the transfer. */
    readonly atMs: number;
    /** How long after its first attempt the leader sent the copy that arrived, in ms. */
    readonly sentAfterMs?: number | undefined;
  }[];
  /** The survivors whose election timeout expired. */
  readonly suspicions: readonly {
    /** The node that timed out. */
    readonly node: NodeId;
    /** When it timed out. */
    readonly atMs: number;
    /** The time without a heartbeat in ms, excluding the node's own stalls. */
    readonly silentMs: number;
    /** The time without a heartbeat in ms, including the node's own stalls. */
    readonly sharedSilentMs?: number | undefined;
    /** How long the last heartbeat had waited in a stall, in ms, if the timeout counted that time too. */
    readonly backdatedMs?: number | undefined;
    /** The node's randomised election timeout, in ms. */
    readonly timeoutMs: number;
  }[];
  /** All pre-vote and vote rounds, in the order in which they started. */
  readonly rounds: readonly TimelineRound[];
  /** The durable writes of the survivors during the election. */
  readonly writes: readonly {
    /** The node that wrote. */
    readonly node: NodeId;
    /** When the write began. */
    readonly atMs: number;
    /** The duration of the write, in ms. */
    readonly tookMs: number;
    /** Whether the write included the term and vote. */
    readonly hardState: boolean;
    /** The number of log entries in the write. */
    readonly entries: number;
  }[];
  /** Every node that was elected, even if it lost leadership again. */
  readonly leaders: readonly {
    /** The elected node. */
    readonly node: NodeId;
    /** The term that it won. */
    readonly term: Term;
    /** The nodes that voted for it, including itself. */
    readonly votes: readonly NodeId[];
    /** When it was elected. */
    readonly electedMs: number;
    /** When a quorum had replied to its first AppendEntries, or null if that did not happen. */
    readonly establishedMs: number | null;
    /** When its first entry was committed, or null if that did not happen. */
    readonly readyMs: number | null;
  }[];
  /** The survivors that stalled between the loss of the leader and the election, longest first. Absent if none did. */
  readonly stalls?:
    | readonly {
        /** The node whose thread stalled. */
        readonly node: NodeId;
        /** The number of its stalls. */
        readonly count: number;
        /** The sum of their parts within the election, in ms. */
        readonly totalMs: number;
      }[]
    | undefined;
  /** Each stall of a survivor until the last vote reply. Absent if there was none. */
  readonly pauses?:
    | readonly {
        /** The node whose thread stalled. */
        readonly node: NodeId;
        /** When the stall began. */
        readonly fromMs: number;
        /** When it ended. */
        readonly untilMs: number;
      }[]
    | undefined;
  /** When each follower first accepted an AppendEntries from each new leader. */
  readonly known: readonly {
    /** The follower. */
    readonly node: NodeId;
    /** The new leader. */
    readonly leader: NodeId;
    /** The leader's term. */
    readonly term: Term;
    /** When the follower accepted the message. */
    readonly atMs: number;
  }[];
}

/** One pre-vote or vote round of a candidate. Times are in ms since the loss of the leader. */
export interface TimelineRound {
  /** The candidate. */
  readonly node: NodeId;
  /** Whether the round is a pre-vote or a vote. */
  readonly phase: Phase;
  /** The term of the round. For a pre-vote it is the term that the candidate would start. */
  readonly term: Term;
  /** When the round started. */
  readonly openedMs: number;
  /**
   * The timer that started the round, or null. `lateMs` is how late it fired, and `lostMs` how long the
   * thread stalled while it was pending.
   */
  readonly timer: { readonly name: TimerName; readonly lateMs: number; readonly lostMs: number } | null;
  /**
   * `won`, or the reason why the round was lost. Null if the recording ended or the candidate exited first.
   */
  readonly outcome: 'won' | RoundLossReason | null;
  /** When the round ended, or null if it did not. */
  readonly endedMs: number | null;
  /** The request to each other survivor. A stage that was not observed is null. */
  readonly requests: readonly {
    /** The voter. */
    readonly to: NodeId;
    /** When the candidate sent the request. */
    readonly sentMs: number | null;
    /** When the request arrived in the voter's mailbox. */
    readonly arrivedMs: number | null;
    /** When the voter handled the request. */
    readonly handledMs: number | null;
    /** When the voter sent its reply, after persisting its vote if that was necessary. */
    readonly decidedMs: number | null;
    /** `granted`, or the reason for the refusal. */
    readonly answer: 'granted' | RefusalReason | null;
    /** The remaining time of the follower lease that caused the refusal, in ms. Null under `leaseUntilTimeout`. */
    readonly leaseMs: number | null;
    /** When the reply arrived in the candidate's mailbox. */
    readonly answerArrivedMs: number | null;
    /** When the candidate counted the reply. */
    readonly answerHandledMs: number | null;
  }[];
  /** The nodes that replied to a failed round and are no survivors, such as the old leader. Absent if none did. */
  readonly otherVoters?: readonly NodeId[] | undefined;
}
