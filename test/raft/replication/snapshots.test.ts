/** Snapshots (§5): log compaction, and how a follower receives the state that its leader has compacted. */
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import type { Effect } from '../../../src/raft/effects.js';
import { configurationInForce, lastIndexOf, type Snapshot } from '../../../src/raft/log.js';
import type { AppendEntries } from '../../../src/raft/messages.js';
import { mayTakeSnapshot } from '../../../src/raft/replication/snapshots.js';
import { follower, followerOf, leader, type TestNode } from '../harness.js';
import type { Outcome } from '../outcome.js';
import { at, command, commands, configurationEntry, h, members, T } from '../setup.js';

const three = members(['n1', 'n2', 'n3']);

/** A snapshot that covers the log up to this position. */
function snapshotAt(term: number, index: number, configuration = three): Snapshot {
  return { position: at(term, index), inForce: { position: at(1, 1), configuration }, bytes: 100 };
}

function partsIn({ effects }: Outcome): Extract<Effect, { type: 'sendPart' }>['message'][] {
  return effects.flatMap((effect) => (effect.type === 'sendPart' ? [effect.message] : []));
}

function keptIn({ effects }: Outcome): [offset: number, length: number][] {
  return effects.flatMap((effect) =>
    effect.type === 'keepPart' ? [[effect.offset, effect.data.length] as [number, number]] : [],
  );
}

/** The first entries that were sent to that peer. */
function batchTo({ effects }: TestNode, peer: string): AppendEntries {
  for (const effect of effects) {
    if (effect.type !== 'send' || effect.message.type !== 'appendEntries') continue;
    if (effect.message.to === peer && effect.message.entries.length > 0) return effect.message;
  }
  throw new Error(`nothing was sent to ${peer}`);
}

/** A leader of term 2 with `length` committed entries, of which n2 holds all and n3 none. */
function leaderOf(length: number): TestNode {
  const node = leader({ term: 1, log: Array.from({ length: length - 1 }, () => 1) });
  node.peer('n2').repliesToAppend(batchTo(node, 'n2'));
  return node;
}

test('§5 compaction discards the entries that a snapshot covers, except the newest tenth', (t) => {
  const node = leaderOf(20);
  const outcome = node.takesSnapshot(20);
  t.like(outcome.event('snapshotTaken'), { index: 20 });
  t.deepEqual(node.state.log.base, at(1, 18));
  t.is(lastIndexOf(node.state.log), at(2, 20).index);
  // The next snapshot covers one more entry.
  node.takesSnapshot(20);
  t.deepEqual(node.state.log.base, at(1, 18));
});

test('§4.1 the configuration of the base is the last one at or below it, and no later one', (t) => {
  const later = members(['n1']);
  const other = members(['n1', 'n2']);
  const entries = [
    command(1, 1),
    configurationEntry(1, 2, other),
    ...commands([1, 1], 3),
    configurationEntry(1, 5, later),
  ];
  const node = followerOf('n2', { term: 1, entries });
  node.peer('n2').appends({ prev: at(1, 5), commit: 4 });
  node.takesSnapshot(4);
  t.deepEqual(node.state.log.configurations[0]?.configuration, other);
  t.deepEqual(configurationInForce(node.state.log).configuration, later);
});

test('a follower that needs compacted entries is sent the snapshot, one chunk at a time, from the offset it reports', (t) => {
  const node = leaderOf(20);
  node.takesSnapshot(20);
  const refused = node
    .peer('n3')
    .repliesToAppend(batchTo(node, 'n3'), { hint: { term: null, index: at(0, 1).index } });
  t.like(partsIn(refused), [{ to: 'n3', offset: 0, snapshot: { position: at(2, 20) } }]);

  // A chunk is resent only when a later heartbeat is acknowledged first.
  t.deepEqual(partsIn(node.propose('x')), []);
  node.advance(h);
  const beat = node.fire('heartbeat').sent.find(({ to }) => to === 'n3');
  t.like(partsIn(node.peer('n3').repliesToAppend(beat as AppendEntries)), [{ offset: 0 }]);
  t.like(partsIn(node.peer('n3').repliesToPart(at(2, 20), 40)), [{ offset: 40 }]);
  // A reply that reports no progress triggers nothing.
  t.deepEqual(partsIn(node.peer('n3').repliesToPart(at(2, 20), 40)), []);
  t.false(mayTakeSnapshot(node.state, node.time));

  const installed = node.peer('n3').repliesToPart(at(2, 20), null);
  t.deepEqual(partsIn(installed), []);
  t.like(installed.sent, [{ type: 'appendEntries', to: 'n3', prevLog: at(2, 20) }]);
});

