/**
 * Lets the record of an unfit node (`fitness.ts`) fade, so that a healed cluster behaves like a new one. Time alone is
 * not enough, because a fault may last. The record fades by one step after each unbroken stretch of health:
 *
 * - The failures in a row are forgotten, which ends all longer waits.
 * - A leader's unfit period ends. A follower's goes on, because its fault may show only while it leads.
 * - Once the period is over, its remembered length halves, which undoes one doubling.
 */
import { termAt } from '../log.js';
import type { RaftState, UnfitRecord } from '../state.js';
import type { Time } from '../time.js';
import type { Turn } from '../turn.js';
import { healthyTimeouts, isUnfit } from './fitness.js';
import { fastLeaderTimeouts } from './slow-leader.js';
import { reportFitness } from './unfit-events.js';

/**
 * A node that was slow needs this much longer a stretch as a follower than as leader. It cannot see whether the load has
 * ended or has followed the leader, so the stretch must outlast the turns of all other nodes.
 */
const slowFollowerFactor = 10;

/** A healthy commit takes less than this many election timeouts: a round trip, a stall and two writes. */
const maxCommitTimeouts = 4;

/** A reply is prompt if it takes at most this share of the time that the election timeout leaves after a heartbeat. */
const promptShare = 0.75;

/** Judges this node's health at a heartbeat that it sends or receives, and fades its record after a whole stretch. */
export function fadeRecord(turn: Turn, record: UnfitRecord): void {
  const { state, time } = turn;
  const healthySinceMs = continuesStretch(state, record, time) ? record.healthySinceMs : time.nowMs;
  const isComplete = time.nowMs - healthySinceMs >= stretchTimeouts(state, record) * state.timeoutMs;
  const judged = {
    ...record,
    healthySinceMs: isComplete ? time.nowMs : healthySinceMs,
    judgedMs: time.nowMs,
  };
  state.unfit = isComplete ? fadeOneStep(state, judged, time) : judged;
  reportFitness(turn, record);
}

/** Judges the reply that has moved the quorum contact from `beforeMs` to `afterMs`, on the running clock. */
export function judgeQuorumReply(
  state: RaftState,
  record: UnfitRecord,
  beforeMs: number,
  afterMs: number,
  time: Time,
): void {
  // The replies of a minority say nothing about the quorum.
  if (afterMs <= beforeMs) return;
  const { heartbeatMs } = state.options;
  const tookMs = time.runningMs - beforeMs - heartbeatMs;
  // A late reply ends the stretch of health. The leader may owe its lead to its longer wait, and would fail without it.
  if (tookMs > promptShare * (state.timeoutMs - heartbeatMs) && isUnfit(state, time))
    state.unfit = { ...record, healthySinceMs: time.nowMs };
}

function continuesStretch(state: RaftState, record: UnfitRecord, time: Time): boolean {
  // The node had no leader since the last heartbeat, or was stalled.
  if (time.nowMs - record.judgedMs >= state.timeoutMs) return false;
  // Health within the period must not count towards a halving, or a lasting fault would never double the period.
  if (record.judgedMs < record.untilMs && !isUnfit(state, time)) return false;
  // Health as a follower is no evidence that the node can lead.
  if (state.leadership !== null && record.judgedMs < state.leadership.since.nowMs) return false;
  return isHealthy(state, time);
}

function isHealthy(state: RaftState, time: Time): boolean {
  const { commitIndex, currentTerm, delay, flushMs, leadership, log, options, timeoutMs } = state;
  if (termAt(log, commitIndex) !== currentTerm) return false;
  if (flushMs >= timeoutMs) return false;
  if (leadership === null) return true;
  if (time.nowMs - (leadership.pending[0]?.atMs ?? time.nowMs) >= maxCommitTimeouts * timeoutMs) return false;
  return !options.rules.slowLeaderHandover || delay.fastMs > 0;
}

function stretchTimeouts(state: RaftState, { cause }: UnfitRecord): number {
  if (cause !== 'slowLeader') return healthyTimeouts;
  if (state.role === 'leader') return fastLeaderTimeouts(state);
  return slowFollowerFactor * fastLeaderTimeouts(state);
}

function fadeOneStep(state: RaftState, record: UnfitRecord, time: Time): UnfitRecord | null {
  if (state.role !== 'leader' && isUnfit(state, time)) return { ...record, failures: 0 };
  const forMs = record.forMs / 2;
  // Even doubled, such a period is shorter than any first one.
  if (forMs <= state.timeoutMs) return null;
  return { ...record, failures: 0, forMs, untilMs: Math.min(record.untilMs, time.nowMs) };
}
