/** The margin of an election timeout, and the shortest timeout that keeps it. No side effects. */
import { maxDurationMs } from '../../../base/limits.js';
import type { ResolvedClusterOptions } from '../../../base/options/cluster-options.js';
import { withTimeout } from './case-design.js';
import { coveredWriteMs, toleratedShare, type Timing } from './tolerance.js';

/** What can delay a leader's heartbeats and their replies, each at its worst. */
interface Disturbance {
  readonly pauseMs?: number;
  readonly writeMs?: number;
  readonly roundTripMs?: number;
  /** The number of heartbeats that are lost in a row. */
  readonly lostHeartbeats?: number;
}

/** The share of the tolerated silence from which a heartbeat gap is a near miss, and the timeout has no margin. */
const nearMissShare = 0.8;
/** Round times often lie exactly on that border. */
const roundingError = 1e-9;

/** On a busy machine, a paused leader resumes late by up to about this long. */
const busyMachineMs = 50;
/** A busy machine alone causes false elections at shorter timeouts. */
const minTimeoutMs = 150;

/** Returns the shortest timeout of two significant digits at which a gap keeps its margin, or null if none does. */
export function timeoutForGap(gapMs: number, cluster: ResolvedClusterOptions): number | null {
  return shortestTimeout(10, (timeoutMs) => !isNearMiss(gapMs / timeoutMs, withTimeout(cluster, timeoutMs)));
}

/**
 * Returns the shortest timeout of two significant digits that keeps its margin through a disturbance on a busy machine,
 * or null if none does. `stress` and `advise` both name this timeout.
 * @param timingAt Returns the options that go with a timeout.
 */
export function timeoutFor(disturbance: Disturbance, timingAt: (timeoutMs: number) => Timing): number | null {
  const { pauseMs = 0, writeMs = 0, roundTripMs = 0, lostHeartbeats = 0 } = disturbance;
  return shortestTimeout(minTimeoutMs, (timeoutMs) => {
    const timing = timingAt(timeoutMs);
    const silentMs = pauseMs + Math.max(0, writeMs - coveredWriteMs(timing)) + busyMachineMs;
    // At worst, the silence begins just before a heartbeat is due. The leader's quorum check and its lease also wait
    // for the reply to the next one.
    const gapMs = timing.heartbeatMs + silentMs + roundTripMs;
    if (gapMs / timeoutMs > marginOf(timing) + roundingError) return false;
    // Lost heartbeats seldom meet the longest gap, so they may use up the margin.
    return (
      (gapMs + lostHeartbeats * timing.heartbeatMs) / timeoutMs <= toleratedShare(timing) + roundingError
    );
  });
}

/** Whether a gap of this share of the timeout leaves no margin. */
export function isNearMiss(gapShare: number, cluster: ResolvedClusterOptions): boolean {
  return gapShare >= marginOf(cluster) - roundingError;
}

/** Returns the share of the timeout that every heartbeat gap must stay below. */
function marginOf(timing: Timing): number {
  return nearMissShare * toleratedShare(timing);
}

function shortestTimeout(minMs: number, suffices: (timeoutMs: number) => boolean): number | null {
  for (let timeoutMs = minMs; timeoutMs <= maxDurationMs; timeoutMs += secondDigitOf(timeoutMs)) {
    if (suffices(timeoutMs)) return timeoutMs;
  }
  return null;
}

/** Returns the value of a whole number's second digit, such as 100 for 1,500. */
function secondDigitOf(whole: number): number {
  return 10 ** (String(whole).length - 2);
}