test('resent entries start after a snapshot that has delivered some of them', (t) => {
  const node = leaderOf(20);
  const refused = node
    .peer('n3')
    .repliesToAppend(batchTo(node, 'n3'), { hint: { term: null, index: at(1, 19).index } });
  for (let value = 0; value < 3; value += 1) {
    const [entries] = node.propose(value).sent;
    node.peer('n2').repliesToAppend(entries as AppendEntries);
  }
  const [batch] = node.peer('n3').repliesToAppend(refused.message('appendEntries')).all('appendEntries');
  t.like(batch, { prevLog: at(2, 20), entries: { length: 3 } });
  node.takesSnapshot(20);
  node.takesSnapshot(22);
  node.peer('n3').repliesToPart(at(2, 22), null);
  node.advance(h);
  const beat = node.fire('heartbeat').sent.find(({ to }) => to === 'n3');
  node.advance(1);
  const resent = node.peer('n3').repliesToAppend(beat as AppendEntries);
  t.deepEqual(partsIn(resent), []);
  t.like(resent.sent, [{ prevLog: at(2, 22), entries: { length: 1 } }]);
});

test('a heartbeat to a peer behind the log base does not refer to compacted entries', (t) => {
  const node = leaderOf(20);
  node.takesSnapshot(20);
  const { sent } = node.fire('heartbeat');
  t.like(
    sent.find(({ to }) => to === 'n3'),
    { type: 'appendEntries', prevLog: at(0, 0) },
  );
});

test('a leader may take the next snapshot when the peer that receives one is silent for T, or has caught up', (t) => {
  const node = leaderOf(20);
  t.true(mayTakeSnapshot(node.state, node.time));
  const peer = node.state.leadership?.peers.find(({ id }) => id === 'n3');
  if (peer === undefined) return t.fail();
  peer.receipt = { index: at(2, 20).index, bytes: 0 };
  peer.contact = node.time;
  t.false(mayTakeSnapshot(node.state, node.time));
  t.true(mayTakeSnapshot(node.state, { nowMs: node.nowMs + T, runningMs: node.runningMs + T }));
});

test('a leader that replaces a snapshot reports which peer must restart its download, and sends it the new one', (t) => {
  const node = leaderOf(20);
  node.takesSnapshot(20);
  node.peer('n3').repliesToAppend(batchTo(node, 'n3'), { hint: { term: null, index: at(0, 1).index } });
  node.peer('n3').repliesToPart(at(2, 20), 40);
  for (let value = 0; value < 20; value += 1) {
    const [entries] = node.propose(value).sent;
    node.peer('n2').repliesToAppend(entries as AppendEntries);
  }
  t.like(node.takesSnapshot(40).event('snapshotReplaced'), { peer: 'n3', index: 40 });
  t.like(partsIn(node.peer('n3').repliesToPart(at(2, 20), null)), [
    { offset: 0, snapshot: { position: at(2, 40) } },
  ]);
  // The leader does not wait for a silent peer, and emits no event.
  for (let value = 0; value < 20; value += 1) {
    const [entries] = node.propose(value).sent;
    node.peer('n2').repliesToAppend(entries as AppendEntries);
  }
  node.advance(T);
  t.false(node.takesSnapshot(60).has('snapshotReplaced'));
});

test('a follower stores chunks in order, and replies to each with the number of bytes received', (t) => {
  const node = followerOf('n2');
  const snapshot = snapshotAt(1, 9);
  const leading = node.peer('n2');
  const first = leading.sendsPart(snapshot, 0, 60);
  t.deepEqual(keptIn(first), [[0, 60]]);
  t.like(first.sent[0], { type: 'snapshotPartReply', receivedBytes: 60, installed: false });
  // Repeated, or ahead of one that was lost.
  for (const offset of [0, 80]) {
    const outcome = leading.sendsPart(snapshot, offset, 20);
    t.deepEqual(keptIn(outcome), []);
    t.like(outcome.sent[0], { receivedBytes: 60 });
  }
  t.deepEqual(keptIn(leading.sendsPart(snapshot, 60, 40)), [[60, 40]]);
  // A sender other than the leader, and a term other than the current one.
  t.deepEqual(node.peer('n3').sendsPart(snapshot, 0, 60).effects, []);
  t.deepEqual(leading.sendsPart(snapshot, 0, 60, 7).effects, []);
});

test('chunks from two leaders are never mixed, because their snapshots can differ at the same index', (t) => {
  const node = followerOf('n2');
  node.peer('n2').sendsPart(snapshotAt(1, 9), 0, 60);
  node.peer('n3').appends({ term: 2 });
  const outcome = node.peer('n3').sendsPart(snapshotAt(1, 9), 60, 40);
  t.deepEqual(keptIn(outcome), []);
  t.like(outcome.sent, [{ receivedBytes: 0 }]);
});

