/**
 * The result format, shared by all JSON files. A cell is one benchmark case. `bench`, figure 16, the
 * ablation, the advice and the stress test differ only in their cells.
 */
import type { Advice } from '../prediction/advice.js';
import type { Cell } from '../../model/cell.js';
import type { Election, Lateness, Mark, Phases } from './election.js';
import type { Ideal } from '../prediction/ideal.js';
import type { Machine } from './machine.js';
import type { Run, RunLoad } from './run.js';
import type { Summary } from '../statistics/statistics.js';
import type { StressVerdict } from './stress-verdict.js';
import type { RejectedWrites, Trouble } from './trouble.js';

/**
 * The result of an experiment. It is plain data, and the content of the file that `--json` writes. All times
 * are in ms. A stored result also lacks each optional field that its release did not record.
 */
export interface Result {
  /** The format identifier. It changes whenever the format changes. */
  readonly schema: 'electorate/1';
  /** The version of electorate that made the measurement. */
  readonly version: string;
  /** The label of the experiment. It selects the report layout if it fits the cases, which otherwise decide. */
  readonly experiment: 'bench' | 'figure-16' | 'wide-area' | 'dynatune' | 'ablate' | 'advise' | 'stress';
  /** The machine on which the experiment ran. */
  readonly machine: Machine;
  /** False if the experiment was aborted, ended with an error or is still running, so that the result is partial. */
  readonly complete: boolean;
  /** The measurements of each benchmark case, in the order in which the cases were given. */
  readonly cells: readonly CellResult[];
  /** The timeouts that `adviseTimeouts` recommends, and their validation. Null for other experiments. */
  readonly advice: (Advice & AdviceTrial) | null;
  /**
   * The verdict of a stress test. Absent for other experiments. It follows from `cells`, so `readResult`, `checkResult`
   * and every report compute it again.
   */
  readonly verdict?: StressVerdict | undefined;
}

/** The validation of recommended timeouts: predicted against measured election latency. */
export interface AdviceTrial {
  /** The costs that the caller supplied, and that were therefore not measured. */
  readonly given: readonly ('roundTripMs' | 'flushMs' | 'loopLagMs')[];
  /** The predicted mean and p99 election latency in ms, and the predicted split votes per election. */
  readonly predicted: { readonly meanMs: number; readonly p99Ms: number; readonly splitVotes: number };
  /**
   * Whether the measured mean is within 5% of the prediction and, from 30 elections on, the p99 within 15%.
   * A check in virtual time has no contention, which the finding `adviceUnconfirmed` reports.
   */
  readonly holds: boolean;
  /** The relative error of the mean latency: 0.01 means that it was 1% longer than predicted. */
  readonly meanError: number;
  /** The relative error of the p99 latency: 0.01 means that it was 1% longer than predicted. */
  readonly p99Error: number;
  /** Sentences that explain why the prediction was missed. Empty if it holds. */
  readonly reasons: readonly string[];
}

