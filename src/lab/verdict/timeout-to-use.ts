/** Names the election timeout to use, from the pauses, the links or the heartbeat gaps of a stress test. No side effects. */
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { writeDeadlineMs } from '../client/scheduled-client.js';
import { isPause } from '../load/load.js';
import { lacksSafepoints, loadsOf, replaysFile, pausesOf } from '../load/loads.js';
import type { Cell } from '../model/cell.js';
import { longestRoundTripMs } from '../model/network.js';
import { designDefaults, withTimeout } from '../result/cases/case-design.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import { timeoutFor, timeoutForGap } from '../result/cases/timeout-margin.js';
import {
  dependsOnLongestPauseOnly,
  longestDiskStallMs,
  longestLeaderPauseMs,
} from '../result/figures/margin.js';
import type { TimeoutToUse } from '../result/format/stress-verdict.js';
import { coveredWriteMs, toleratedShare } from '../result/cases/tolerance.js';
import type { JudgedCase } from './case-verdict.js';
import type { CaseFindingType } from './finding-types.js';
import { caseFindings, hasFinding } from './findings.js';
import type { Setting } from './settings.js';

type Candidate = Pick<TimeoutToUse, 'timeoutMs' | 'basis' | 'basisMs'>;

/** A load with one of these findings says nothing about the timeout, whatever its outcome. */
const untesting: readonly CaseFindingType[] = ['sharedPause', 'commandQuota', 'followersOnly', 'unusedQuota'];

/** A timeout allows for every run of lost heartbeats that is at least this likely. */
const minLossProbability = 1e-4;
/** No timeout outlasts more lost heartbeats at the default interval, which is a fifth of it. */
const maxLostHeartbeats = 3;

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
  const needsAnother = hasFile || (stableMs === null && cases.some(isTooShort));
  const best = needsAnother ? longestCandidate(cases) : undefined;
  if (best !== undefined) {
    const isLowerBound = best.basis === 'gap' || cases.some((each) => mayNeedMore(each, best.timeoutMs));
    const failsWrites = best.basis === 'pause' && best.basisMs >= writeDeadlineMs;
    return { ...best, isLowerBound, isAdaptive, failsWrites };
  }
  if (stableMs === null) return null;
  const stable = { timeoutMs: stableMs, basis: 'stable', basisMs: stableMs } as const;
  return { ...stable, isLowerBound: false, isAdaptive, failsWrites: false };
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
  return (
    outcome === 'noMargin' ||
    reason === 'savedByClients' ||
    reason === 'neverElected' ||
    count + inRecovery > 0
  );
}

function longestCandidate(cases: readonly JudgedCase[]): Candidate | undefined {
  const cluster = chosenOptions(cases.map(({ measured }) => measured.cell.cluster));
  const candidates = cases.flatMap((judged) => {
    const own = forDisturbance(judged, cluster);
    // The links do not explain what a CPU load does, and nothing explains a timeout that was long enough.
    const isModelled = own?.basis === 'pause' || loadsOf(judged.measured.cell).every(isPause);
    const isExplained = isModelled && own !== null && own.timeoutMs > testedMs(judged);
    return isTooShort(judged) && !isExplained ? [own, forGap(judged)] : [own];
  });
  const known = candidates.filter((each) => each !== null);
  return known.toSorted((a, b) => b.timeoutMs - a.timeoutMs || b.basisMs - a.basisMs)[0];
}

function forDisturbance(judged: JudgedCase, cluster: ResolvedClusterOptions): Candidate | null {
  const { measured } = judged;
  const { cell } = measured;
  const pauseMs = judged.reason === 'neverElected' ? plannedPauseMs(cell) : longestLeaderPauseMs(measured);
  // A leader outlasts some stalls of its disk, so those count only in a file or if they did harm.
  const countsDisk = (isTooShort(judged) || replaysFile(cell)) && coveredWriteMs(cluster) < Infinity;
  const writeMs = countsDisk ? longestDiskStallMs(measured) : 0;
  // The room for a busy machine covers a fraction of a millisecond, such as the default delay of a simulation.
  const roundTripMs = Math.floor(longestRoundTripMs(cell));
  if (pauseMs + writeMs + roundTripMs === 0) return null;
  const lostHeartbeats = Math.min(maxLostHeartbeats, lostHeartbeatsOf(cell));
  const disturbance = { pauseMs, writeMs, roundTripMs, lostHeartbeats };
  const timeoutMs = timeoutFor(disturbance, (ms) => withTimeout(cluster, ms));
  if (timeoutMs === null) return null;
  if (pauseMs === 0 && writeMs < roundTripMs) return { timeoutMs, basis: 'links', basisMs: roundTripMs };
  return { timeoutMs, basis: 'pause', basisMs: Math.max(pauseMs, writeMs) };
}

/** A case that never began has no record of its pauses. */
function plannedPauseMs(cell: Cell): number {
  return Math.max(0, ...pausesOf(cell).map(({ file, cycle }) => file?.longestMs ?? cycle?.forMs ?? 0));
}

/** Returns the longest run of lost heartbeats that the timeout of a case must allow for. */
function lostHeartbeatsOf({ linkLoss = 0, cluster: { rules, voters } }: Cell): number {
  const unanswered = rules.quorumCheck ? 1 - (1 - linkLoss) ** 2 : linkLoss;
  // With pre-vote and follower leases, one follower that misses the leader cannot depose it.
  const probability = rules.preVote && rules.lease && voters.length > 2 ? unanswered ** 2 : unanswered;
  return probability < 1 ? Math.floor(Math.log(minLossProbability) / Math.log(probability)) : Infinity;
}

function mayNeedMore(judged: JudgedCase, timeoutMs: number): boolean {
  const { cell } = judged.measured;
  // A load that held at a timeout says nothing against a longer one.
  if (!isTooShort(judged) && !replaysFile(cell) && testedMs(judged) <= timeoutMs) return false;
  return (
    lacksSafepoints(cell) || !dependsOnLongestPauseOnly(cell) || lostHeartbeatsOf(cell) > maxLostHeartbeats
  );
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
  return timeoutMs === null ? null : { timeoutMs, basis: 'gap', basisMs: gapMs };
}

/** Returns the fixed timeout of a case, or the lower bound of its adaptive one. */
function testedMs({ measured }: JudgedCase): number {
  const { adaptiveTimeout, electionTimeoutMs } = measured.cell.cluster;
  return adaptiveTimeout?.minMs ?? electionTimeoutMs;
}
