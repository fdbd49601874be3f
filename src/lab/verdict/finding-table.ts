/**
 * The table of findings: each defect that a measurement can have, how to detect it, and what it fails. The exit code,
 * limits, comparisons, rankings, reports and warnings all derive from it. CONTRIBUTING.md has the recipe for a new
 * finding. No side effects.
 */
import { counted } from '../../base/text/format.js';
import { interruptionsOf, whySeveralLeaders, whyStoppedServing } from '../result/figures/system-figures.js';
import { minElectionsToValidate, whyLoadUnchecked } from '../analysis/validate-advice.js';
import { isFaultInduced } from '../result/format/election.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import { latenciesOf } from '../result/figures/latency.js';
import { layoutOf } from '../result/cases/layout.js';
import { completedRuns, stressRunsOf } from '../result/figures/completed-runs.js';
import {
  filesThatMissedLeader,
  isOnFollowers,
  isSkipped,
  loadRecordsOf,
  loadsByRun,
  loadsThatLeftLeader,
  testsContention,
  whyNotTested,
} from '../result/figures/loads.js';
import { worstGapShare } from '../result/figures/margin.js';
import type { CellResult, Result } from '../result/format/result.js';
import {
  describeLateClient,
  describePauses,
  describeRetries,
  failedShareOf,
  whyClusterStoppedServing,
  whyMostWritesFailed,
  whyWritesFailed,
  whyNoProgress,
} from './client-findings.js';
import { driftOf } from './drift.js';
import type { CaseFindingType, FindingRule, ResultFindingType } from './finding-types.js';
import {
  describeOtherPrograms,
  describeStalls,
  describeSteal,
  describeThrottling,
  flushesToMemory,
  unequalFlushes,
} from './machine-findings.js';
import { describeMixedPlacements } from './placements.js';
import {
  describeMemberExits,
  describeOlderInterruptions,
  describeUnworkableTiming,
  whyIdleClusterFails,
  whyNeverElected,
} from './stability.js';
import {
  countTrouble,
  describeRejections,
  failedNodes,
  failedUserSnapshots,
  haltsAtPlaceholders,
  haltsAtUserCommands,
  lesserTrouble,
  rejectedEveryCommand,
  stuckNodes,
  troubleReasons,
} from './trouble-findings.js';
import { unansweredFailovers } from './unanswered.js';
import { discountsOwnPauses } from '../result/cases/tolerance.js';
import { countLeaderless, hasKeptLeader, keptTimeouts } from '../result/figures/kept-leader.js';