test('a snapshot that covers only entries already committed is acknowledged and discarded', (t) => {
  const node = followerOf('n2', { term: 1, log: [1, 1, 1] });
  node.peer('n2').appends({ prev: at(1, 3), commit: 3 });
  const outcome = node.peer('n2').sendsPart(snapshotAt(1, 3), 0, 60);
  t.deepEqual(keptIn(outcome), []);
  t.like(outcome.sent, [{ installed: true }]);
});

test('a snapshot that the log overtakes during installation reverts nothing, and becomes the latest snapshot', (t) => {
  const node = followerOf('n2', { term: 1, log: [1, 1, 1, 1] });
  node.peer('n2').appends({ prev: at(1, 4), commit: 4 });
  const snapshot = snapshotAt(1, 3);
  node.installs(snapshot);
  t.is(node.state.commitIndex, at(1, 4).index);
  // The file now holds this snapshot. As leader, the node could not send an earlier one.
  t.deepEqual(node.state.snapshot, snapshot);
  t.deepEqual(node.state.log.base, at(1, 3));
});

test('§5 a peer has caught up from a snapshot when it lacks one batch at most, however busy the leader is', (t) => {
  const node = leaderOf(20);
  node.takesSnapshot(20);
  node.peer('n3').repliesToAppend(batchTo(node, 'n3'), { hint: { term: null, index: at(0, 1).index } });
  node.peer('n3').repliesToPart(at(2, 20), 40);
  t.false(mayTakeSnapshot(node.state, node.time));
  // More entries are committed before each reply from n3.
  const [first] = node.propose('a').sent;
  node.peer('n2').repliesToAppend(first as AppendEntries);
  node.peer('n3').repliesToPart(at(2, 20), null);
  t.true(mayTakeSnapshot(node.state, node.time));
});

for (const [what, log, kept] of [
  ['a shorter log', [1, 1], 0],
  ['a longer log that matches it', [1, 1, 1, 1, 2], 2],
  ['a longer log that conflicts with it', [1, 1, 2, 2, 2], 0],
] as const) {
  test(`an installed snapshot replaces ${what}: ${kept} entries are kept`, (t) => {
    const node = followerOf('n2', { term: 2, log });
    const outcome = node.installs(snapshotAt(1, 3));
    t.deepEqual(node.state.log.base, at(1, 3));
    t.is(node.state.log.entries.length, kept);
    t.is(node.state.commitIndex, at(1, 3).index);
    t.like(outcome.sent, [{ type: 'snapshotPartReply', installed: true, position: at(1, 3) }]);
  });
}

test('a node that restarts between saving a snapshot and resetting its log resets the log', (t) => {
  const node = follower({ term: 2, log: [1, 1], snapshot: snapshotAt(2, 9) });
  t.deepEqual(node.state.log.base, at(2, 9));
  t.is(node.state.commitIndex, at(2, 9).index);
  t.like(node.started.writes, [{ truncateFrom: 1, base: { position: at(2, 9) } }]);
  // If the log has the snapshot's last entry, it is kept.
  const whole = follower({ term: 2, log: [1, 1, 2], snapshot: snapshotAt(2, 3) });
  t.deepEqual(whole.state.log.base, at(0, 0));
  t.is(whole.state.commitIndex, at(2, 3).index);
});

test('the log check succeeds for every position below the log base', (t) => {
  const base = { position: at(1, 5), inForce: { position: at(1, 1), configuration: three } };
  const node = followerOf('n2', { term: 1, base, entries: commands([1, 1], 6) });
  // Sent long ago, and overtaken by the snapshot.
  const outcome = node.peer('n2').appends({ prev: at(1, 3), entries: commands([1, 1, 1, 1, 1], 4) });
  t.like(outcome.sent, [{ success: true }]);
  t.is(lastIndexOf(node.state.log), at(1, 8).index);
});

/** A leader that has sent n2 its whole snapshot. n2 is installing it, and n3 is dead. */
function leaderOfInstaller(voters: readonly string[]): TestNode {
  const snapshot = snapshotAt(1, 20, members(voters));
  const { position, inForce } = snapshot;
  const node = leader({ voters, term: 1, base: { position, inForce }, snapshot });
  if (voters.length === 1) node.changeMembers(members([...voters, 'n2']), members(voters));
  node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { hint: { term: null, index: at(0, 1).index } });
  node.peer('n2').repliesToPart(position, snapshot.bytes);
  return node;
}

/**
 * Runs heartbeats for `times` election timeouts. Returns why the leader stepped down, or null if it still
 * leads.
 */
