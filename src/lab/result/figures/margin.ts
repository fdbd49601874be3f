/** The pauses and disk stalls of a case from which the margin of its election timeout counts. No side effects. */
import { longestDelayMs } from '../../../base/options/delay.js';
import { loadsOf, pausesOf } from '../../load/loads.js';
import { isPause, longestPauseMs, type Load } from '../../load/load.js';
import { declareLoad } from '../../load/declared-load.js';
import type { Cell } from '../../model/cell.js';
import { isOnFollowers, loadsByRun } from './loads.js';
import type { CellResult } from '../format/result.js';
import type { RunLoad } from '../format/run.js';
import { discountsOwnPauses } from '../cases/tolerance.js';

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

/** Returns the longest time for which a load on the disk and the store delay held up a leader's write, or 0. */
export function longestDiskStallMs(measured: CellResult): number {
  const { storeDelay } = measured.cell;
  const loads = loadsOf(measured.cell).filter(({ kind }) => kind === 'disk' || kind === 'flushes');
  if (!loads.every(isPause))
    return Math.max(0, ...measured.runs.map(({ longestWriteMs = 0 }) => longestWriteMs));
  return longestOnLeaderMs(loads, measured) + (storeDelay ? Math.floor(longestDelayMs(storeDelay)) : 0);
}

/**
 * Returns the longest heartbeat gap that the pauses of a case can cause, as a share of its fixed timeout, or 0. A run
 * meets its longest pause at only one phase of the heartbeats, and writes can shorten that gap further.
 */
export function worstGapShare(measured: CellResult): number {
  const { cluster } = measured.cell;
  const pauseMs = longestLeaderPauseMs(measured);
  if (pauseMs === 0 || cluster.adaptiveTimeout) return 0;
  return (pauseMs + cluster.heartbeatMs) / cluster.electionTimeoutMs;
}

/** Whether the longest pause alone decides what the load of a case needs. Overlapping pauses need a longer timeout. */
export function dependsOnLongestPauseOnly(cell: Cell): boolean {
  const [load, ...others] = loadsOf(cell);
  if (load === undefined) return true;
  return (
    others.length === 0 && isPause(load) && load.nodes === 'current-leader' && longestPauseMs(load) < Infinity
  );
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
