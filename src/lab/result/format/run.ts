/** The record of one run under contention. */
import type { DeclaredLoad } from '../../load/declared-load.js';
import type { Summary } from '../statistics/statistics.js';

/**
 * One run under contention. Each run has its own cluster, and on threads its own process. In a simulation,
 * `withoutLeaderMs` is NaN (null in JSON), and `series`, `timeouts` and the stalls are absent or empty.
 */
export interface Run {
  /** The number of the run, starting at 1. */
  readonly run: number;
  /**
   * Why the run has no measurements: `skipped` if this machine cannot apply the contention, `failed` if the
   * process failed. Null if it was measured.
   */
  readonly missing: { readonly type: 'skipped' | 'failed'; readonly reason: string } | null;
  /** The measured duration of the run, in ms. */
  readonly durationMs: number;
  /** Whether every part of the requested contention measurably took effect. */
  readonly exerted: boolean;
  /** A description of the measurements on which `exerted` is based. */
  readonly evidence: string;
  /** What each part of the contention did. Absent if it was not measured. */
  readonly loads?: readonly RunLoad[] | undefined;
  /**
   * The CPU quota around the whole command, as from `docker run --cpus`: its number of CPUs, and the fraction of its
   * periods in which it throttled this run. Null without a quota.
   */
  readonly commandQuota?: { readonly cpus: number; readonly throttled: number } | null | undefined;
  /** When the contention and its effects ended, in ms since the run began. Later elections measure recovery. */
  readonly relievedMs: number;
  /**
   * The total time in which no leader could reach a quorum, in ms. It counts from an injected fault, or from the first
   * missed heartbeat if followers timed out, until a quorum follows a leader again.
   */
  readonly withoutLeaderMs: number;
  /**
   * How often a leader transferred leadership of its own accord, as to a node with a higher priority. These handovers
   * are not among the elections. Where it is absent, they are listed there with the fault `transfer`.
   */
  readonly handovers?: number | undefined;
  /** The number of heartbeats that arrived in time, but after at least 80% of the election timeout. */
  readonly nearMisses: number;
  /** The number of safety violations, such as two leaders in one term. It must be 0. */
  readonly violations: number;
  /** Availability as seen by open-loop clients. Null without clients. */
  readonly clients: {
    /** The number of writes that were due. A write that was retried counts once. */
    readonly sent: number;
    /** The number of writes acknowledged as committed, even if the state machine then rejected the command. */
    readonly acknowledged: number;
    /**
     * The number of periods longer than 150 ms in which writes were due but none was acknowledged. Results
     * without `longestWaitMs` count the periods longer than the election timeout.
     */
    readonly outages: number;
    /** The total duration of the outages, in ms. */
    readonly outageMs: number;
    /** The duration of the longest outage, in ms. */
    readonly longestOutageMs: number;
    /** The longest time for which writes were due and none was acknowledged, in ms, however short. */
    readonly longestWaitMs?: number | undefined;
    /**
     * The latency of all writes, from when each was due until it was acknowledged. A failed write counts as the slowest
     * write, and as at least `method.deadlineMs`. Absent if no write was due.
     */
    readonly latency?:
      | {
          /** The median, in ms. */
          readonly p50Ms: number;
          /** The 99th percentile, in ms. */
          readonly p99Ms: number;
          /** The maximum, in ms. */
          readonly maxMs: number;
        }
      | undefined;
    /** The number of attempts that ended in an error, although a retry may have acknowledged their write. */
    readonly failedAttempts?: number | undefined;
    /** The most frequent of these errors. Absent if there was none. */
    readonly commonestError?:
      | {
          /** Its message. Errors that differ only in numbers other than a status, such as ids, count as one. */
          readonly message: string;
          /** How many attempts ended in it. */
          readonly count: number;
        }
      | undefined;
    /**
     * The part of `latency` that passed in the client, from when each write was due until it had been sent. Absent if
     * no write was sent.
     */
    readonly lateness?:
      | {
          /** The median, in ms. */
          readonly p50Ms: number;
          /** The 99th percentile, in ms. */
          readonly p99Ms: number;
          /** The maximum, in ms. */
          readonly maxMs: number;
        }
      | undefined;
    /**
     * How the client measured. Where it is absent, the client sent each write once, left a leader after one election
     * timeout, and omitted the writes that were due while its own thread was paused.
     */
    readonly method?:
      | {
          /** `scheduled`: writes are due at fixed times, follow the leader, and are retried until their deadline. */
          readonly name: string;
          /** How long after it was sent a write fails, in ms. */
          readonly deadlineMs: number;
        }
      | undefined;
  } | null;
  /**
   * True if writes to the cluster were open at the end of the run, and none of them was acknowledged by its deadline.
   * Absent otherwise, and for a system.
   */
  readonly stoppedServing?: boolean | undefined;
  /**
   * The times for which a follower heard nothing from its leader, as fractions of the current election
   * timeout. They include gaps that ended in a timeout, and exclude those that an injected fault caused. A
   * heartbeat interval without a late message counts as one gap of that length, however many writes arrived
   * in it. A follower's own stalls count only if it timed out because of them. Null if there were no gaps.
   */
  readonly heartbeatGaps: Summary | null;
  /** How many of the heartbeat gaps ended in a timeout. */
  readonly timedOutGaps?: number | undefined;
  /** The course of the run over time. Absent if it was not measured. */
  readonly series?: RunSeries | undefined;
  /** The cluster's election timeout over time. It has one entry unless the timeout is adaptive. */
  readonly timeouts: readonly { readonly atMs: number; readonly electionTimeoutMs: number }[];
  /** The durations of the 1000 longest stalls of node threads in ms, longest first, without injected hangs. */
  readonly stallsMs: readonly number[];
  /** The longest stall and the thread that had it, or null if there was none. */
  readonly longestStall: { readonly thread: string; readonly ms: number } | null;
  /** The longest disk write in ms, if measured. */
  readonly longestWriteMs?: number | undefined;
  /**
   * What was seen of a system from outside, in a measured run of a case with `cell.system`. What cannot be seen is then
   * unknown: `withoutLeaderMs`, `nearMisses` and `violations` are NaN (null in JSON), `heartbeatGaps`, `longestStall` and
   * the gaps in `series` are null, and `stallsMs` and the lists of `series.load` are empty, except `throttled` under a
   * quota on members. The case's elections are only those after injected faults.
   */
  readonly system?: SystemRun | undefined;
}