function beatFor(node: TestNode, times: number, isReplied: boolean): string | null {
  for (let ms = 0; ms < times * T; ms += h) {
    const { sent } = node.fire('heartbeat');
    const toPeer = sent.find(({ to }) => to === 'n2');
    if (isReplied && toPeer !== undefined) node.peer('n2').repliesToAppend(toPeer as AppendEntries);
    if (node.remainingMs('quorumCheck') > 0) continue;
    const checked = node.fire('quorumCheck');
    if (checked.has('steppedDown')) return checked.event('steppedDown').reason;
  }
  return null;
}

test('§5 a leader stays while a follower needed for its quorum installs a snapshot, however long that takes', (t) => {
  const node = leaderOfInstaller(['n1', 'n2', 'n3']);
  t.is(beatFor(node, 30, true), null);
  t.true(node.peer('n2').repliesToPart(at(1, 20), null).sent.length > 0);
  // After the installation, the follower must accept entries.
  t.is(beatFor(node, 30, true), 'noProgress');
});

test('§4.2.1 a new voter that replies while installing a snapshot is not too slow, but a silent one is', (t) => {
  for (const isReplied of [true, false]) {
    const node = leaderOfInstaller(['n1']);
    beatFor(node, 20, isReplied);
    const hasFailed = node.effects.some(
      (effect) => effect.type === 'reply' && effect.outcome.type === 'catchUpFailed',
    );
    t.is(hasFailed, !isReplied);
  }
});

test('a follower that discards a whole snapshot asks for it from the start', (t) => {
  const node = followerOf('n2', { term: 2 });
  const snapshot = snapshotAt(2, 20);
  node.peer('n2').sendsPart(snapshot, 0, 100);
  // This is about another snapshot, whose transfer was overtaken.
  node.step({ type: 'snapshotDiscarded', id: 0, snapshot: snapshotAt(2, 10) });
  t.like(node.peer('n2').sendsPart(snapshot, 100, 0).sent, [{ receivedBytes: 100 }]);
  node.step({ type: 'snapshotDiscarded', id: 0, snapshot });
  t.like(node.peer('n2').sendsPart(snapshot, 100, 0).sent, [{ receivedBytes: 0, installed: false }]);
  t.deepEqual(keptIn(node.peer('n2').sendsPart(snapshot, 0, 40)), [[0, 40]]);
});

test('a leader whose snapshot gets other bytes during its transfer steps down, so that no peer mixes the two', (t) => {
  const node = leaderOf(20);
  const take = (sum: number): Outcome =>
    node.step({ type: 'snapshotTaken', id: 0, snapshot: { ...snapshotAt(2, 20), sum } });
  take(1);
  t.false(take(2).has('steppedDown'));
  const hint = { term: null, index: at(0, 1).index };
  t.like(partsIn(node.peer('n3').repliesToAppend(batchTo(node, 'n3'), { hint })), [{ snapshot: { sum: 2 } }]);
  t.false(take(2).has('steppedDown'));
  t.like(take(3).event('steppedDown'), { reason: 'snapshotRewritten' });
  t.is(node.state.snapshot?.sum, 3);
});

test('a node’s own snapshot is ignored if a newer one from the leader was installed while it was saved', (t) => {
  const node = followerOf('n2', { term: 1, log: [1, 1, 1] });
  node.peer('n2').appends({ prev: at(1, 3), commit: 3 });
  node.installs(snapshotAt(1, 10));
  const outcome = node.step({ type: 'snapshotTaken', id: 0, snapshot: snapshotAt(1, 3) });
  t.deepEqual(outcome.effects, []);
  t.deepEqual(node.state.snapshot?.position, at(1, 10));
});

test('a snapshot compacts nothing if the log already starts after the entries that it would keep', (t) => {
  const { position, inForce } = snapshotAt(1, 19);
  const node = followerOf('n2', { term: 1, base: { position, inForce }, entries: commands([1], 20) });
  node.peer('n2').appends({ prev: at(1, 20), commit: 20 });
  t.false(node.takesSnapshot(20).effects.some(({ type }) => type === 'persist'));
  t.deepEqual([node.state.log.base, node.state.snapshot?.position], [at(1, 19), at(1, 20)]);
});

test('§5.1 a leader steps down when the reply to a chunk has a higher term', (t) => {
  const node = leaderOf(20);
  const { id, group } = node.state;
  const { term } = at(3, 0);
  const envelope = { group, from: asNodeId('n3'), to: id, incarnation: 1, term };
  node.receive({
    type: 'snapshotPartReply',
    ...envelope,
    position: at(2, 20),
    receivedBytes: 0,
    installed: false,
  });
  t.like(node.state, { role: 'follower', currentTerm: 3 });
});