/** One benchmark case and all its measurements. No outliers are discarded. */
export interface CellResult {
  /** The resolved options of the case. */
  readonly cell: Cell;
  /** Every observed election, including false elections (`fault: null`). Empty for a throughput case. */
  readonly elections: readonly Election[];
  /** One entry per contention run. With `cell.elections`, each turn that was not suspended is one run. Empty without contention, and in a simulated benchmark. */
  readonly runs: readonly Run[];
  /** One entry per throughput run. Empty for other cases. */
  readonly throughput: readonly Throughput[];
  /** Samples of message and write latency, from at most 300 elections. */
  readonly costs: Costs;
  /** Summary statistics of the case. */
  readonly summary: CellSummary;
  /**
   * Why the case could not be measured to its end, such as a cluster that never got a stable leader. What was
   * measured until then is kept. Absent if the case did not fail.
   */
  readonly failure?: { readonly code: string; readonly message: string } | undefined;
  /**
   * How long the command was suspended during this case, as by Ctrl-Z, in ms for each time. The election or run in
   * progress was discarded and repeated. Absent if that never happened.
   */
  readonly suspensionsMs?: readonly number[] | undefined;
  /** True if the command was suspended so often that the later suspensions were measured like stalls of the machine. */
  readonly includesSuspensions?: boolean | undefined;
  /** True if a host ran the design without its rule for writes. Only a stored result can have it. */
  readonly hasOlderHosts?: boolean | undefined;
  /**
   * The addresses of the hosts that ran their nodes without the rule `backdateHeartbeats`. Only a stored result can
   * have it.
   */
  readonly hostsWithoutBackdating?: readonly string[] | undefined;
  /** True if the clusters started from copies of the data in `dataDir`. Absent if they started empty. */
  readonly hasPreparedData?: boolean | undefined;
  /**
   * Whether the faulted leaders of an election benchmark restarted on their old threads, with warm code. Absent if the
   * fault restarts no node, and for other kinds of case.
   */
  readonly reusedThreads?: boolean | undefined;
  /**
   * The false elections of a simulated cluster that ran without a fault for `durationMs` of virtual time. They are not
   * in `elections`. Absent on threads, if that cluster got no leader, and while a benchmark is running.
   */
  readonly stability?:
    | {
        /** The virtual time of the run. */
        readonly durationMs: number;
        /** The number of false elections, including those of the last pause. */
        readonly falseElections: number;
        /**
         * The false elections in consecutive parts of equal length, whose spread shows bursts. Absent in a benchmark
         * without a load or a duration.
         */
        readonly falseElectionsByPart?: readonly number[] | undefined;
        /** The longest heartbeat gap, as a fraction of the election timeout. Absent in the same cases. */
        readonly longestGapShare?: number | undefined;
        /** What each load did in that run. Absent without a load. */
        readonly loads?: readonly RunLoad[] | undefined;
      }
    | undefined;
  /**
   * How often the system of `bench --system` lost its leader without an injected fault, with or without a load. Polls
   * can miss a short loss, so it is a lower bound. Absent for other cases.
   */
  readonly lostLeaders?: number | undefined;
  /**
   * How the faults were timed under a periodic load. With `spread`, they were spread evenly over its period. With
   * `afterFirstPause`, which only a stored result can have, the load followed the leader and they were not. Absent for
   * other cases.
   */
  readonly faultTiming?: 'spread' | 'afterFirstPause' | undefined;
  /**
   * Says that a benchmark counted no false elections while an adaptive timeout learned its load. Absent without a load.
   */
  readonly pauseMethod?: 'corrected' | undefined;
  /**
   * The number of trials that are no samples, because the leader changed before their fault. Absent if there was none.
   */
  readonly droppedTrials?: number | undefined;
  /**
   * The trouble that the nodes reported, from the start of each cluster until after its stop. Absent if there was none.
   */
  readonly trouble?: readonly Trouble[] | undefined;
  /** The writes that the state machine rejected. Absent if there was none. */
  readonly rejectedWrites?: RejectedWrites | undefined;
  /**
   * The number of writes of `clientCommands` that got a result from the state machine, including those of a load or
   * before or after a run. Absent without that option.
   */
  readonly appliedWrites?: number | undefined;
  /** The number of commands at the end of `clientCommands` that no run has sent. Absent without that option. */
  readonly unsentCommands?: number | undefined;
  /** The snapshots of all nodes. Absent for a simulation or a system. */
  readonly snapshots?:
    | {
        /** How often a node took and saved a snapshot. */
        readonly taken: number;
        /** How often a node restored a snapshot: its own at a start, or the leader's. */
        readonly restored: number;
      }
    | undefined;
  /** The exits after which `restartOnExit` restarted a member. Absent if there was none. */
  readonly exits?:
    | {
        /** The number of exits, including those after an injected fault. */
        readonly count: number;
        /** The last three exits after an injected fault and the last three others, oldest first. */
        readonly last: readonly MemberExit[];
      }
    | undefined;
}