/** The order matters: a failed check names the first finding that fails it, and the first `outcome` counts. */
export const caseRules: Readonly<Record<CaseFindingType, FindingRule<CellResult>>> = {
  unsafe: {
    what: 'had a safety violation',
    find: (measured) =>
      troubleReasons(measured, 'unsafe')[0] ??
      (measured.runs.some(({ violations }) => violations > 0) && 'two leaders in one term'),
    fails: ['command', 'limits', 'comparison', 'ranking'],
    outcome: 'failed',
    warns: true,
    isError: true,
    severity: (measured) => countTrouble(measured, 'unsafe'),
  },
  severalLeaders: {
    what: 'had several leaders',
    find: ({ runs }) => whySeveralLeaders(runs),
    fails: ['command', 'limits', 'comparison', 'ranking'],
    outcome: 'failed',
    warns: true,
    isError: true,
    impliedBy: ['failed'],
  },
  // The next four precede `failed`, which they can cause. The cluster itself has warned the script of each.
  nodeFailed: {
    what: 'had a node that failed',
    find: failedNodes,
    fails: ['command', 'limits', 'comparison'],
    outcome: 'failed',
    isError: true,
    severity: (measured) => countTrouble(measured, 'failure'),
  },
  diverged: {
    what: 'had diverging state machines',
    find: (measured) => troubleReasons(measured, 'divergence'),
    fails: ['command', 'limits', 'comparison'],
    outcome: 'failed',
    isError: true,
    severity: (measured) => countTrouble(measured, 'divergence'),
  },
  halted: {
    what: 'had a state machine that halted',
    find: haltsAtUserCommands,
    fails: ['command', 'limits', 'comparison'],
    outcome: 'failed',
    isError: true,
    severity: (measured) => countTrouble(measured, 'halt'),
  },
  snapshotFailed: {
    what: 'had a state machine whose `snapshot` failed',
    find: failedUserSnapshots,
    fails: ['command', 'limits', 'comparison'],
    outcome: 'failed',
    isError: true,
    severity: (measured) => countTrouble(measured, 'trouble'),
  },
  nodeStuck: {
    what: 'had a stuck node',
    find: stuckNodes,
    fails: ['command', 'limits', 'comparison'],
    outcome: 'failed',
    warns: true,
    isError: true,
    severity: (measured) => countTrouble(measured, 'failure'),
    remedy: 'Look for a deadlock.',
  },
  // The next three leave the outcome of `stress` to `partial`, because the other runs may show that the case broke.
  failed: {
    what: 'failed',
    find: (measured) => whyNeverElected(measured) === null && (measured.failure?.message ?? null),
    fails: ['command', 'limits', 'comparison', 'ranking'],
    warns: true,
    isError: true,
  },
  neverElected: {
    what: 'never had a stable leader',
    find: whyNeverElected,
    fails: ['limits', 'comparison', 'ranking'],
    outcome: 'failed',
    warns: true,
  },
  skipped: {
    what: 'was skipped',
    find: ({ runs }) => runs.flatMap(({ missing }) => (missing?.type === 'skipped' ? missing.reason : [])),
    fails: ['command', 'limits', 'comparison'],
    failsIfDefaultLoad: [],
    warns: true,
  },
  runFailed: {
    what: 'had a run that failed',
    find: ({ runs }) => runs.flatMap(({ missing }) => (missing?.type === 'failed' ? missing.reason : [])),
    fails: ['command', 'limits', 'comparison', 'ranking'],
    warns: true,
  },
  stoppedServing: {
    what: 'stopped serving',
    find: ({ runs }) => whyStoppedServing(runs),
    fails: ['command', 'limits', 'comparison', 'ranking'],
    outcome: 'failed',
    warns: true,
    isError: true,
    impliedBy: ['failed'],
    isOverload: true,
  },
  clusterStoppedServing: {
    what: 'stopped serving',
    find: whyClusterStoppedServing,
    fails: ['command', 'limits', 'comparison'],
    outcome: 'failed',
    isError: true,
    isOverload: true,
  },
  // This fails no comparison, so that a series of loads may go beyond the breaking point.
  mostWritesFailed: {
    what: 'had a run in which most writes failed',
    find: whyMostWritesFailed,
    fails: ['limits'],
    outcome: 'failed',
    isError: true,
    impliedBy: ['stoppedServing', 'clusterStoppedServing'],
    severity: ({ runs }) => Math.max(...runs.map(failedShareOf)),
  },
  noProgress: {
    what: 'made no progress under its load',
    find: whyNoProgress,
    fails: ['limits'],
    outcome: 'failed',
    isError: true,
    impliedBy: ['stoppedServing', 'clusterStoppedServing', 'mostWritesFailed'],
    severity: ({ runs }) => Math.max(...runs.map(({ clients }) => clients?.longestWaitMs ?? 0)),
  },
  allRejected: {
    what: 'had a state machine that rejected every command',
    find: (measured) => rejectedEveryCommand(measured) && describeRejections(measured),
    fails: ['limits', 'comparison'],
    outcome: 'notTested',
    isError: true,
    severity: ({ rejectedWrites }) => rejectedWrites?.count ?? 0,
  },
  // This precedes `unstable`, because pauses that were too long can cause interruptions of their own.
  notTested: {
    what: 'was not tested',
    find: ({ runs }) => runs.flatMap((run) => whyNotTested(run) ?? []),
    fails: ['limits', 'comparison', 'ranking'],
    outcome: 'notTested',
    warns: true,
  },
  // This fails a comparison only if the second side alone has it: see `caseProblems`.
  keptLeader: {
    what: 'kept its leader',
    find: (measured) =>
      hasKeptLeader(measured) &&
      `this design keeps a leader whose disk hangs, so the case ended after ${keptTimeouts} election timeouts`,
    fails: ['limits', 'ranking'],
    outcome: 'failed',
  },
  // A comparison has figures for the next three, so that a result can improve on a baseline that has them.
  noLeader: {
    what: 'elected no leader after any fault',
    find: (measured) => countLeaderless(measured) > 0 && measured.summary.electedMs === null,
    fails: ['limits'],
    outcome: 'failed',
    isError: true,
    isShownByFigures: true,
  },
  unelected: {
    what: 'had a fault without a new leader',
    find: (measured) => countLeaderless(measured) > 0,
    fails: ['latencyLimits'],
    outcome: 'failed',
    isError: true,
    isShownByFigures: true,
  },
  noWrite: {
    what: 'had a new leader that served no client',
    find: (measured) => {
      const { length } = unansweredFailovers(measured);
      return (
        length > 0 &&
        `no write was acknowledged after ${length} of ${counted(latenciesOf(measured).length, 'fault')}`
      );
    },
    fails: [],
    outcome: 'failed',
    severity: (measured) => unansweredFailovers(measured).length / latenciesOf(measured).length,
  },
  unstable: {
    what: 'lost a leader without an injected fault',
    find: (measured) => falseElectionsOf(measured).count > 0,
    fails: ['ranking'],
    outcome: 'failed',
    isShownByFigures: true,
  },
  // The lost leaders themselves are the finding `unstable`.
  droppedTrials: {
    what: 'dropped trials',
    isAboutMeasurement: true,
    find: ({ droppedTrials = 0, elections, summary }) =>
      droppedTrials > 0 &&
      `the leader changed before the fault in ${droppedTrials} of ${counted(droppedTrials + elections.filter(isFaultInduced).length, 'trial')}` +
        (summary.electedMs === null ? '' : ', so the latency covers only the leaders that lasted'),
    fails: [],
    severity: ({ droppedTrials = 0 }) => droppedTrials,
    remedy: 'Try a longer election timeout.',
  },
  missedFault: {
    what: 'ended before its first fault',
    find: ({ cell, runs, elections }) =>
      cell.fault !== null && completedRuns(runs).length > 0 && !elections.some(isFaultInduced),
    fails: ['limits', 'comparison'],
    outcome: 'notTested',
    isShownByFigures: true,
  },
  notMeasured: {
    what: 'was not measured',
    find: ({ cell, runs, throughput, elections, stability }) =>
      runs.length + throughput.length === 0 &&
      !elections.some(isFaultInduced) &&
      (cell.fault !== null || stability === undefined),
    fails: ['limits', 'comparison'],
    outcome: 'notTested',
    isError: true,
    impliedBy: ['failed', 'neverElected', 'endedEarly'],
  },
  partial: {
    what: 'did not complete its runs',
    find: (measured) => {
      const { cell, runs, failure } = measured;
      const planned = hasKeptLeader(measured) ? 0 : (cell.runs ?? 0);
      return (
        runs.length > 0 &&
        (failure !== undefined || completedRuns(runs).length < Math.max(runs.length, planned))
      );
    },
    fails: [],
    outcome: 'notTested',
    isShownByFigures: true,
  },
  suspended: {
    what: 'was suspended',
    isAboutMeasurement: true,
    find: ({ suspensionsMs = [], includesSuspensions }) => {
      if (includesSuspensions === true)
        return 'pauses by Ctrl-Z or SIGSTOP came too often to measure between them, so the figures include them';
      const seconds = (suspensionsMs.reduce((sum, ms) => sum + ms, 0) / 1000).toFixed(1);
      return (
        suspensionsMs.length > 0 &&
        `${counted(suspensionsMs.length, 'pause')} by Ctrl-Z or SIGSTOP took ${seconds} s, and any election or run in progress was discarded`
      );
    },
    fails: [],
    severity: ({ suspensionsMs = [], includesSuspensions }) =>
      includesSuspensions ? Number.MAX_VALUE : suspensionsMs.reduce((sum, ms) => sum + ms, 0),
  },
  // The next two fail a comparison only if its sides differ in them: see `caseProblems`.
  noEffect: {
    what: 'had no effective contention',
    find: (measured) => {
      const runs = loadRecordsOf(measured);
      return runs.length > 0 && !runs.some((run) => testsContention(measured.cell.contention, run));
    },
    fails: ['limits'],
    failsIfDefaultLoad: [],
    isShownByFigures: true,
  },
  uncounted: {
    what: 'has no count of interruptions',
    find: (measured) =>
      measured.cell.system !== undefined &&
      completedRuns(stressRunsOf(measured)).some((run) => interruptionsOf([run]) === null),
    fails: ['countLimits'],
    outcome: 'notTested',
    isShownByFigures: true,
  },
  idleRun: {
    what: 'had a run without effective contention',
    isAboutMeasurement: true,
    find: (measured) =>
      loadRecordsOf(measured).some((run) => !testsContention(measured.cell.contention, run)),
    fails: [],
    outcome: 'notTested',
  },
  savedByClients: {
    what: 'would lose more leaders without the default clients',
    find: whyIdleClusterFails,
    fails: ['countLimits'],
    outcome: 'failed',
    severity: worstGapShare,
    remedy: 'Try `--clients 0`.',
  },
  // The next two hide nothing from nodes that count their own pauses toward the timeout.
  sharedPause: {
    what: 'had a load that paused all nodes together',
    find: (measured) =>
      discountsOwnPauses(measured.cell) &&
      loadsByRun(measured)
        .flat()
        .some(({ pauses, exerted }) => pauses === 'together' && exerted),
    fails: ['timeout'],
    isShownByFigures: true,
  },
  commandQuota: {
    what: "was throttled by the command's CPU quota",
    find: ({ cell, runs }) =>
      discountsOwnPauses(cell) &&
      completedRuns(runs).some(({ commandQuota }) => (commandQuota?.throttled ?? 0) > 0),
    fails: ['timeout'],
    isShownByFigures: true,
  },
  leftLeader: {
    what: 'had a load that left the leader',
    isAboutMeasurement: true,
    find: (measured) => loadsThatLeftLeader(measured).length > 0,
    fails: ['timeout'],
  },
  followersOnly: {
    what: 'had its load only on followers',
    find: (measured) => loadsByRun(measured).some((loads) => loads.length > 0 && loads.every(isOnFollowers)),
    fails: ['timeout'],
    isShownByFigures: true,
  },
  // A stored result without `loads` cannot show any of the four findings above.
  unrecordedLoad: {
    what: 'has no record of which nodes its load hit',
    isAboutMeasurement: true,
    find: ({ cell, runs }) =>
      cell.system === undefined &&
      cell.contention !== 'none' &&
      completedRuns(runs).some(({ loads }) => loads === undefined),
    fails: ['timeout'],
  },
  // False elections rule a timeout out, whichever pauses have caused them.
  missedLongestPause: {
    what: 'had no leader that the longest pause of its file hit',
    isAboutMeasurement: true,
    find: (measured) => filesThatMissedLeader(measured).length > 0 && falseElectionsOf(measured).count === 0,
    fails: ['timeout'],
  },
  // The rest only qualify the figures.
  nodeTrouble: {
    what: 'had a node in trouble',
    find: lesserTrouble,
    fails: [],
    mayExplainFailure: true,
    severity: (measured) => countTrouble(measured, 'trouble'),
  },
  failedWrites: {
    what: 'had writes that failed',
    find: (measured) => whyMostWritesFailed(measured) === null && whyWritesFailed(measured),
    fails: [],
    outcome: 'failed',
    impliedBy: ['stoppedServing', 'clusterStoppedServing'],
    mayExplainFailure: true,
    severity: ({ runs }) => Math.max(...runs.map(failedShareOf)),
  },
  rejectedWrites: {
    what: 'had writes that its state machine rejected',
    find: (measured) => !rejectedEveryCommand(measured) && describeRejections(measured),
    fails: [],
    severity: ({ rejectedWrites: writes }) => (writes ? writes.count / writes.applied : 0),
  },
  haltedAtPlaceholder: {
    what: 'proposed a placeholder that its state machine does not know',
    find: haltsAtPlaceholders,
    fails: [],
    mayExplainFailure: true,
    severity: (measured) => countTrouble(measured, 'halt'),
  },
  memberExited: {
    what: 'lost a member',
    find: describeMemberExits,
    fails: [],
    severity: ({ exits }) => exits?.count ?? 0,
  },
  interrupted: {
    what: 'was interrupted between its faults',
    find: describeOlderInterruptions,
    fails: [],
    severity: ({ runs }) => interruptionsOf(runs)?.count ?? 0,
  },
  unstableRecovery: {
    what: 'had false elections in its recovery',
    find: (measured) => falseElectionsOf(measured).inRecovery > 0,
    fails: [],
    outcome: 'failed',
  },
  unworkableTiming: {
    what: 'may get no stable leader',
    isAboutMeasurement: true,
    find: describeUnworkableTiming,
    severity: ({ summary }) => summary.unelected + summary.falseElections + (summary.marks.leaderLost ?? 0),
    fails: [],
  },
  unusedQuota: {
    what: 'had a run that did not use up its CPU quota',
    isAboutMeasurement: true,
    find: ({ cell, runs }) =>
      cell.contention !== 'none' && runs.some((run) => !run.exerted && testsContention(cell.contention, run)),
    fails: ['timeout'],
  },
  // An injected fault makes some attempts fail in every sound run.
  retriedWrites: {
    what: 'had write errors',
    find: (measured) => measured.cell.fault === null && describeRetries(measured),
    fails: [],
    severity: ({ runs }) => runs.reduce((sum, { clients }) => sum + (clients?.failedAttempts ?? 0), 0),
  },
  lateClient: {
    what: 'had a client that fell behind',
    isAboutMeasurement: true,
    find: describeLateClient,
    fails: [],
    mayExplainFailure: true,
    severity: ({ runs }) => Math.max(...runs.map(({ clients }) => clients?.lateness?.p99Ms ?? 0)),
  },
  pausedRun: {
    what: 'was disturbed',
    isAboutMeasurement: true,
    find: describePauses,
    fails: [],
    severity: ({ throughput }) => Math.max(...throughput.map(({ longestStallMs = 0 }) => longestStallMs)),
    remedy: 'Measure again.',
  },
  drifted: {
    what: 'drifted in the time for pre-vote and vote',
    isAboutMeasurement: true,
    find: (measured) => driftOf(measured)?.text ?? null,
    fails: [],
    severity: (measured) => driftOf(measured)?.ratio ?? 0,
    isNote: true,
  },
};

