import test from 'ava';
import { HeartbeatGaps } from '../../../../src/runtime/actor/stalls/heartbeat-gaps.js';
import { asNodeId, asTerm } from '../../../../src/raft/brands.js';
import type { RaftState } from '../../../../src/raft/state.js';

const leader = asNodeId('n2');

/** T = 100; the follower heard n2 in term 3 at `heardMs`, by either clock. */
function state(heardMs: number | null, changes: Partial<RaftState> = {}): RaftState {
  return {
    role: 'follower',
    leaderId: leader,
    currentTerm: asTerm(3),
    contact: heardMs === null ? null : { nowMs: heardMs + 1000, runningMs: heardMs },
    timeoutMs: 100,
    options: { heartbeatMs: 20 },
    ...changes,
  } as RaftState;
}

function gapsOf(states: readonly RaftState[]): readonly number[] {
  const gaps = new HeartbeatGaps();
  for (const each of states) gaps.observe(each);
  return gaps.take().heartbeatGaps;
}

test('gaps are measured between two leader contacts on the running clock, as fractions of T', (t) => {
  t.deepEqual(gapsOf([state(10), state(40), state(40), state(120)]), [0.3, 0.8]);
});

test('no gap spans a change of leader or term, or a period without a leader', (t) => {
  t.deepEqual(gapsOf([state(10), state(50, { leaderId: asNodeId('n3') })]), []);
  t.deepEqual(gapsOf([state(10), state(50, { currentTerm: asTerm(4) })]), []);
  t.deepEqual(gapsOf([state(10), state(10, { leaderId: null }), state(50)]), []);
  t.deepEqual(gapsOf([state(10), state(20, { role: 'leader' }), state(50)]), []);
  t.deepEqual(gapsOf([state(null), state(50)]), []);
});

test('gaps are reported only once, and unread gaps do not accumulate without limit', (t) => {
  const gaps = new HeartbeatGaps();
  for (let at = 0; at < 10_000; at += 1) gaps.observe(state(at));
  t.is(gaps.take().heartbeatGaps.length, 4096);
  t.deepEqual(gaps.take(), { heartbeatGaps: [], heartbeats: { onTimeMs: 0, late: [] } });
});

test('the punctuality of heartbeats does not depend on how many writes arrive between them', (t) => {
  for (const everyMs of [1, 5, 20]) {
    const gaps = new HeartbeatGaps();
    for (let atMs = 0; atMs <= 100; atMs += everyMs) gaps.observe(state(atMs));
    gaps.observe(state(170));
    t.deepEqual(gaps.take().heartbeats, {
      onTimeMs: 100,
      late: [{ atMs: 1170, term: 3, gapMs: 70, sharedGapMs: 70, timeoutMs: 100 }],
    });
  }
});

test('a gap that the running clock hides, because the follower stalled, is a late heartbeat', (t) => {
  const gaps = new HeartbeatGaps();
  gaps.observe(state(0));
  gaps.observe(state(5, { contact: { nowMs: 1400, runningMs: 5 } }));
  t.like(gaps.take().heartbeats?.late[0], { gapMs: 5, sharedGapMs: 400 });
});

test('the longest late heartbeats survive a full buffer', (t) => {
  const gaps = new HeartbeatGaps();
  let atMs = 0;
  for (let at = 0; at < 10_000; at += 1) gaps.observe(state((atMs += at === 10 || at === 9000 ? 95 : 30)));
  const late = gaps.take().heartbeats?.late ?? [];
  t.true(late.length < 1024);
  t.is(late.filter(({ gapMs }) => gapMs === 95).length, 2);
});
