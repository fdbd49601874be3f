/** What a comparison returns for each case and figure. */
import type { Cell } from '../model/cell.js';
import type { Difference } from '../result/statistics/difference.js';
import type { Figure } from './figure-samples.js';

/** The comparison of one statistic of one metric between the baseline A and the candidate B. */
export interface ComparedFigure extends Difference {
  /**
   * The metric.
   *
   * - Elections: `elected` is the election latency, `campaign` the part of it after failure detection, `committed` the
   * time until the first commit, `outage` the client write outage, and `recovered` the latency after a contention has
   * ended. `unelected` is the fraction of faults that no election followed, `unanswered` the fraction after which a leader
   * acknowledged no write, and `falseElections` is per fault. A simulation has `needless`, per minute, instead.
   * - Throughput runs: `longestGap` is the longest write outage, `refused` the percentage of refused requests, and
   * `newTerms` is per run.
   * - Contention runs: `needless` (false elections), `nearMisses`, `leaderless` (ms) and `unserved` (client outage, ms)
   * are per minute. `longestWait` is the longest client wait of a run. `writeP50`, `writeP99` and `writeMax` are the
   * write latency of a run, and are compared only if both results have it. `heartbeatGap` is the longest heartbeat gap
   * of a run, in percent of the election timeout.
   * - Contention runs of an external system: `interruptions`, or `polledInterruptions` if the system does not count them,
   * are per minute. `failedWrites`, `cpu` (all members, of one CPU) and `throttled` (the worst member) are percentages.
   */
  readonly figure: Figure;
  /** The statistic that is compared. `p99` needs 300 samples per side. */
  readonly statistic: 'mean' | 'p50' | 'p99';
  /**
   * Whether B is significantly better or worse than A. Lower is better, except for throughput. `none` means
   * that the confidence interval includes 0, or that there are too few samples.
   */
  readonly shown: 'none' | 'better' | 'worse';
  /**
   * Whether this metric can count as a regression. The other metrics only show where a difference comes from.
   */
  readonly decides: boolean;
  /**
   * Whether this is a deciding metric and B is significantly worse by more than `maxRegression`. With three or more
   * elections in each result, the mean of a failover time also counts if it and the p50 exceed twice those of A plus 20 ms.
   * So does a figure of a simulated stress test, which has one run, if it more than doubles, and so do the false
   * elections of a benchmark whose baseline had none: five or more, or three in a simulation. If `maxRegression` is given,
   * it judges the runs and the mean failover times of simulations with the same seed by their values.
   */
  readonly regressed: boolean;
}

/** The comparison of one benchmark case in two results. */
export interface ComparedCells {
  /** The baseline side. */
  readonly a: ComparedSide;
  /** The candidate side. */
  readonly b: ComparedSide;
  /** Whether each sample is an election or a run. */
  readonly sampled: 'election' | 'run';
  /** The number of result pairs that were compared; 1 for `compare`. */
  readonly turns: number;
  /** The confidence level of each interval. It is above 0.99, because all deciding figures share a risk of 1%. */
  readonly level: number;
  /** One entry per metric and statistic. */
  readonly figures: readonly ComparedFigure[];
  /**
   * The p-value of the Kolmogorov–Smirnov test on the two latency distributions. Null for runs and for
   * `compareTurns`.
   */
  readonly distanceP: number | null;
  /**
   * The difference in mean election latency, using only elections that no machine stall affected. Null for
   * runs, if no election was affected, or if all elections of one side were.
   */
  readonly undisturbed: Difference | null;
}

/** One side of a comparison. */
interface ComparedSide {
  /** The resolved options of the benchmark case. */
  readonly cell: Cell;
  /** The number of runs, or of elections after an injected fault. */
  readonly samples: number;
  /** The number of those elections that a machine stall affected. */
  readonly disturbed: number;
}
