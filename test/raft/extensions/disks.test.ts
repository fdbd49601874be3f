/** The waits that follow slow disks. */
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import {
  heartbeatWhileWritingLimitMs,
  quorumWriteTimeoutMs,
  recordWriteLatency,
} from '../../../src/raft/extensions/disks.js';
import { drawElectionTimeout } from '../../../src/raft/turn.js';
import { candidate, follower, followerOf, leader, type TestNode } from '../harness.js';
import { T } from '../setup.js';
import { unfitRecord } from './unfit-record.js';

/** Records the write times of n1, n2 and so on. These helpers count in election timeouts. */
function withDisks(node: TestNode, disks: readonly number[]): TestNode {
  for (const [at, took] of disks.entries()) recordWriteLatency(node.state, asNodeId(`n${at + 1}`), took * T);
  return node;
}

const waitOf = (node: TestNode, ...disks: number[]): number =>
  quorumWriteTimeoutMs(withDisks(node, disks).state) / T;
const limitOf = (node: TestNode, ...disks: number[]): number =>
  heartbeatWhileWritingLimitMs(withDisks(node, disks).state, node.time) / T;

test('a leader waits for twice the write time of a quorum, up to 100 T', (t) => {
  t.deepEqual([waitOf(leader(), 0, 3), waitOf(leader(), 0, 3, 5), waitOf(leader(), 80, 80)], [0, 6, 100]);
});

test('a leader counts a silent voter like the slowest disk, but only with pre-vote', (t) => {
  for (const preVote of [true, false]) {
    const node = leader({ rules: { preVote } });
    node.advance(2 * T);
    node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
    t.is(waitOf(node, 0, 3), preVote ? 6 : 0);
  }
});

test('regression: the slow disk of a node that is no voter lengthens no wait', (t) => {
  const node = leader();
  node.advance(2 * T);
  node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
  t.deepEqual([waitOf(node, 0, 3, 0, 50), waitOf(candidate(), 0, 0, 0, 50)], [6, 0]);
  const last = follower();
  Object.assign(last.state, { currentTerm: 9 });
  t.is(waitOf(last, 0, 0, 0, 50), 0);
});

test('a candidate waits for the disks that replied to its pre-vote', (t) => {
  t.deepEqual([waitOf(candidate(), 0, 3, 0), waitOf(candidate(), 0, 0, 3)], [6, 0]);
});

test("a follower's wait grows towards the slowest disk with each term without an entry", (t) => {
  t.deepEqual(
    [1, 2, 3, 4, 5, 5000].map((term) => waitOf(follower({ term, log: [1] }), 0, 9)),
    [0, 0, 4, 16, 18, 18],
  );
});

test('a writing leader goes silent after T, unless its quorum is slow or it is unfit', (t) => {
  const unfit = leader();
  unfit.state.unfit = unfitRecord();
  t.deepEqual([limitOf(leader(), 3), limitOf(leader(), 3, 3), limitOf(unfit, 3)], [1, 9, 10]);
});

test("a writing follower replies for 10 T, or twice its own or its leader's last write, up to 100 T", (t) => {
  t.deepEqual(
    [[0], [8], [0, 9], [0, 0, 9], [80]].map((disks) => limitOf(followerOf('n2'), ...disks)),
    [10, 16, 18, 10, 100],
  );
});

test('a pending write is reported, but does not extend its own limit', (t) => {
  const node = followerOf('n2');
  recordWriteLatency(node.state, node.state.id, 9 * T, true);
  t.is(limitOf(node), 10);
  t.is(node.peer('n2').appends().message('appendEntriesReply').writeMs, 9 * T);
});

test('an election timeout allows for two writes of a slow quorum', (t) => {
  t.true(drawElectionTimeout(withDisks(follower(), [3, 3, 3]).state) >= 6 * T);
});
