/** How the record of an unfit node fades, and what ends each of its longer waits. */
import test from 'ava';
import { heartbeatWhileWritingLimitMs, recordWriteLatency } from '../../../src/raft/extensions/disks.js';
import { forgetFailures, unfitnessOf } from '../../../src/raft/extensions/fitness.js';
import type { UnfitRecord } from '../../../src/raft/state.js';
import { followerOf, leader, type TestNode } from '../harness.js';
import { Outcome } from '../outcome.js';
import { commands, h, T, type Setup } from '../setup.js';
import { unfitRecord } from './unfit-record.js';

function unfitLeader(record: Partial<UnfitRecord> = {}, setup?: Setup): TestNode {
  const node = leader(setup);
  node.state.unfit = unfitRecord(record);
  answer(node, new Outcome(node.effects));
  return node;
}

function answer(node: TestNode, outcome: Outcome): void {
  for (const request of outcome.all('appendEntries'))
    if (request.entries.length === 0 || !node.state.leadership?.ready)
      node.receive({ ...node.peer(request.to).appendReply(request), delayMs: 0 });
}

/** Sends heartbeats, whose replies take `lateBeats` intervals. Later entries get no reply. */
function lead(node: TestNode, timeouts: number, lateBeats = 0): void {
  const sent = [];
  for (const endMs = node.nowMs + timeouts * T; node.nowMs < endMs;) {
    sent.push(node.fire('heartbeat'));
    if (sent.length > lateBeats) answer(node, sent.shift() ?? new Outcome([]));
  }
}

function unfitFollower(record: Partial<UnfitRecord>, commit = 1): TestNode {
  const node = followerOf('n2');
  node.peer('n2').appends({ entries: commands([1]), commit });
  node.state.unfit = unfitRecord({ healthySinceMs: node.nowMs, ...record });
  return node;
}

function follow(node: TestNode, timeouts: number): void {
  for (let ms = 0; ms < timeouts * T; ms += 0.9 * T) {
    node.advance(0.9 * T);
    node.peer('n2').appends();
  }
}

const over = { untilMs: 0 };
const almostLate = Math.floor(T / h) - 1;

test("a healthy follower's failures are forgotten after 50 T, but its period goes on", (t) => {
  const node = unfitFollower({ failures: 3 });
  follow(node, 48);
  t.like(node.state.unfit, { failures: 3 });
  follow(node, 4);
  t.like(node.state.unfit, { failures: 0, forMs: 100 * T, untilMs: Infinity });
});

test('after the period, each 50 T of health halve the record until it is gone', (t) => {
  const node = unfitFollower({ ...over, forMs: 8 * T });
  for (const forMs of [4 * T, 2 * T, undefined]) {
    follow(node, 52);
    t.is(node.state.unfit?.forMs, forMs);
  }
});

test('health within the period does not count towards a halving', (t) => {
  const node = unfitFollower({});
  node.state.unfit = unfitRecord({ untilMs: node.nowMs + 45 * T });
  follow(node, 60);
  t.is(node.state.unfit.forMs, 100 * T);
});

for (const [what, commit, disturb] of [
  ['whose leader commits nothing', 0, () => {}],
  ['with a slow disk', 1, (node: TestNode) => void (node.state.flushMs = T)],
  ['that misses heartbeats', 1, (node: TestNode) => node.advance(T)],
] as const)
  test(`the record of a follower ${what} does not fade`, (t) => {
    const node = unfitFollower(over, commit);
    follow(node, 30);
    disturb(node);
    follow(node, 30);
    t.like(node.state.unfit, { failures: 1, forMs: 100 * T });
  });

test('a record of slowness halves after 1,000 T as a follower, or 100 T as a fast leader', (t) => {
  const slow = { ...over, cause: 'slowLeader' } as const;
  const rules = { slowLeaderHandover: true };
  for (const [node, pass, timeouts] of [
    [unfitFollower(slow), follow, 1000],
    [unfitLeader(slow, { rules }), lead, 100],
  ] as const) {
    pass(node, timeouts - 2);
    t.is(node.state.unfit?.forMs, 100 * T);
    pass(node, 4);
    t.is(node.state.unfit?.forMs, 50 * T);
  }
});

test('an unfit leader is fit again after 50 T with a prompt quorum, whatever it did as a follower', (t) => {
  const node = unfitLeader();
  lead(node, 49);
  t.like(unfitnessOf(node.state, node.time), { cause: 'noCommit' });
  lead(node, 2);
  t.is(unfitnessOf(node.state, node.time), null);
  t.true(new Outcome(node.effects).has('becameFit'));

  const elected = unfitLeader(over);
  elected.state.unfit = unfitRecord({
    ...over,
    healthySinceMs: elected.nowMs - 49 * T,
    judgedMs: elected.nowMs - 1,
  });
  lead(elected, 2);
  t.is(elected.state.unfit.forMs, 100 * T);
});

for (const [what, lateBeats, disturb] of [
  ['whose quorum replies just in time', almostLate, () => {}],
  ['whose proposal does not commit', 0, (node: TestNode) => void node.propose(0)],
  ['that is slow', 0, (node: TestNode) => void (node.state.delay.workMs = 50)],
] as const)
  test(`the record of a leader ${what} does not fade`, (t) => {
    const node = unfitLeader({}, { rules: { slowLeaderHandover: true } });
    disturb(node);
    lead(node, 60, lateBeats);
    t.like(node.state.unfit, { failures: 1, forMs: 100 * T });
  });

test('a late reply of a minority does not end the stretch of health', (t) => {
  const node = unfitLeader({}, { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] });
  lead(node, 40);
  for (let ms = 0; ms < T - 2 * h; ms += h)
    node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
  const last = node.fire('heartbeat');
  for (const id of ['n2', 'n3']) node.peer(id).repliesToAppend(last.message('appendEntries', id));
  node.advance(0.9 * T);
  node.peer('n4').repliesToAppend(last.message('appendEntries', 'n4'));
  t.true(node.nowMs - Number(node.state.unfit?.healthySinceMs) > 40 * T);
});

test('three fast writes in a row end the longer wait for the disk of a leader that has committed', (t) => {
  const { state, time } = unfitLeader();
  const limits = [1, 1, 1, T / 2, 1, 1, 1].map((tookMs) => {
    recordWriteLatency(state, state.id, tookMs);
    return heartbeatWhileWritingLimitMs(state, time) / T;
  });
  t.deepEqual(limits, [10, 10, 1, 10, 10, 10, 1]);
  Object.assign(state.leadership ?? {}, { ready: false });
  t.is(heartbeatWhileWritingLimitMs(state, time), 10 * T);
});

test('an unfit leader reports how much longer it waited for its quorum', (t) => {
  const node = unfitLeader({ failures: 2 });
  t.false(node.fire('quorumCheck').has('steppedDown'));
  const { waitsFor, forMs } = node.fire('quorumCheck').event('unfitWait');
  t.deepEqual([waitsFor, Math.round(forMs)], ['quorum', 3 * T]);
});

test('a leader whose record is cleared steps down at the usual time', (t) => {
  const node = unfitLeader();
  lead(node, 0.5);
  const heardMs = node.nowMs;
  node.fire('quorumCheck');
  forgetFailures(node.state);
  t.true(node.fire('quorumCheck').has('steppedDown'));
  t.is(Math.round(node.nowMs - heardMs), T);
});
