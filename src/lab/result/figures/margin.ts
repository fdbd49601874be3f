/** The margin of an election timeout under pauses of the leader, and the shortest timeout that keeps it. No side effects. */
import { maxDurationMs } from '../../../base/limits.js';
import type { ResolvedClusterOptions } from '../../../base/options/cluster-options.js';
import { medianDelayMs } from '../../../base/options/delay.js';
import { loadsOf, pausesOf } from '../../load/loads.js';
import { isPause, longestPauseMs, type Load } from '../../load/load.js';
import { declareLoad } from '../../load/declared-load.js';
import { caseDefaults } from '../../model/case-defaults.js';
import type { Cell } from '../../model/cell.js';
import { hasPlainLinks } from '../../model/network.js';
import { withTimeout } from '../cases/case-design.js';
import { isOnFollowers, loadsByRun } from './loads.js';
import type { CellResult } from '../format/result.js';
import type { RunLoad } from '../format/run.js';
import { discountsOwnPauses, toleratedShare } from '../cases/tolerance.js';

/** The share of the tolerated silence from which a heartbeat gap is a near miss, and the timeout has no margin. */
const nearMissShare = 0.8;
/** Round times often lie exactly on that border. */
const roundingError = 1e-9;

/** On a busy machine, a paused leader resumes late by up to about this long. */
const busyMachineMs = 50;
/** A busy machine alone causes false elections at shorter timeouts. */
const minTimeoutMs = 150;

/**
 * Returns the longest pause that a leader had apart from its followers, or 0. That of a file is the file's longest,
 * wherever the run has ended.
 */
export function longestLeaderPauseMs(measured: CellResult): number {
  return longestOnLeaderMs(separatePauses(measured.cell), measured);
}

/** Whether each pause that a leader had apart from its followers is known to exceed the timeout by itself. */
export function doesEveryPauseTimeOut(measured: CellResult): boolean {
  return separatePauses(measured.cell)
    .filter((load) => longestOnLeaderMs([load], measured) > 0)
    .every((load) => shortestPauseMs(load) > measured.cell.cluster.electionTimeoutMs);
}

/** Returns 0 if the pauses differ in length, because a result does not store the shortest. */
function shortestPauseMs({ file, cycle }: Load): number {
  if (file !== undefined) return file.meanMs === file.longestMs ? file.longestMs : 0;
  return cycle === null || cycle.hasRandomLength ? 0 : cycle.forMs;
}

/** Returns the loads that can pause a leader while its followers' timers run. */
function separatePauses(cell: Cell): Load[] {
  const isDiscounted = (load: Load): boolean =>
    declareLoad(load, cell.cluster.voters).pauses === 'together' && discountsOwnPauses(cell);
  return pausesOf(cell).filter((load) => load.kind !== 'disk' && !isDiscounted(load));
}

/** Returns the longest time for which a load on the disk held up a leader's write, or 0. */
export function longestDiskStallMs(measured: CellResult): number {
  const loads = loadsOf(measured.cell).filter(({ kind }) => kind === 'disk' || kind === 'flushes');
  if (loads.every(isPause)) return longestOnLeaderMs(loads, measured);
  return Math.max(0, ...measured.runs.map(({ longestWriteMs = 0 }) => longestWriteMs));
}

/**
 * Returns the longest heartbeat gap that the pauses of a case can cause, as a share of its fixed timeout, or 0. A run
 * meets its longest pause at only one phase of the heartbeats, and writes can shorten that gap further.
 */
export function worstGapShare(measured: CellResult): number {
  const { cluster } = measured.cell;
  const pauseMs = longestLeaderPauseMs(measured);
  return pauseMs === 0 || cluster.adaptiveTimeout ? 0 : gapShareAfter(pauseMs, cluster);
}

/** Returns the shortest timeout of two significant digits at which a gap keeps its margin, or null if none does. */
export function timeoutForGap(gapMs: number, cluster: ResolvedClusterOptions): number | null {
  for (let timeoutMs = 10; timeoutMs <= maxDurationMs; timeoutMs += secondDigitOf(timeoutMs)) {
    if (!isNearMiss(gapMs / timeoutMs, withTimeout(cluster, timeoutMs))) return timeoutMs;
  }
  return null;
}

/**
 * Returns the options with the shortest fixed timeout of two significant digits that keeps its margin through this pause
 * on a busy machine. Returns null if no timeout does.
 */
export function withTimeoutFor(
  pauseMs: number,
  cluster: ResolvedClusterOptions,
): ResolvedClusterOptions | null {
  for (let timeoutMs = minTimeoutMs; timeoutMs <= maxDurationMs; timeoutMs += secondDigitOf(timeoutMs)) {
    const candidate = withTimeout(cluster, timeoutMs);
    const gapShare = gapShareAfter(pauseMs + busyMachineMs, candidate);
    if (gapShare <= marginOf(candidate) + roundingError) return candidate;
  }
  return null;
}

/** Whether a gap of this share of the timeout leaves no margin. */
export function isNearMiss(gapShare: number, cluster: ResolvedClusterOptions): boolean {
  return gapShare >= marginOf(cluster) - roundingError;
}

/** Whether the longest pause alone decides a case's timeout. Overlapping pauses and slow links need a longer one. */
export function dependsOnLongestPauseOnly(cell: Cell): boolean {
  const loads = loadsOf(cell);
  const isOnLeaderOnly =
    loads.length === 1 &&
    loads.every(
      (load) => isPause(load) && load.nodes === 'current-leader' && longestPauseMs(load) < Infinity,
    );
  const linkDelayMs = cell.linkDelay === null ? 0 : medianDelayMs(cell.linkDelay);
  const hasFastLinks = hasPlainLinks(cell) && linkDelayMs <= caseDefaults.simulatedMs.linkDelay;
  return isOnLeaderOnly && hasFastLinks;
}

/** The rules of a system are unknown, and a single voter has no follower. */
function longestOnLeaderMs(loads: readonly Load[], measured: CellResult): number {
  const { system, cluster } = measured.cell;
  if (system !== undefined || cluster.voters.length < 2) return 0;
  let longestMs = 0;
  for (const applied of loadsByRun(measured).flat()) {
    const load = loads.find(({ text }) => text === applied.text);
    if (load === undefined || !applied.exerted || isOnFollowers(applied)) continue;
    longestMs = Math.max(longestMs, load.file?.longestMs ?? measuredPauseMs(load, applied));
  }
  return longestMs;
}

/** A run with a fault counts no pauses, and neither does one of an early release. */
function measuredPauseMs({ cycle }: Load, { pauseCounts }: RunLoad): number {
  if (pauseCounts === undefined) return cycle?.forMs ?? 0;
  return pauseCounts.onLeader > 0 ? pauseCounts.longestMs : 0;
}

/** Returns the share of the timeout that every heartbeat gap must stay below. */
function marginOf(cluster: ResolvedClusterOptions): number {
  return nearMissShare * toleratedShare(cluster);
}

/** At worst, a pause begins just before a heartbeat is due. */
function gapShareAfter(pauseMs: number, { heartbeatMs, electionTimeoutMs }: ResolvedClusterOptions): number {
  return (pauseMs + heartbeatMs) / electionTimeoutMs;
}

/** Returns the value of a whole number's second digit, such as 100 for 1,500. */
function secondDigitOf(whole: number): number {
  return 10 ** (String(whole).length - 2);
}
