/**
 * Bugs of other Raft implementations, replayed against this one. others-bugs.md gives the source and the
 * mutant for each.
 */
import assert from 'node:assert/strict';
import test from 'ava';
import { configurationInForce, lastPositionOf, type Snapshot } from '../../src/raft/log.js';
import type { Message } from '../../src/raft/messages.js';
import {
  candidate,
  exchange,
  follower,
  followerOf,
  leader,
  quietFollower,
  type TestNode,
} from './harness.js';
import { Outcome } from './outcome.js';
import { at, command, commands, configurationEntry, h, members, slot, T, type Setup } from './setup.js';

const two = ['n1', 'n2'];
const three = [...two, 'n3'];
const five = [...three, 'n4', 'n5'];

/** Three nodes, led by n1, that all hold its first entry. */
function group(setup: Setup = {}): [TestNode, TestNode, TestNode] {
  const start = (id: string): TestNode => follower({ ...setup, id });
  const n1 = start('n1');
  const n2 = start('n2');
  const n3 = start('n3');
  elect(n1, [n2, n3]);
  assert.equal(n1.state.role, 'leader');
  return [n1, n2, n3];
}

/** Fires the node's election timer after the leases of the nodes that it can reach have expired. */
function elect(node: TestNode, reached: readonly TestNode[]): void {
  for (const other of reached) other.advance(T);
  exchange([node, ...reached], node.fire('election').sent);
}

function soFar(node: TestNode): Outcome {
  return new Outcome(node.effects);
}

/** Delivers the single AppendEntries sent to a node, and returns the reply without delivering it. */
function replyOf(node: TestNode, sent: Outcome): Message {
  return node.receive(sent.message('appendEntries', node.state.id)).message('appendEntriesReply');
}

function snapshotAt(term: number, index: number, configuration = members(three)): Snapshot {
  return { position: at(term, index), inForce: { position: at(1, 1), configuration }, bytes: 100 };
}

function partsIn({ effects }: Outcome): { readonly offset: number }[] {
  return effects.flatMap((effect) => (effect.type === 'sendPart' ? [effect.message] : []));
}

// Elections

test('etcd: a second vote after stepping down', (t) => {
  const n1 = candidate();
  n1.fire('vote');
  t.like(n1.state, { role: 'follower', currentTerm: 1 });
  t.like(n1.peer('n2').asksVote({ term: 1 }).sent, [{ reason: 'votedForAnother' }]);
});

test('hashicorp/raft: the last leader gets no pre-vote', (t) => {
  const [n1, n2] = group();
  // n3 is down, and n1 steps down while n2 still follows it.
  n1.fire('quorumCheck');
  t.is(n1.state.role, 'follower');
  exchange([n1, n2], n1.fire('election').sent);
  t.like(n1.state, { role: 'leader', currentTerm: 2 });
});

test('hashicorp/raft: pre-votes keep a follower quiet', (t) => {
  const n1 = followerOf('n2');
  const { deadlineMs } = n1.timer('election');
  for (let ms = 0; ms < T; ms += h) {
    t.like(n1.peer('n2').asksPreVote().sent, [{ granted: true }]);
    n1.advance(h);
  }
  t.is(n1.timer('election').deadlineMs, deadlineMs + slot, 'only the first request postpones it');
});

test('braft: a leader helps a restarted node to depose it', (t) => {
  const [n1, n2, n3] = group();
  const restarted = follower({ id: 'n2', incarnation: 2, term: 1, entries: [...n2.state.log.entries] });
  exchange([n1, restarted, n3], restarted.fire('election').sent);
  t.like(n1.state, { role: 'leader', currentTerm: 1 });
  t.like(restarted.state, { leaderId: 'n1', currentTerm: 1 });
});

test('SOFAJRaft: one broken link deposes an idle leader', (t) => {
  const [n1, n2, n3] = group();
  exchange([n2, n3], n3.fire('election').sent);
  exchange([n1, n2, n3], n1.fire('heartbeat').sent);
  t.like(n1.state, { role: 'leader', currentTerm: 1 });
});

