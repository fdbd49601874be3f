/** A member is a name and a store: rules 1 to 5 of docs/internals/protocol.md, "Member identity". */
import test from 'ava';
import { asLogIndex, asNodeId, asTerm } from '../../src/raft/brands.js';
import { storeOf } from '../../src/raft/configuration.js';
import { baseAt, configurationInForce, createLog, emptyBase, lastIndexOf } from '../../src/raft/log.js';
import type { Message, VoteRequest } from '../../src/raft/messages.js';
import { storedConfiguration } from '../../src/raft/replication/snapshots.js';
import { stepWhileWriting } from '../../src/raft/step.js';
import { at, configurationEntry, members, stateOf, T } from './setup.js';
import { configurationOf, Stores, unaddressed } from './stores.js';

const abc = ['a1', 'b1', 'c1'];
const write = { requestId: 2, proposal: { type: 'command', json: '1' } } as const;
const isVote = ({ type }: Message): boolean => /vote/iu.test(type);

/** a1 leads, and c2 has replaced c1 as a voter. c1 still runs. */
function afterReplacement(): Stores {
  const stores = Stores.found(...abc);
  stores.start('c2');
  stores.change('a1', ['a1', 'b1']);
  stores.exchange(abc);
  stores.change('a1', ['a1', 'b1', 'c2']);
  stores.exchange([...abc, 'c2']);
  return stores;
}

function voteRequest(fromStore: string, term: number, lastLog = at(term - 1, 100)): VoteRequest {
  const envelope = { group: 'g', from: asNodeId(fromStore.slice(0, 1)), fromStore, to: asNodeId('b') };
  const round = { incarnation: 1, counter: 1 };
  return {
    type: 'voteRequest',
    ...envelope,
    incarnation: 1,
    term: asTerm(term),
    round,
    lastLog,
    token: null,
  };
}

test('a name passes to a new store while the old one runs, and the network delivers to both', (t) => {
  const stores = afterReplacement();
  t.deepEqual(stores.outcomes, ['membersChanged', 'membersChanged']);
  t.deepEqual(stores.configuration('c2'), configurationOf(['a1', 'b1', 'c2']));
  t.true(stores.state('c2').participating);
  t.true(stores.state('c2').timers.election.armed);
});

test('rule 1: a new store that has read its predecessor as the sole voter does not lead alone', (t) => {
  const entries = [configurationEntry(1, 1, configurationOf(['a1']))];
  const successor = new Stores().start('a2', members([]), entries);
  t.like(successor, { role: 'follower', timers: { election: { armed: false } } });
  t.is(successor.storedLease?.writtenMs, T, 'it persists its lease, which a sole voter would not');
});

test('rule 1: a new store does not campaign as a learner whose predecessor it still takes for a voter', (t) => {
  const configurations = [configurationOf(abc), configurationOf(['a1', 'b1'], ['c2'])];
  const entries = configurations.map((each, index) => configurationEntry(1, index + 1, each));
  t.false(new Stores().start('c2', members([]), entries).timers.election.armed);
});

test('rule 1: a removed store campaigns until its removal is committed, or its name is given away', (t) => {
  const configurations = [
    configurationOf(abc),
    configurationOf(['a1', 'b1']),
    configurationOf(['a1', 'b1'], ['c2']),
  ];
  const entries = configurations.map((each, index) => configurationEntry(1, index + 1, each));
  t.true(new Stores().start('c1', members([]), entries.slice(0, 2)).timers.election.armed);
  t.false(new Stores().start('c1', members([]), entries).timers.election.armed);
});

test('rule 2: the vote of an emptied disk does not count for the voter of its name', (t) => {
  const stores = Stores.found(...abc);
  stores.start('c2');
  stores.pause();
  stores.fire('b1', 'election');
  stores.receive('c2', unaddressed(stores.take('preVoteRequest', 'b1', 'c')));
  const grant = stores.take('preVoteReply', 'c2', 'b');
  t.true(grant.granted);
  stores.receive('b1', grant);
  t.is(stores.state('b1').role, 'follower');
  stores.receive('b1', { ...grant, fromStore: 'c1' });
  t.is(stores.state('b1').role, 'candidate');
});

test('rule 2: an acknowledgement from a replaced store commits nothing and does not count as contact', (t) => {
  const stores = afterReplacement();
  const leader = stores.state('a1');
  const { commitIndex } = leader;
  stores.step('a1', { type: 'propose', requests: [write] });
  stores.receive('c2', stores.take('appendEntries', 'a1', 'c'));
  const reply = stores.take('appendEntriesReply', 'c2', 'a');
  const ofOldStore = { ...reply, fromStore: 'c1' };
  stores.receive('a1', ofOldStore);
  const position = at(leader.currentTerm, lastIndexOf(leader.log));
  stores.receive('a1', {
    ...ofOldStore,
    type: 'snapshotPartReply',
    position,
    receivedBytes: 1,
    installed: true,
  });
  t.is(leader.commitIndex, commitIndex);
  // A leader takes replies during a write only while all disks are slow.
  const whileWriting = (fromStore: string): unknown => {
    const message = { ...reply, fromStore, entryCount: 0, writeMs: 3 * T };
    return stepWhileWriting(
      leader,
      { type: 'message', id: 1, message, arrived: stores.time },
      stores.time,
      1.5 * T,
    );
  };
  t.deepEqual(['c1', 'c2'].map(whileWriting), [null, []]);
  stores.receive('a1', reply);
  t.is(leader.commitIndex, asLogIndex(commitIndex + 1));
});

