/** The measure of the rule `slowLeaderHandover`. */
import assert from 'node:assert/strict';
import test from 'ava';
import { sampleDelay } from '../../../src/raft/extensions/delay.js';
import { isMuchFaster, timeFollower } from '../../../src/raft/extensions/slow-leader.js';
import type { RaftState } from '../../../src/raft/state.js';
import { leader } from '../harness.js';
import { stateOf, T } from '../setup.js';

/** Returns the rounded delay after many equal samples. */
function steadyMs(state: RaftState, stallMs: number, applyMs: number | null): number {
  let delayMs = 0;
  for (let beat = 1; beat <= 3000; beat += 1) {
    state.delay.applyMs = applyMs;
    delayMs = timeFollower(state, { nowMs: beat * stallMs, runningMs: 0 });
  }
  return Math.round(delayMs);
}

test("the delay is the sum of stalls, the state machine, and a follower's write or a leader's commit", (t) => {
  t.is(steadyMs({ ...stateOf(), flushMs: 40 }, 10, 20), 70);
  const { state } = leader();
  assert.ok(state.leadership !== null);
  state.leadership.commitMs = 80;
  t.is(steadyMs({ ...state, flushMs: 40 }, 10, 20), 110);
});

test('one slow call barely raises the delay, and counts once', (t) => {
  const state = stateOf();
  const time = { nowMs: 0, runningMs: 0 };
  state.delay.applyMs = 60_000;
  const delayMs = timeFollower(state, time);
  t.true(delayMs > 0 && delayMs < 1);
  t.is(timeFollower(state, time), delayMs);
});

/** Returns for how long one sample confirms a delay of 40 ms. */
function confirmedMs(applyMs: number, stallMs: number): number {
  const state = stateOf();
  Object.assign(state.delay, { at: { nowMs: 0, runningMs: 0 }, workMs: 40, workedMs: 0, applyMs });
  sampleDelay(state, { nowMs: stallMs, runningMs: 0 });
  return Math.max(0, state.delay.confirmedUntilMs - stallMs);
}

test('a slow call or a stall confirms a delay for T, and a fast call does not', (t) => {
  t.deepEqual([confirmedMs(40, 0), confirmedMs(1, 30), confirmedMs(1, 0)], [T, T, 0]);
});

test('regression: a running clock that starts ahead does not turn the delay into NaN', (t) => {
  const state = stateOf();
  timeFollower(state, { nowMs: 0, runningMs: 1000 });
  t.is(steadyMs(state, 10, null), 10);
});

for (const [ownMs, otherMs, linkMs, limitMs] of [
  [0, 0, 0, 5],
  [10, 0, 0, 25],
  [0, 10, 0, 25],
  [0, 0, 10, 25],
] as const) {
  test(`a peer with ${ownMs} ms, ${linkMs} ms from one with ${otherMs} ms, beats a leader above ${limitMs} ms`, (t) => {
    const { state } = leader();
    const [peer, other] = state.leadership?.peers ?? [];
    assert.ok(peer !== undefined && other !== undefined);
    peer.distance = other.distance = { leaderMs: linkMs, jitterMs: 0, quorumMs: linkMs };
    const beats = (workMs: number) => isMuchFaster({ ...state, delay: { ...state.delay, workMs } }, peer);
    t.false(beats(1e9), 'no delay has been reported');
    [peer.delayMs, other.delayMs] = [ownMs, otherMs];
    t.false(beats(limitMs));
    t.true(beats(limitMs + 1));
  });
}

/** Returns the delay after pauses that follow each other at these intervals, and then a time without a pause. */
function afterPausesMs(pauseMs: number, intervalsMs: readonly number[], calmMs = 0): number {
  const state = stateOf();
  let time = { nowMs: 0, runningMs: 0 };
  for (const ms of intervalsMs) {
    time = { nowMs: time.nowMs + ms, runningMs: time.runningMs + ms - pauseMs };
    timeFollower(state, time);
  }
  state.delay.stallMs = 0;
  return timeFollower(state, { nowMs: time.nowMs + calmMs, runningMs: time.runningMs + calmMs });
}

test('four long pauses within 100 T are a delay until the next one is overdue', (t) => {
  const regular = [500, 500, 500, 500];
  t.is(afterPausesMs(90, regular, 1000), 25);
  t.is(afterPausesMs(90, regular, 1001), 0);
  t.is(afterPausesMs(90, regular.slice(1)), 0);
  t.is(afterPausesMs(90, [...regular, 100 * T]), 0);
});

test('slow work is not reported after 20 idle T, and one fast write then replaces it', (t) => {
  const state = stateOf();
  steadyMs(state, 0, 50);
  const later = { nowMs: 20 * T, runningMs: 20 * T };
  t.is(timeFollower(state, later), 0);
  state.delay.applyMs = 1;
  t.is(Math.round(timeFollower(state, later)), 1);
});
