/** Words the leaders and members that a case lost although no fault had hit them. No side effects. */
import { isDeepStrictEqual } from 'node:util';
import { counted, inMs } from '../../base/text/format.js';
import { isTimeoutTooShort, whyNoLeader } from '../analysis/no-leader.js';
import { caseDefaults } from '../model/case-defaults.js';
import { isLoadedBench, isStressCase } from '../model/cell.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import { doesEveryPauseTimeOut, longestLeaderPauseMs, worstGapShare } from '../result/figures/margin.js';
import type { CellResult } from '../result/format/result.js';
import { countLeaderless } from '../result/figures/kept-leader.js';

/** Counts the members of a system that exited without an injected fault, and says how the last one did. */
export function describeMemberExits({ exits, elections }: CellResult): string | null {
  const unforced = exits?.last.filter(({ afterFault }) => !afterFault) ?? [];
  const count = Math.max(
    unforced.length,
    elections.reduce((sum, each) => sum + (each.exits ?? 0), 0),
  );
  if (count === 0) return null;
  const last = unforced.at(-1);
  const how =
    last === undefined ? '' : `, most recently ${last.member} with ${last.signal ?? `code ${last.code}`}`;
  return `a member exited at least ${counted(count, 'time')} without an injected fault${how}`;
}

/** Counts the interruptions of a system's benchmark from a release that did not record `lostLeaders`. */
export function describeOlderInterruptions({ cell, runs, lostLeaders }: CellResult): string | null {
  const count = runs.reduce((sum, { system }) => sum + (system?.interruptions?.count ?? 0), 0);
  if (!isLoadedBench(cell) || lostLeaders !== undefined || count === 0) return null;
  return `a leader was lost or a member exited at least ${counted(count, 'time')}. \`stress\` counts such interruptions`;
}

/** Says why the options of a case explain its missing or lost leaders, or returns null. */
export function describeUnworkableTiming(measured: CellResult): string | null {
  const { cell, summary, failure } = measured;
  const hasLostLeaders =
    cell.contention === null &&
    cell.writes === null &&
    falseElectionsOf(measured).count + (summary.marks.leaderLost ?? 0) > 0;
  // The message of a failure has the reason already.
  return (countLeaderless(measured) > 0 || hasLostLeaders) && failure === undefined
    ? whyNoLeader(cell)
    : null;
}

/**
 * Says why the default clients, whose writes act as heartbeats, may hide false elections. If every pause exceeds the
 * timeout by itself, they can hide none, so a count above 0 then needs no such finding.
 */
export function whyIdleClusterFails(measured: CellResult): string | null {
  const { cell } = measured;
  // An older result does not say whether its clients were asked for.
  const hasDefaultClients =
    cell.hasDefaultClients ??
    (isStressCase(cell) && isDeepStrictEqual(cell.clients, caseDefaults.stressClients));
  if (!hasDefaultClients || cell.fault !== null || worstGapShare(measured) <= 1) return null;
  const { count } = falseElectionsOf(measured);
  if (doesEveryPauseTimeOut(measured) && count > 0) return null;
  const pauseMs = longestLeaderPauseMs(measured);
  return `their writes act as heartbeats, and a pause of ${inMs(pauseMs)} plus a heartbeat interval exceeds the timeout${count > 0 ? `, so the count of ${count} may be too low` : ''}`;
}

/** Detects a case of a stress test that could not begin, because its links or disks are too slow for its timeout. */
export function whyNeverElected({ cell, failure, runs }: CellResult): string | null {
  const hasTimedOut = failure?.code === 'trialTimedOut' && runs.length === 0;
  return hasTimedOut && isStressCase(cell) && isTimeoutTooShort(cell) ? failure.message : null;
}
