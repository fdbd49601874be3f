/** The verdict of a stress test as data. `lab/verdict/stress-verdict.ts` computes it, and everything else presents it. */

/**
 * How a case of a stress test ended.
 *
 * - `held`: it had no false election and no failed write, and kept a margin.
 * - `noMargin`: it held, but only just.
 * - `failed`: it had a false election, an interruption, a failed write or a defect of the nodes.
 * - `notTested`: its load was skipped or had no effect, or its runs are incomplete.
 */
export type Outcome = 'held' | 'noMargin' | 'failed' | 'notTested';

/** The verdict of a stress test. Limits affect only `passed`. */
export interface StressVerdict {
  /**
   * Whether one setting held under all loads, with or without a margin, and no finding fails the command. The limits of
   * `--fail-above` or `checkResult` decide instead of the loads. `readResult` applies no limits.
   */
  readonly passed: boolean;
  /** The outcome of the whole test: that of the best setting under its worst load. */
  readonly outcome: Outcome;
  /** The index of the case that decides `outcome`, or null if no single case does, as when the test ended early. */
  readonly cellIndex: number | null;
  /** One entry for each entry of `cells`. */
  readonly cases: readonly CaseVerdict[];
  /** One entry for each combination of the swept options other than the election timeout. */
  readonly timeouts: readonly TimeoutVerdict[];
  /** One entry for each setting and each series of loads that differ in one number. */
  readonly thresholds: readonly Threshold[];
}

/** The verdict on one case. */
export interface CaseVerdict {
  /** How the case ended. */
  readonly outcome: Outcome;
  /**
   * Why the case did not hold with a margin, or null if it did. It is the type of a finding, `longGap` if a heartbeat
   * gap left no margin, or `avertedElection` if a follower timed out but lost its pre-vote.
   */
  readonly reason: string | null;
  /**
   * The heartbeat gap from which the margin counts, as a fraction of the election timeout: the longest that was
   * measured, or the leader's longest pause plus a heartbeat interval. Null if the case has no margin to measure.
   */
  readonly gapShare: number | null;
  /** The type of the finding that keeps the case from making its timeout stable, such as `sharedPause`, or null. */
  readonly limitation: string | null;
}

/** The values of the swept options, such as `{ design: 'etcd' }`. */
export type SweptValues = Readonly<Record<string, string | number | boolean | null>>;

/** What the cases that differ only in their load and their election timeout say about that timeout. */
export interface TimeoutVerdict {
  /** The other swept options of these cases. */
  readonly options: SweptValues;
  /** The indexes of these cases in `cells`. */
  readonly cellIndexes: readonly number[];
  /** The shortest tested timeout that held with a margin, as did all longer ones, in ms. Null if there is none. */
  readonly stableMs: number | null;
  /** The timeout to use. Null if the loads do not test the timeout, or if no other timeout would help. */
  readonly toUse: TimeoutToUse | null;
}

/** A recommended election timeout. A failover takes about that long. */
export interface TimeoutToUse {
  /** The timeout, in ms. */
  readonly timeoutMs: number;
  /** What it follows from: the longest pause or disk stall, the links alone, the longest heartbeat gap, or the stable timeout. */
  readonly basis: 'pause' | 'links' | 'gap' | 'stable';
  /** The length of that pause, round trip, gap or timeout, in ms. */
  readonly basisMs: number;
  /** Whether the load may need more, as under CPU load, overlapping pauses, pauses of random length or a JVM's log without safepoints. */
  readonly isLowerBound: boolean;
  /** Whether `timeoutMs` is the value for `adaptiveTimeout.minMs`, because only an adaptive timeout was tested. */
  readonly isAdaptive: boolean;
  /** Whether a pause outlasts the deadline of a write, so that writes fail at this timeout. */
  readonly failsWrites: boolean;
}

/** The load at which one setting begins to fail. */
export interface Threshold {
  /** The swept options of the setting, including the election timeout. */
  readonly options: SweptValues;
  /** The heaviest load that held, with or without a margin. Null if none did. */
  readonly held: string | null;
  /** The lightest load that failed, which may be the control `none`. Null if none did. */
  readonly failed: string | null;
  /** False if `held` is at least as heavy as `failed`, so that the loads show no threshold. */
  readonly isOrdered: boolean;
}
