/** The margin of an election timeout under pauses of the leader, and the shortest timeout that keeps it. No side effects. */
import { maxDurationMs } from '../../base/limits.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { medianDelayMs } from '../../base/options/delay.js';
import { loadsOf, pausesOf, type Load } from '../contention/loads.js';
import { caseDefaults } from '../model/case-defaults.js';
import type { Cell } from '../model/cell.js';
import { hasPlainLinks } from '../model/network.js';
import { withTimeout } from './case-design.js';
import { discountsOwnPauses, toleratedShare } from './tolerance.js';

/** The share of the tolerated silence from which a heartbeat gap is a near miss, and the timeout has no margin. */
const nearMissShare = 0.8;
/** Round times often lie exactly on that border. */
const roundingError = 1e-9;

/** On a busy machine, a paused leader resumes late by up to about this long. */
const busyMachineMs = 50;
/** A busy machine alone causes false elections at shorter timeouts. */
const minTimeoutMs = 150;

/** Returns the loads that can pause a leader while a follower's timeout runs. The rules of a system are unknown. */
export function leaderPausesOf(cell: Cell): Load[] {
  if (cell.system !== undefined || cell.cluster.voters.length < 2) return [];
  return pausesOf(cell).filter(({ kind, selector }) => {
    if (kind === 'disk' || selector === 'follower') return false;
    return selector !== null || !discountsOwnPauses(cell);
  });
}

/**
 * Returns the longest heartbeat gap that the files of a case can cause, as a share of its fixed timeout, or 0. A replay
 * meets the longest pause at only one phase of the heartbeats, and writes can shorten that gap further.
 */
export function worstReplayedGapShare(cell: Cell): number {
  const files = leaderPausesOf(cell).flatMap(({ file }) => file ?? []);
  if (files.length === 0 || cell.cluster.adaptiveTimeout) return 0;
  return gapShareAfter(Math.max(...files.map(({ longestMs }) => longestMs)), cell.cluster);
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
    leaderPausesOf(cell).some(
      ({ followsLeader, longestPauseMs }) => followsLeader && longestPauseMs < Infinity,
    );
  const linkDelayMs = cell.linkDelay === null ? 0 : medianDelayMs(cell.linkDelay);
  const hasFastLinks = hasPlainLinks(cell) && linkDelayMs <= caseDefaults.simulatedMs.linkDelay;
  return isOnLeaderOnly && hasFastLinks;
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