test('openraft: a short log of a later term wins no vote', (t) => {
  const n1 = follower({ term: 2, log: [2] });
  elect(n1, [follower({ id: 'n2', term: 2, log: [1, 1] })]);
  t.is(n1.state.role, 'leader');
});

// Leadership transfer

test('braft: leases stop a transfer among five', (t) => {
  const [n1, n2, n3] = group({ voters: five });
  const all = [n1, n2, n3, ...['n4', 'n5'].map((id) => followerOf('n1', { id, voters: five }))];
  exchange(all, n1.transfer('n2').sent);
  t.is(n2.state.role, 'leader');
});

test('dragonboat: a pre-vote stops a transfer', (t) => {
  const [n1, n2, n3] = group();
  const heartbeats = n1.fire('heartbeat');
  // The transfer request overtakes a heartbeat, which would end a pre-vote.
  exchange([n1, n2, n3], [...n1.transfer('n2').sent, ...heartbeats.sent]);
  t.is(n2.state.role, 'leader');
});

test('redpanda: a transfer to a node that lacks the last write', (t) => {
  const [n1, n2, n3] = group();
  const write = n1.propose('x');
  n1.receive(replyOf(n3, write));
  exchange([n1, n2, n3], n1.transfer('n2', 2).sent);
  exchange([n1, n2, n3], [replyOf(n2, write)]);
  t.is(n2.state.role, 'leader');
});

test('hashicorp/raft: writes outrun a transfer', (t) => {
  const [n1, n2, n3] = group();
  const before = n1.propose('before');
  n1.transfer('n2', 2);
  exchange([n1, n3], [...before.sent, ...n1.propose('meanwhile', 3).sent]);
  exchange([n1, n2, n3], [replyOf(n2, before)]);
  t.is(n2.state.role, 'leader');
});

// Replication

test('etcd: a sole voter answers before it has written', (t) => {
  const { effects } = leader({ voters: ['n1'] }).propose('x');
  t.deepEqual(
    effects.map(({ type }) => type).filter((type) => type !== 'observe'),
    ['persist', 'reply'],
  );
});

test('redpanda: success for a write that the next leader removes', (t) => {
  const [n1, n2, n3] = group();
  n1.propose('x');
  elect(n2, [n3]);
  replyOf(n1, soFar(n2));
  t.deepEqual(lastPositionOf(n1.state.log), at(2, 2));
  t.deepEqual(soFar(n1).replies, [{ type: 'outcomeUnknown' }]);
});

test('redpanda: the first entries of a log come again', (t) => {
  const n1 = followerOf('n2', { term: 1, log: [1, 1, 1] });
  t.like(n1.peer('n2').appends({ entries: commands([1, 1]) }).sent, [{ success: true }]);
  t.deepEqual(n1.state.log.entries, commands([1, 1, 1]));
});

test('Ratis: a reply to a heartbeat vouches for a diverged log', (t) => {
  const n1 = leader({ term: 2, log: [1, 2] });
  const n2 = follower({ id: 'n2', term: 1, log: [1, 1, 1] });
  const replied = n1.receive(replyOf(n2, n1.fire('heartbeat')));
  t.like(n1.state, { commitIndex: 0 });
  exchange([n1, n2], replied.sent);
  t.deepEqual(n2.state.log.entries, n1.state.log.entries);
});

test('MongoDB: progress that was rolled back still counts', (t) => {
  const [n1, n2, n3] = group({ voters: five });
  const n4 = follower({ id: 'n4', voters: five });
  const n5 = follower({ id: 'n5', voters: five });
  const late = replyOf(n2, n1.proposeAll(['a', 'b', 'c']));
  elect(n3, [n4, n5]);
  exchange([n1, n2, n3], n3.fire('heartbeat').sent);
  t.deepEqual(lastPositionOf(n2.state.log), at(2, 2));
  elect(n1, [n4, n5]);
  // Two of five hold the new entry 4. n2 has acknowledged the old one.
  n1.receive(replyOf(n4, n1.propose('x')));
  t.deepEqual(n1.receive(late).replies, []);
  t.like(n1.state, { role: 'leader', commitIndex: 3 });
});