/** The findings that no single case shows. */
export const resultRules: Readonly<Record<ResultFindingType, FindingRule<Result>>> = {
  endedEarly: {
    what: 'ended early',
    find: ({ complete }) => complete === false,
    fails: ['command', 'limits', 'comparison'],
    isShownByFigures: true,
  },
  noCases: {
    what: 'has no cases',
    find: ({ cells }) => cells.length === 0,
    fails: ['command', 'limits', 'comparison'],
    isShownByFigures: true,
  },
  // Other experiments look for the settings and loads under which no leader is elected.
  noLatency: {
    what: 'lacks the election latency of a case',
    find: (result) =>
      layoutOf(result) === 'bench' &&
      result.cells.some(
        (each) =>
          each.cell.fault !== null &&
          each.cell.writes === null &&
          each.summary.electedMs === null &&
          !isSkipped(each) &&
          !hasKeptLeader(each),
      ),
    fails: ['command'],
    isShownByFigures: true,
  },
  adviceRefuted: {
    what: 'did not confirm the recommended timeouts',
    find: ({ advice }) => advice?.holds === false,
    fails: ['command'],
  },
  adviceUnconfirmed: {
    what: 'could not confirm the recommended timeouts',
    find: ({ advice, cells }) => {
      if (!advice) return false;
      const elections = cells.find(({ cell }) => cell.name === 'tried')?.summary.electedMs?.count ?? 0;
      return (
        whyLoadUnchecked(cells) ?? (elections < minElectionsToValidate && 'the check had too few elections')
      );
    },
    fails: [],
  },
  mixedPlacement: {
    what: 'mixes placements',
    find: describeMixedPlacements,
    fails: [],
  },
  logsInMemory: {
    what: 'flushed to memory',
    find: flushesToMemory,
    fails: ['limits'],
    isSelfContained: true,
  },
  unequalFlushes: {
    what: 'compares unequal flushes',
    find: unequalFlushes,
    fails: [],
    isSelfContained: true,
  },
  throttled: {
    what: 'was throttled by a CPU quota',
    find: describeThrottling,
    fails: [],
    isSelfContained: true,
    mayExplainFailure: true,
    remedy: 'Raise the quota to measure without it.',
  },
  stolenCpu: {
    what: 'lost CPU time to the hypervisor',
    find: describeSteal,
    fails: [],
    isSelfContained: true,
    mayExplainFailure: true,
  },
  machineStalls: {
    what: 'had many machine stalls',
    find: describeStalls,
    fails: [],
    isSelfContained: true,
    mayExplainFailure: true,
  },
  busyMachine: {
    what: 'shared the CPUs with other programs',
    find: describeOtherPrograms,
    fails: [],
    isSelfContained: true,
    mayExplainFailure: true,
  },
};

/** The rows of both tables, for looking up the columns of a finding. */
export const findingRules: Readonly<Record<CaseFindingType | ResultFindingType, FindingRule<never>>> = {
  ...caseRules,
  ...resultRules,
};
