/** Names the election timeout to use, from the pauses or the heartbeat gaps that a stress test measured. No side effects. */
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { writeDeadlineMs } from '../client/scheduled-client.js';
import { lacksSafepoints, replaysFile } from '../load/loads.js';
import { designDefaults } from '../result/cases/case-design.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import {
  dependsOnLongestPauseOnly,
  longestDiskStallMs,
  longestLeaderPauseMs,
  timeoutForGap,
  withTimeoutFor,
} from '../result/figures/margin.js';
import type { TimeoutToUse } from '../result/format/stress-verdict.js';
import { toleratedShare } from '../result/cases/tolerance.js';
import type { JudgedCase } from './case-verdict.js';
import type { CaseFindingType } from './finding-types.js';
import { caseFindings, hasFinding } from './findings.js';
import type { Setting } from './settings.js';

type Candidate = Omit<TimeoutToUse, 'isAdaptive' | 'failsWrites'>;

/** A load with one of these findings says nothing about the timeout, whatever its outcome. */
const untesting: readonly CaseFindingType[] = ['sharedPause', 'commandQuota', 'followersOnly', 'unusedQuota'];

/**
 * A file of pauses always decides by its longest pause. Otherwise a stable timeout is the one to use.
 * @param settings The settings of one variant, from the shortest timeout.
 */
export function timeoutToUse(settings: readonly Setting[], stableMs: number | null): TimeoutToUse | null {
  const fixed = settings.filter(({ timeoutMs }) => timeoutMs !== null);
  const isAdaptive = fixed.length === 0;
  const deciding = isAdaptive ? settings : fixed;
  const all = deciding.flatMap((each) => each.cases);
  if (all.some(hasDefect)) return null;
  const cases = all.filter(testsTimeout);
  const hasFile = cases.some(({ measured }) => replaysFile(measured.cell));
  const short = cases.filter(isTooShort);

  let best: Candidate | null = null;
  if (hasFile || (stableMs === null && short.length > 0)) best = forPauses(cases);
  // The pauses do not explain a timeout that was too short although it is as long as they need.
  const unexplained = short.filter((each) => !isExplainedBy(best, each));
  if (stableMs === null || (best !== null && unexplained.length > 0)) {
    for (const candidate of unexplained.map(forGap)) {
      if (candidate !== null && candidate.timeoutMs > (best?.timeoutMs ?? 0)) best = candidate;
    }
  }
  if (best === null && stableMs !== null)
    best = { timeoutMs: stableMs, basis: 'stable', basisMs: stableMs, isLowerBound: false };
  if (best === null) return null;
  return { ...best, isAdaptive, failsWrites: best.basis === 'pause' && best.basisMs >= writeDeadlineMs };
}

/** A heartbeat interval that the user has set can equal the default of one timeout, so another timeout shows it. */
export function chosenOptions(clusters: readonly ResolvedClusterOptions[]): ResolvedClusterOptions {
  const withOwnHeartbeat = clusters.findLast((each) => each.heartbeatMs !== designDefaults(each).heartbeatMs);
  return withOwnHeartbeat ?? (clusters.at(-1) as ResolvedClusterOptions);
}

/** No timeout cures a defect of the nodes. */
function hasDefect({ measured }: JudgedCase): boolean {
  return caseFindings(measured, 'command').some(
    ({ outcome, isOverload }) => outcome === 'failed' && !isOverload,
  );
}

/** The rules of a system are unknown. */
function testsTimeout({ measured, outcome }: JudgedCase): boolean {
  if (outcome === 'notTested' || measured.cell.system !== undefined) return false;
  return !untesting.some((type) => hasFinding(measured, type));
}

function isTooShort({ measured, outcome, reason }: JudgedCase): boolean {
  const { count, inRecovery } = falseElectionsOf(measured);
  return outcome === 'noMargin' || reason === 'savedByClients' || count + inRecovery > 0;
}

/** A leader outlasts some stalls of its disk, so those count only in a file or if they did harm. */
function longestPauseMs(judged: JudgedCase): number {
  const { measured } = judged;
  const countsDisk = isTooShort(judged) || replaysFile(measured.cell);
  return Math.max(longestLeaderPauseMs(measured), countsDisk ? longestDiskStallMs(measured) : 0);
}

function forPauses(cases: readonly JudgedCase[]): Candidate | null {
  const paused = cases.filter((each) => longestPauseMs(each) > 0);
  if (paused.length === 0) return null;
  const basisMs = Math.max(...paused.map(longestPauseMs));
  const cluster = withTimeoutFor(basisMs, chosenOptions(paused.map(({ measured }) => measured.cell.cluster)));
  if (cluster === null) return null;
  const timeoutMs = cluster.electionTimeoutMs;
  // A load that held at a timeout says nothing against a longer one.
  const open = cases.filter(
    (each) => isTooShort(each) || replaysFile(each.measured.cell) || testedMs(each) > timeoutMs,
  );
  const loaded = open.filter(({ load }) => load !== 'none');
  const isLowerBound = loaded.some(
    ({ measured: { cell } }) => lacksSafepoints(cell) || !dependsOnLongestPauseOnly(cell),
  );
  return { timeoutMs, basis: 'pause', basisMs, isLowerBound };
}

function isExplainedBy(candidate: Candidate | null, judged: JudgedCase): boolean {
  return candidate !== null && longestPauseMs(judged) > 0 && candidate.timeoutMs > testedMs(judged);
}

/** A false election ends its gap, so that gap is a lower bound. */
function forGap(judged: JudgedCase): Candidate | null {
  const { measured, reason } = judged;
  const { cluster } = measured.cell;
  const timedOutShare = reason === 'longGap' ? 0 : toleratedShare(cluster);
  const share = Math.max(falseElectionsOf(measured).longestGapShare ?? 0, timedOutShare);
  let gapMs = share * testedMs(judged);
  // A share of an adaptive timeout does not say how long a gap was.
  const gapsMs = measured.runs.flatMap(({ series }) => series?.gapMs ?? []).filter((ms) => ms !== null);
  if (cluster.adaptiveTimeout) gapMs = Math.max(gapMs, ...gapsMs);
  const timeoutMs = timeoutForGap(gapMs, cluster);
  return timeoutMs === null ? null : { timeoutMs, basis: 'gap', basisMs: gapMs, isLowerBound: true };
}

/** Returns the fixed timeout of a case, or the lower bound of its adaptive one. */
function testedMs({ measured }: JudgedCase): number {
  const { adaptiveTimeout, electionTimeoutMs } = measured.cell.cluster;
  return adaptiveTimeout?.minMs ?? electionTimeoutMs;
}