test('rule 2: a voter refuses a replaced store whose log is not newer than the replacement', (t) => {
  const stores = afterReplacement();
  stores.pause();
  stores.receive('b1', voteRequest('c1', 2, at(1, 1)));
  t.is(stores.take('voteReply', 'b1', 'c').reason, 'notInConfiguration');
  t.is(stores.state('b1').currentTerm, asTerm(1));
});

test('rule 3: every request names the store of the configuration, and every reply that of its request', (t) => {
  const stores = new Stores();
  const seen = new Set<string>();
  const check = ({ type, to, toStore }: Message): boolean => {
    t.is(toStore, `${to}1`, type);
    return Boolean(seen.add(type));
  };
  for (const store of abc) stores.start(store, configurationOf(abc));
  stores.fire('a1', 'election');
  stores.exchange(abc, check);
  stores.step('a1', { type: 'transfer', requestId: 1, to: asNodeId('b') });
  stores.exchange(abc, check);
  t.is(seen.size, 7);
});

test('rule 3: the parts of a snapshot and their replies name their stores', (t) => {
  const stores = Stores.found(...abc);
  const snapshot = { ...baseAt(stores.state('a1').log, 1), bytes: 1 };
  stores.step('a1', { type: 'snapshotTaken', snapshot });
  stores.start('d1');
  stores.change('a1', [...abc, 'd1']);
  stores.receive('d1', stores.take('appendEntries', 'a1', 'd'));
  stores.exchange(['a1', 'd1'], ({ type }) => type === 'appendEntries');
  const effects = stores.receive('a1', stores.take('appendEntriesReply', 'd1', 'a'));
  const part = effects.find((effect) => effect.type === 'sendPart')?.message;
  t.is(part?.toStore, 'd1');
  stores.receive('d1', { ...part, fromStore: 'a1', data: new Uint8Array(1) } as Message);
  t.is(stores.take('snapshotPartReply', 'd1', 'a').toStore, 'a1');
});

test('rule 3: a heartbeat for the old store does not make the new one leave the group', (t) => {
  const stores = Stores.found(...abc);
  const successor = stores.start('c2');
  stores.fire('a1', 'heartbeat');
  const effects = stores.receive('c2', stores.take('appendEntries', 'a1', 'c'));
  t.like(effects, [{ event: { type: 'messageRefused', reason: 'misaddressed' } }]);
  t.like(successor, { participating: true, currentTerm: 0 });
});

test('rule 3: a heartbeat for the old store gets no reply during a write either', (t) => {
  const stores = afterReplacement();
  stores.fire('a1', 'heartbeat');
  const heartbeat = stores.take('appendEntries', 'a1', 'c');
  const replyTo = (message: Message): unknown =>
    stepWhileWriting(
      stores.state('c2'),
      { type: 'message', id: 1, message, arrived: stores.time },
      stores.time,
      1,
    );
  t.not(replyTo(heartbeat), null);
  t.is(replyTo({ ...heartbeat, toStore: 'c1' }), null);
});

test('rule 4: the old and the new store of a name campaign in one term, and only one is elected', (t) => {
  const founders = [...abc, 'd1'];
  const stores = Stores.found(...founders);
  stores.start('c2');
  stores.start('e1');
  // c1 gets the longest log of the four, but does not learn that its removal is committed.
  stores.change('a1', ['a1', 'b1', 'd1']);
  const isRemoved = (): boolean =>
    stores.configuration('a1').oldVoters === null && stores.configuration('a1').voters.length === 3;
  stores.exchange(founders, () => !isRemoved());
  stores.step('a1', { type: 'propose', requests: [write] });
  stores.exchange(['a1', 'c1']);
  stores.exchange(['a1', 'b1', 'd1']);
  // Only a1 and the new stores learn of the joint configuration that adds them.
  stores.change('a1', ['a1', 'b1', 'c2', 'd1', 'e1']);
  stores.exchange(['a1', 'c2', 'e1']);
  t.not(stores.configuration('c2').oldVoters, null);
  stores.pause();
  stores.fire('c2', 'election');
  stores.exchange(['a1', 'b1', 'c2'], ({ type }) => type.startsWith('preVote'));
  stores.fire('c1', 'election');
  stores.exchange(['b1', 'c1', 'd1'], isVote);
  stores.exchange(['a1', 'b1', 'c2'], isVote);
  t.like(stores.state('c1'), { role: 'leader', currentTerm: 2 });
  t.like(stores.state('c2'), { role: 'candidate', currentTerm: 2 });
});

