/** The names of the findings, and the columns of their table in `finding-table.ts`. */

/** The defects that one benchmark case can have. */
export type CaseFindingType =
  | 'unsafe'
  | 'severalLeaders'
  | 'nodeFailed'
  | 'diverged'
  | 'halted'
  | 'snapshotFailed'
  | 'nodeStuck'
  | 'failed'
  | 'neverElected'
  | 'skipped'
  | 'runFailed'
  | 'stoppedServing'
  | 'clusterStoppedServing'
  | 'mostWritesFailed'
  | 'noProgress'
  | 'allRejected'
  | 'notTested'
  | 'keptLeader'
  | 'noLeader'
  | 'unelected'
  | 'noWrite'
  | 'unstable'
  | 'droppedTrials'
  | 'missedFault'
  | 'notMeasured'
  | 'partial'
  | 'suspended'
  | 'noEffect'
  | 'uncounted'
  | 'idleRun'
  | 'savedByClients'
  | 'sharedPause'
  | 'commandQuota'
  | 'leftLeader'
  | 'followersOnly'
  | 'missedLongestPause'
  | 'unrecordedLoad'
  | 'nodeTrouble'
  | 'failedWrites'
  | 'rejectedWrites'
  | 'haltedAtPlaceholder'
  | 'memberExited'
  | 'interrupted'
  | 'unstableRecovery'
  | 'unworkableTiming'
  | 'unusedQuota'
  | 'retriedWrites'
  | 'lateClient'
  | 'pausedRun'
  | 'drifted';

/** The defects of a result as a whole. */
export type ResultFindingType =
  | 'endedEarly'
  | 'noCases'
  | 'noLatency'
  | 'adviceRefuted'
  | 'adviceUnconfirmed'
  | 'mixedPlacement'
  | 'logsInMemory'
  | 'unequalFlushes'
  | 'throttled'
  | 'stolenCpu'
  | 'machineStalls'
  | 'busyMachine';

/**
 * What a finding can fail.
 *
 * - `command`: the command exits with 1, with or without limits.
 * - `limits`: no limit is met.
 * - `countLimits`: no limit on false elections or interruptions is met.
 * - `latencyLimits`: no limit on a time is met, such as the election latency or the client wait.
 * - `comparison`: no comparison passes, whichever side has the finding.
 * - `ranking`: a sweep does not compare the case or, if it is only `unstable`, counts its false elections beside it.
 * - `timeout`: the case confirms no election timeout, however quiet it was.
 */
export type Check =
  | 'command'
  | 'limits'
  | 'countLimits'
  | 'latencyLimits'
  | 'comparison'
  | 'ranking'
  | 'timeout';

/** One row of the table. */
export interface FindingRule<Subject> {
  /** The predicate of a sentence about the subject, such as `was skipped`. */
  readonly what: string;
  /** Returns the reasons, or true for a defect without one. False, null and an empty list mean that it is absent. */
  readonly find: (subject: Subject) => boolean | string | readonly string[] | null;
  /** Set if each reason is a whole message, which needs no subject and no `what`. */
  readonly isSelfContained?: true;
  readonly fails: readonly Check[];
  /** Replaces `fails` in a case whose load the user did not name. */
  readonly failsIfDefaultLoad?: readonly Check[];
  /** Grows with the figures of the reason. Of several cases with the finding, a report shows the worst. */
  readonly severity?: (subject: Subject) => number;
  /** A sentence that says what to do, unless the reason does. */
  readonly remedy?: string;
  /** What the finding makes of a case of `stress`. */
  readonly outcome?: 'failed' | 'notTested';
  /** Set if a heavy load causes the finding in sound nodes too, so that it marks a threshold and no defect. */
  readonly isOverload?: true;
  /** Set if the finding is about a case's settings, load or instruments, and not about its nodes or writes. */
  readonly isAboutMeasurement?: true;
  /** Set if a script gets a process warning. A sound or aborted experiment must never have such a finding. */
  readonly warns?: true;
  /** Set if a report shows the finding as an error, and not as a warning. */
  readonly isError?: true;
  /** Set if the finding qualifies only one row of a table. A report then adds a note below it, and no warning. */
  readonly isNote?: true;
  /** Set if the headlines and tables show the finding wherever it matters, so that a report adds no sentence. */
  readonly isShownByFigures?: true;
  /** A report adds no sentence if the same case or the whole result has one of these findings, which say the same. */
  readonly impliedBy?: readonly (CaseFindingType | ResultFindingType)[];
  /** Set if the finding fails nothing, but may be why a limit is not met. A failed verdict then mentions it. */
  readonly mayExplainFailure?: true;
}