// Reads

test('etcd: a new leader reads at its old commit', (t) => {
  const [n1, n2, n3] = group();
  t.like(n1.receive(replyOf(n2, n1.propose('x'))).replies, [{ type: 'committed', index: 2 }]);
  n2.stand();
  const elected = n2.peer('n3').repliesToVote();
  t.like(n2.state, { role: 'leader', commitIndex: 1 });
  exchange([n2, n3], [...n2.asksToRead(1).sent, ...elected.sent]);
  t.like(soFar(n2).replies, [{ type: 'readable', index: 3 }]);
});

test('etcd: a late reply proves a repeated read', (t) => {
  const [n1, n2, n3] = group();
  n1.advance(1);
  const first = n1.asksToRead(1);
  const late = replyOf(n3, first);
  t.like(n1.receive(replyOf(n2, first)).replies, [{ type: 'readable' }]);
  n1.advance(2 * T, 0);
  elect(n2, [n3]);
  t.like(n2.receive(replyOf(n3, n2.propose('x'))).replies, [{ type: 'committed' }]);
  t.deepEqual([...n1.asksToRead(1).replies, ...n1.receive(late).replies], []);
});

test('openraft: a read with one answer too few', (t) => {
  const [n1, n2, n3] = group({ voters: five });
  n1.advance(1);
  const asked = n1.asksToRead(1);
  t.deepEqual([...asked.replies, ...n1.receive(replyOf(n2, asked)).replies], []);
  t.like(n1.receive(replyOf(n3, asked)).replies, [{ type: 'readable' }]);
});

// Snapshots and restarts

test('etcd: a snapshot removes the entries behind it', (t) => {
  const n1 = followerOf('n2');
  n1.peer('n2').sendsPart(snapshotAt(1, 2), 0, 100);
  t.like(n1.peer('n2').appends({ entries: commands([1, 1, 1]) }).sent, [{ success: true }]);
  n1.installs(snapshotAt(1, 2));
  t.deepEqual(n1.state.log.entries, [command(1, 3)]);
});

test('etcd: an empty message builds on a forgotten entry', (t) => {
  const [n1, n2, n3] = group();
  exchange([n1, n2], n1.proposeAll(['a', 'b', 'c']).sent);
  n1.takesSnapshot(4);
  const reply = replyOf(n3, n1.fire('heartbeat'));
  t.like(reply, { success: true });
  t.like(partsIn(n1.receive(reply)), [{ to: 'n3', offset: 0 }]);
});

test('Ratis: a snapshot that is older than the follower', (t) => {
  const n1 = followerOf('n2');
  n1.peer('n2').appends({ entries: commands([1, 1, 1]), commit: 3 });
  const { effects, sent } = n1.peer('n2').sendsPart(snapshotAt(1, 2), 0, 100);
  t.false(effects.some(({ type }) => type === 'keepPart'));
  t.like(sent, [{ installed: true }]);
});

test('openraft: a snapshot is not begun again', (t) => {
  const [n1, n2, n3] = group();
  exchange([n1, n2], n1.propose('x').sent);
  n1.takesSnapshot(2);
  exchange([n1, n3], n1.fire('heartbeat').sent);
  const deliver = (node: TestNode, offset: number): Outcome =>
    n1.receive(node.peer('n1').sendsPart(snapshotAt(1, 2), offset, 40).message('snapshotPartReply'));
  t.like(partsIn(deliver(n3, 0)), [{ offset: 40 }]);
  const restarted = followerOf('n1', { id: 'n3', incarnation: 2, term: 1, log: [1] });
  t.like(partsIn(deliver(restarted, 40)), [{ offset: 0 }]);
});