test('rule 4: a repeated vote request is granted again, but not after a restart', (t) => {
  const stores = Stores.found(...abc);
  const isGranted = (): boolean => {
    stores.pause();
    stores.receive('b1', voteRequest('c1', 2));
    return stores.take('voteReply', 'b1', 'c').granted;
  };
  t.deepEqual([isGranted(), isGranted()], [true, true]);
  stores.start('b1', configurationOf(abc), [], { currentTerm: asTerm(2), votedFor: asNodeId('c') });
  t.false(isGranted());
});

test('rule 4: a lease yields to its own leader, but not to another store of that name', (t) => {
  const stores = Stores.found(...abc);
  stores.receive('b1', voteRequest('a2', 2));
  t.is(stores.take('voteReply', 'b1', 'a').reason, 'leaseLive');
  stores.receive('b1', voteRequest('a1', 2));
  t.true(stores.take('voteReply', 'b1', 'a').granted);
});

test('rule 4: the exit of a replaced store releases no lease and changes no progress', (t) => {
  const stores = Stores.found(...abc);
  const notice = { type: 'peerExited', incarnation: 1, term: asTerm(1) } as const;
  stores.step('a1', { ...notice, node: asNodeId('b'), fromStore: 'b0' });
  t.true(stores.state('a1').leadership?.peers.every(({ isWilling }) => isWilling));
  stores.step('b1', { ...notice, node: asNodeId('a'), fromStore: 'a0' });
  t.is(stores.state('b1').leaderId, asNodeId('a'));
  stores.step('b1', { ...notice, node: asNodeId('a'), fromStore: 'a1' });
  t.is(stores.state('b1').leaderId, null);
});

test('rule 5: a late change that lists a discarded store is refused', (t) => {
  const stores = afterReplacement();
  stores.change('a1', abc);
  const { places } = configurationOf(abc);
  const lateRemoval = { ...members(['a', 'b']), ...(places && { places }) };
  stores.step('a1', {
    type: 'changeMembers',
    requestId: 1,
    target: lateRemoval,
    known: members(['a', 'b', 'c']),
  });
  t.deepEqual(stores.outcomes.slice(2), ['configurationChanged', 'configurationChanged']);
  t.is(storeOf(stores.configuration('a1'), asNodeId('c')), 'c2');
});

test('rule 5: an outgoing voter keeps its store in the joint configuration, even if the target omits it', (t) => {
  const stores = Stores.found(...abc);
  const target = configurationOf(['a1', 'b1']);
  stores.step('a1', { type: 'changeMembers', requestId: 1, target, known: configurationOf(abc) });
  stores.fire('a1', 'heartbeat');
  stores.exchange(abc, () => stores.configuration('a1').oldVoters === null);
  t.is(storeOf(stores.configuration('a1'), asNodeId('c')), 'c1');
});

test('rule 5: a removed leader that has yet to transfer leadership takes no change', (t) => {
  const stores = Stores.found(...abc);
  stores.change('a1', ['b1', 'c1']);
  stores.exchange(abc);
  t.like(stores.state('a1'), { role: 'leader', leadership: { plannedTransfer: { reason: 'removed' } } });
  stores.change('a1', ['a2', 'b1', 'c1']);
  t.deepEqual(stores.outcomes, ['membersChanged', 'leaderUnconfirmed']);
});

for (const [role, voters, learners] of [
  ['a voter', [...abc, 'd2'], []],
  ['a learner', abc, ['d2']],
] as const) {
  test(`rule 5: a learner is replaced by another store as ${role}, which gets the whole log`, (t) => {
    const stores = Stores.found(...abc);
    stores.start('d1');
    stores.start('d2');
    stores.change('a1', abc, ['d1']);
    stores.exchange([...abc, 'd1']);
    stores.change('a1', voters, learners);
    t.deepEqual(stores.configuration('a1'), configurationOf(abc, ['d2']), 'it catches up before it votes');
    stores.exchange([...abc, 'd1', 'd2']);
    t.deepEqual(stores.outcomes, ['membersChanged', 'membersChanged']);
    t.deepEqual(stores.configuration('d2'), configurationOf(voters, learners));
    t.is(storeOf(stores.configuration('d1'), asNodeId('d')), 'd1');
  });
}

test('rule 8: the stored configuration is the one that the node has once it has started', (t) => {
  const older = configurationOf(abc);
  const newer = configurationOf(['a1', 'b1']);
  const entries = [configurationEntry(1, 1, older), configurationEntry(1, 2, newer)];
  const snapshotAt = (index: number) => ({
    ...baseAt(createLog(emptyBase(older), entries), index),
    bytes: 1,
  });
  const inLog = stateOf({ term: 1, entries, snapshot: snapshotAt(1) });
  t.is(storedConfiguration(inLog), configurationInForce(inLog.log));
  // The node crashed between saving its leader's snapshot and dropping its own log.
  const inSnapshot = stateOf({ term: 1, entries: entries.slice(0, 1), snapshot: snapshotAt(2) });
  t.deepEqual(storedConfiguration(inSnapshot), { position: at(1, 2), configuration: newer });
});
