/**
 * The measure of the rule `slowLeaderHandover`: the delay that a node adds to a write. That is its stalls, the time of
 * its state machine, and its own write or, on the leader, the whole commit. Reads are not timed. Each node takes a
 * sample with each heartbeat, and `slow-leader.ts` compares the results.
 */
import type { Delay, RaftState } from '../state.js';
import type { Time } from '../time.js';

/** The averages span about this many samples, which are three election timeouts at the default heartbeat interval. */
const averagedSamples = 16;

/** A sample counts as at most this multiple of its average, so that one outlier cannot make a node look slow. */
const maxSampleFactor = 8;

/** A sample may exceed that limit by this much, or an average of 0 could never rise. */
const sampleAllowanceMs = 10;

/** A sample confirms the delay if it exceeds this share of it. */
const confirmingShare = 0.5;

/** Slow work says nothing about a node after this many election timeouts, because the fault may have ended. */
const staleWorkTimeouts = 20;

/** A stall is a long pause from this length on. Shorter ones are common, and within the error of their measurement. */
const longPauseMs = 40;

/** Long pauses are regular if this many of them fall within `pauseWindowTimeouts`. Fewer may be chance. */
const regularPauses = 4;

/** A node remembers its long pauses for this many election timeouts. */
const pauseWindowTimeouts = 100;

/** Regular pauses have ended if the next one takes this many times their usual interval. */
const overduePauseFactor = 2;

/** One of the regular pauses confirms the delay for this many election timeouts, so a transfer needs several more. */
const pauseConfirmsTimeouts = 3;

/** Updates this node's delay at a heartbeat. */
export function sampleDelay(state: RaftState, time: Time): void {
  const { delay, timeoutMs } = state;
  const stallMs = time.nowMs - delay.at.nowMs - (time.runningMs - delay.at.runningMs);
  delay.at = time;
  delay.stallMs = smooth(delay.stallMs, stallMs, 1 / averagedSamples);
  samplePauses(state, stallMs, time);
  const workMs = sampleWork(state, time);
  if (stallMs + workMs > confirmingShare * delayMsOf(delay)) confirmUntil(delay, time.nowMs + timeoutMs);
}

/** Returns a node's delay as of its last samples, however old they are. */
export function delayMsOf({ pauseMs, stallMs, workMs }: Delay): number {
  return Math.max(stallMs, pauseMs) + workMs;
}

/** Returns the delay that a follower reports. It omits stale work, or a healed node of an idle cluster would stay slow. */
export function presentDelayMs({ delay, timeoutMs }: RaftState, time: Time): number {
  const isStale = time.nowMs - delay.workedMs >= staleWorkTimeouts * timeoutMs;
  return delayMsOf(isStale ? { ...delay, workMs: 0 } : delay);
}

/** The average of the stalls takes long pauses for outliers, as those of garbage collection, so they count separately. */
function samplePauses({ delay, timeoutMs }: RaftState, stallMs: number, time: Time): void {
  const isPause = stallMs > longPauseMs;
  if (isPause) delay.pauses = [...delay.pauses, { atMs: time.nowMs, forMs: stallMs }].slice(-regularPauses);
  delay.pauseMs = regularPauseDelayMs(delay, timeoutMs, time);
  if (isPause && delay.pauseMs > 0) confirmUntil(delay, time.nowMs + pauseConfirmsTimeouts * timeoutMs);
}

function regularPauseDelayMs({ pauses }: Delay, timeoutMs: number, time: Time): number {
  const first = pauses[0];
  const last = pauses[regularPauses - 1];
  if (first === undefined || last === undefined) return 0;
  if (last.atMs - first.atMs > pauseWindowTimeouts * timeoutMs) return 0;
  const intervalMs = (last.atMs - first.atMs) / (regularPauses - 1);
  if (time.nowMs - last.atMs > overduePauseFactor * intervalMs) return 0;
  const excessMs = Math.min(...pauses.map(({ forMs }) => forMs)) - longPauseMs;
  // On average, a write that meets a pause waits for half of it.
  return excessMs / 2;
}

/** Only finished work is a sample, so one slow call counts once, however long it takes. */
function sampleWork({ delay, flushMs, leadership, timeoutMs }: RaftState, time: Time): number {
  if (delay.applyMs === null) return 0;
  const workMs = delay.applyMs + (leadership?.commitMs ?? flushMs);
  // The average must fall in time even if writes are rare, so a much faster sample weighs more after an idle period.
  const hasRecovered = workMs < confirmingShare * delay.workMs;
  const staleShare = Math.min(1, (time.nowMs - delay.workedMs) / (staleWorkTimeouts * timeoutMs));
  const weight = Math.max(1 / averagedSamples, hasRecovered ? staleShare : 0);
  delay.workMs = smooth(delay.workMs, workMs, weight);
  delay.workedMs = time.nowMs;
  delay.applyMs = null;
  return workMs;
}

function smooth(meanMs: number, sampleMs: number, weight: number): number {
  const limitedMs = Math.min(sampleMs, maxSampleFactor * meanMs + sampleAllowanceMs);
  // Below 0, the limit on samples would make the average diverge.
  return Math.max(0, meanMs + weight * (limitedMs - meanMs));
}

function confirmUntil(delay: Delay, untilMs: number): void {
  delay.confirmedUntilMs = Math.max(delay.confirmedUntilMs, untilMs);
}