/** How a member of a system exited by itself. */
export interface MemberExit {
  /** The number of the run, starting at 1. */
  readonly run: number;
  /** The id of the member. */
  readonly member: string;
  /** The exit code, or null if a signal ended the process. */
  readonly code: number | null;
  /** The signal that ended the process, such as `SIGABRT`, or null. */
  readonly signal: string | null;
  /** Whether a fault had been injected into this process, at any time since it started. */
  readonly afterFault: boolean;
  /** The last 6,000 characters that the process wrote to stdout and stderr, with tabs and control codes replaced. */
  readonly output: string;
}

/** Samples of the operations that make up an election, in ms. */
export interface Costs {
  /** The time from sending a vote or append message until the receiver handled it. */
  readonly message: readonly number[];
  /** The time that the winner took to persist its term and vote. */
  readonly candidateWrite: readonly number[];
  /** The time that the other nodes took to persist their term and vote. */
  readonly voterWrite: readonly number[];
  /** The time that the winner took to persist its first log entry. */
  readonly logWrite: readonly number[];
  /**
   * The time from the exit of the leader's thread until a survivor was notified. Empty without exit notices.
   */
  readonly notice: readonly number[];
}

/** One throughput run on a replicated map: writes, followed by linearizable reads. */
export interface Throughput {
  /** The number of the run, starting at 1. */
  readonly run: number;
  /** The throughput and latency of the writes. */
  readonly writes: Calls;
  /** The throughput and latency of the linearizable reads. */
  readonly reads: Calls;
  /** How many terms began during the run: 0 if the leader stayed. */
  readonly newTerms?: number | undefined;
  /** How many of the new terms began with a handover to a node with a higher priority. */
  readonly handovers?: number | undefined;
  /**
   * The write outage after the injected fault, in ms: the longest time in which writes were pending and none completed,
   * until the next leader had replied. Absent without a fault.
   */
  readonly outageMs?: number | undefined;
  /** True if the leader outlasted its fault. `outageMs` is then absent. */
  readonly keptLeader?: boolean | undefined;
  /** The longest time after the warm-up in which an idle thread of the process did not run, in ms. */
  readonly longestStallMs?: number | undefined;
  /** True if an interruption ended the run early. Its rates and latencies then cover the shorter time. */
  readonly interrupted?: boolean | undefined;
}

/** The throughput and latency of one kind of request in one run. */
export interface Calls {
  /**
   * Completed requests per second. At a fixed rate, the time that the last request needs even on an idle cluster is not
   * counted, so that long links do not lower the rate.
   */
  readonly perSecond: number;
  /** The request latency in ms. At a fixed rate it counts from when each request was due. */
  readonly ms: Summary;
  /**
   * The longest time in which requests were pending and none completed, in ms. After a leader fault it lasts until
   * the next leader serves requests.
   */
  readonly longestGapMs: number;
  /**
   * At a fixed rate, the requests that were sent per second. It is below that rate if the load generator could not
   * keep up.
   */
  readonly offeredPerSecond?: number | undefined;
  /**
   * At a fixed rate, the time from sending a request until it was refused with `mailboxFull`, in ms. Its `count` is the
   * number of refusals. Absent if there was none.
   */
  readonly refusedMs?: Summary | undefined;
}

/**
 * Summary statistics of one benchmark case. A field of type `Summary` is null if it has no samples. Times are
 * in ms.
 */