test('openraft: a crash leaves a diverged log beside a snapshot', (t) => {
  const n1 = quietFollower({ term: 2, log: [1, 1, 1, 1], snapshot: snapshotAt(2, 3) });
  t.deepEqual(n1.state.log.entries, []);
  t.like(n1.peer('n2').asksVote({ lastLog: at(1, 4) }).sent, [{ reason: 'staleLog' }]);
});

test('SOFAJRaft: a commit below the snapshot after a restart', (t) => {
  const n1 = follower({ term: 1, log: [1, 1, 1, 1], snapshot: snapshotAt(1, 3) });
  n1.peer('n2').appends({ term: 2, prev: at(1, 4), entries: [command(2, 5)], commit: 1 });
  t.like(n1.state, { commitIndex: 3 });
});

// Members and learners

test('etcd: a promoted learner does not vote', (t) => {
  const before = { voters: two, learners: ['n3'], term: 1 };
  const promotion = [configurationEntry(1, 1, members(three, two)), configurationEntry(1, 2, members(three))];
  const n2 = follower({ ...before, id: 'n2', entries: promotion });
  elect(n2, [follower({ ...before, id: 'n3' })]);
  t.is(n2.state.role, 'leader');
});

test('dragonboat: a learner takes the promotion of another for its own', (t) => {
  const n4 = followerOf('n1', { id: 'n4', voters: two, learners: ['n3', 'n4'] });
  n4.installs(snapshotAt(1, 9, members(three, null, ['n4'])));
  t.deepEqual(n4.armed(), []);
});

test('openraft: a configuration outlives the snapshot that replaces it', (t) => {
  const entries = [command(1, 1), configurationEntry(1, 2, members(five, three))];
  const n1 = followerOf('n2', { term: 2, entries });
  n1.installs(snapshotAt(2, 3));
  t.deepEqual(configurationInForce(n1.state.log).configuration, members(three));
});

test('openraft: half of a joint configuration commits alone', (t) => {
  const n1 = leader({ voters: ['n1'], oldVoters: three });
  t.deepEqual(n1.propose('x').replies, []);
  t.like(n1.state, { commitIndex: 0 });
});

/**
 * The leader removes n3 and adds it again as a learner. Returns the new n3, which has an empty store and has
 * received nothing yet.
 */
function replaceDisk(n1: TestNode, n2: TestNode): TestNode {
  for (const target of [members(two), members(two, null, ['n3'])]) {
    n1.advance(1);
    exchange([n1, n2], n1.changeMembers(target, configurationInForce(n1.state.log).configuration).sent);
    exchange([n1, n2], n1.fire('heartbeat').sent);
    assert.deepEqual(configurationInForce(n1.state.log).configuration, target);
  }
  return follower({ id: 'n3', voters: null });
}

test('openraft: a late reply counts for a node that was added again', (t) => {
  const [n1, n2, n3] = group();
  const write = n1.propose('x');
  n1.receive(replyOf(n2, write));
  const late = replyOf(n3, write);
  const emptied = replaceDisk(n1, n2);
  n1.receive(late);
  exchange([n1, n2, emptied], n1.fire('heartbeat').sent);
  t.true(emptied.state.participating);
  t.deepEqual(emptied.state.log.entries, n1.state.log.entries);
});

test('openraft: the same with a late reply to a snapshot', (t) => {
  const [n1, n2, n3] = group();
  exchange([n1, n2], n1.propose('x').sent);
  n1.takesSnapshot(2);
  const late = n3.installs(snapshotAt(1, 2)).sent;
  const emptied = replaceDisk(n1, n2);
  const all = [n1, n2, emptied];
  exchange(all, n1.fire('heartbeat').sent);
  // The same snapshot is on its way to the new store.
  t.like(partsIn(soFar(n1)).at(-1), { to: 'n3', offset: 0 });
  exchange(all, late);
  exchange(all, n1.fire('heartbeat').sent);
  t.true(emptied.state.participating);
  exchange(all, emptied.installs(snapshotAt(1, 2)).sent);
  t.deepEqual(emptied.state.log.entries, n1.state.log.entries);
});