/** The figures of one run of `stress --system`. */
export interface SystemRun {
  /** The time from starting the first process until the group had a leader and took writes, in ms. Null if it never did. */
  readonly startMs: number | null;
  /**
   * Why the system was not serving after the run, as a clause such as `no write was acknowledged in 10 s`. Null if
   * it was. If it never started under the load, `startMs` and the run's `clients` are null too.
   */
  readonly stoppedServing: string | null;
  /** How often leadership was interrupted, apart from injected faults. Null if unknown. */
  readonly interruptions: {
    /** The number of interruptions. */
    readonly count: number;
    /** Whether the system counted them itself. Otherwise they were polled, and `count` is a lower bound. */
    readonly exact: boolean;
  } | null;
  /**
   * Set if two members claimed to lead at the same time for 10 s and 20 election timeouts. The polls go on after the
   * run until that is decided.
   */
  readonly severalLeaders?:
    | {
        /** The ids of the two members. */
        readonly members: readonly string[];
        /** How long their claims had overlapped when that was decided, in ms. */
        readonly forMs: number;
      }
    | undefined;
  /**
   * Why the run did not test the system, as a clause: a load or fault missed a member, a load died, or pauses were far
   * too long. The run's `exerted` is then false. Absent otherwise.
   */
  readonly notTested?: string | undefined;
  /** What each member used during `durationMs`, together with its child processes. */
  readonly members: readonly {
    /** The id of the member. */
    readonly id: string;
    /** Its CPU time, in ms. Null if the operating system does not report it. */
    readonly cpuMs: number | null;
    /**
     * How long its own CPU quota was exhausted, in ms. The kernel sums this over CPUs, and at most the real time counts.
     * Null if it had no quota of its own.
     */
    readonly throttledMs: number | null;
  }[];
}

/** A run in at most 200 steps of equal length. Each list has one value per step. */
export interface RunSeries {
  /** The length of a step, in ms. */
  readonly stepMs: number;
  /** The effects of the load, each in per cent of the step. */
  readonly load: {
    /** How long the thread of the worst node was stalled, for any reason. */
    readonly stalled: readonly number[];
    /** How long the thread of the worst node waited for a CPU. Only Linux reports it. */
    readonly cpuWait: readonly number[];
    /** How long the CPU quota was exhausted. */
    readonly throttled: readonly number[];
    /** How long the worst node was writing to its store. */
    readonly writing: readonly number[];
    /** How long the main thread, on which the clients run, was using a CPU. Only Linux reports it. */
    readonly mainBusy: readonly number[];
  };
  /** The longest heartbeat gap that ended in the step, in ms. Null if there was no leader and no gap. */
  readonly gapMs: readonly (number | null)[];
  /** Like `gapMs`, but including the time in which the follower itself was stalled. */
  readonly sharedGapMs: readonly (number | null)[];
  /** The longest heartbeat gap that ended in a timeout, in ms. Null if no follower timed out. */
  readonly timedOutMs: readonly (number | null)[];
  /**
   * The latency of the slowest write that was acknowledged in the step or, if longer, the time for which
   * clients had been waiting for any acknowledgement, in ms. Null if no write was under way.
   */
  readonly clientMs: readonly (number | null)[];
  /** The node that a quorum followed for most of the step, or null if none did. */
  readonly leader: readonly (string | null)[];
}

/** One part of a contention, and what it did in one run. */
export interface RunLoad extends DeclaredLoad {
  /** Whether this load measurably took effect. */
  readonly exerted: boolean;
  /**
   * Whether the load kept every CPU of the nodes busy by itself, without a lowered priority. Only Linux can show that.
   * Absent for a load that does not compete for all CPUs.
   */
  readonly keptCpusBusy?: boolean | undefined;
  /**
   * Set if a process or thread of the load exited before the run ended, as a clause that says how. The run then tested
   * nothing, and `exerted` is false.
   */
  readonly died?: string | undefined;
  /** The nodes that had the load at any time. A load without a selector hits all of them. Empty if unknown. */
  readonly nodes: readonly string[];
  /** How long a node with this load led, in ms. Null if unknown. */
  readonly ledMs: number | null;
  /** How long a node without this load led, in ms. Null if unknown. */
  readonly othersLedMs: number | null;
  /** How often leadership passed between a node with this load and one without. Absent if unknown. */
  readonly leaderMoves?: number | undefined;
  /**
   * The pauses of `hog`, `stop`, `freeze` or a periodic `disk` in a run without a fault. Absent for other loads and
   * runs, and for a system.
   */
  readonly pauseCounts?: PauseCounts | undefined;
}

/** The pauses of one load that began in a run. */
export interface PauseCounts {
  /** Their number. A pause of all nodes together counts once. */
  readonly all: number;
  /** How many of them hit the node that was leading. */
  readonly onLeader: number;
  /** The planned length of the longest that hit a leader, in ms. If none did, it is that of the longest of all. */
  readonly longestMs: number;
}