export interface CellSummary {
  /**
   * The election latency, from an injected fault until the new leader is elected. Elections after the end of
   * a contention are in `recoveredMs` instead.
   */
  readonly electedMs: Summary | null;
  /** The time from the fault until the new leader has committed its first entry. */
  readonly readyMs: Summary | null;
  /** The time from the fault until every surviving node has heard from the new leader. */
  readonly knownMs: Summary | null;
  /** The time from the fault until a client's next write is acknowledged. Null without clients. */
  readonly outageMs: Summary | null;
  /** The election latency after the contention has ended. Null without the option `recovery`. */
  readonly recoveredMs: Summary | null;
  /** The duration of each election phase, from failure detection to the first commit. */
  readonly phases: { readonly [P in keyof Phases]: Summary } | null;
  /**
   * The campaign, which is the election latency after failure detection: failed rounds, pre-vote and vote. Null for an
   * external system.
   */
  readonly campaignMs?: Summary | null | undefined;
  /** The number of campaigns per election. */
  readonly rounds: Summary | null;
  /** The increase of the term per election. */
  readonly termSteps: Summary | null;
  /** The number of messages per election. */
  readonly messages: Summary | null;
  /** The worst scheduling delay per election, for each source that was monitored. */
  readonly lateMs: Readonly<Partial<Record<Lateness, Summary>>>;
  /** The election latency of only those elections that no observed machine stall affected. */
  readonly quietMs: Summary | null;
  /** The number of elections that a machine stall of more than 5 ms affected. */
  readonly stalled: number;
  /** The number of elections that have each mark. */
  readonly marks: Readonly<Partial<Record<Mark, number>>>;
  /**
   * The total number of split votes. For an external system it is unknown (NaN, or null in JSON), as are
   * `falseElections`, `byHost` and `saved`.
   */
  readonly splitVotes: number;
  /** The number of injected faults after which no leader was elected before the measurement ended. */
  readonly unelected: number;
  /**
   * The number of false elections, which happened without an injected fault. Like `byHost` and `saved`, it covers the
   * time under contention, and not the recovery. A simulation takes it from `stability`.
   */
  readonly falseElections: number;
  /** The number of false elections after the contention had ended. Absent without the option `recovery`. */
  readonly recoveryFalseElections?: number | undefined;
  /** The number of false elections that a stall of the host explains, rather than the injected contention. */
  readonly byHost: number;
  /**
   * The number of false timeouts that did not start a new term, because the pre-vote failed. It is unknown (NaN) in a
   * simulated stress test.
   */
  readonly saved: number;
  /**
   * The latency that the analytical model predicts for these options and the measured costs. Null if the
   * model does not cover the case.
   */
  readonly ideal: Ideal | null;
  /** Write throughput and latency over all runs. Null unless the case measures throughput. */
  readonly writes: CallsSummary | null;
  /** Read throughput and latency over all runs. Null unless the case measures throughput. */
  readonly reads: CallsSummary | null;
  /**
   * How these rules behave in simulated failure scenarios, such as a partial partition. Empty except in results of
   * `ablate`.
   */
  readonly situations: readonly JudgedSituation[];
}

/** Statistics over the throughput runs of a case. Each run is one sample. */
export interface CallsSummary {
  /** Completed requests per second. */
  readonly perSecond: Summary;
  /** The median request latency of each run, in ms. */
  readonly p50Ms: Summary;
  /** The p99 request latency of each run, in ms. */
  readonly p99Ms: Summary;
  /** The longest time without a reply in each run, in ms. */
  readonly longestGapMs: Summary;
}

/** The outcome of one failure scenario over several simulated runs. */
export interface JudgedSituation {
  /** The name of the scenario. */
  readonly name: string;
  /**
   * The most frequent outcome: a stable leader (`recover`), leaders that keep changing (`livelock`), or no
   * leader that can commit (`deadlock`).
   */
  readonly outcome: 'recover' | 'livelock' | 'deadlock';
  /** The mean number of leaders elected after the fault. */
  readonly elections: number;
  /** The mean number of terms started after the fault. */
  readonly termSteps: number;
  /** The mean time until the stable leader was elected, in ms. Null unless the outcome is `recover`. */
  readonly stableAfterMs: number | null;
}
