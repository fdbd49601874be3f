/** The leader: taking office, heartbeats, replication, commit, the quorum check and proposals. */
import test from 'ava';
import { asTerm, type LogIndex } from '../../../src/raft/brands.js';
import { isLeaderActive, isLeaderConfirmed } from '../../../src/raft/extensions/follower-lease.js';
import { bytesOf } from '../../../src/raft/log.js';
import type { AppendEntries } from '../../../src/raft/messages.js';
import type { Progress } from '../../../src/raft/replication/progress.js';
import { candidate, exchange, follower, leader, type TestNode } from '../harness.js';
import type { Outcome } from '../outcome.js';
import { isNear } from '../ranges.js';
import { at, command, commands, configurationEntry, h, members, r, R, T, type Setup } from '../setup.js';

const five: Setup = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };

/** Every AppendEntries that the node has sent to a peer so far. */
function appendsTo(node: TestNode, to: string): AppendEntries[] {
  return node.effects.flatMap((effect) =>
    effect.type === 'send' && effect.message.type === 'appendEntries' && effect.message.to === to
      ? [effect.message]
      : [],
  );
}

/** The latest batch of entries sent to a peer. */
function batchTo(node: TestNode, to: string): AppendEntries {
  const batch = appendsTo(node, to).findLast(({ entries }) => entries.length > 0);
  if (batch === undefined) throw new Error(`nothing was sent to ${to}`);
  return batch;
}

function acknowledge(node: TestNode, ...peers: readonly string[]): Outcome {
  const outcomes = peers.map((peer) => node.peer(peer).repliesToAppend(batchTo(node, peer)));
  const last = outcomes.at(-1);
  if (last === undefined) throw new Error('nobody acknowledged');
  return last;
}

function progressOf(node: TestNode, id: string): Progress {
  const progress = node.state.leadership?.peers.find((peer) => peer.id === id);
  if (progress === undefined) throw new Error(`no progress of ${id}`);
  return progress;
}

function index(value: number): LogIndex {
  return at(0, value).index;
}

// Becoming leader.

test('pitfall 14: a new leader appends its first entry and sends it to all peers without waiting for a heartbeat interval', (t) => {
  const node = candidate({ ...five, term: 2, log: [1, 2], learners: ['n6'] });
  node.peer('n2').repliesToVote();
  const outcome = node.peer('n3').repliesToVote();
  const sent = outcome.all('appendEntries');
  t.deepEqual(
    sent.map(({ to }) => String(to)),
    ['n2', 'n3', 'n4', 'n5', 'n6'],
  );
  for (const message of sent)
    t.like(message, { term: 3, prevLog: at(2, 2), leaderCommit: 0, entries: [at(3, 3)] });
  t.deepEqual(node.armed(), ['heartbeat', 'quorumCheck']);
  t.true(isNear(node.remainingMs('heartbeat'), h));
  t.true(isNear(node.remainingMs('quorumCheck'), T));
  t.deepEqual([node.state.leaderId, node.state.termLeader], [node.state.id, node.state.id]);
});

test('§10.2.1 a new leader sends its first entry, then persists it, then commits, and does not persist its term again', (t) => {
  const node = candidate();
  const outcome = node.peer('n2').repliesToVote();
  const order = outcome.effects.flatMap(({ type }) => (type === 'send' || type === 'persist' ? [type] : []));
  t.deepEqual(order, ['send', 'send', 'persist']);
  t.deepEqual(
    outcome.writes.map(({ hardState, entries }) => [hardState, entries.length]),
    [[null, 1]],
  );
});

test('§4.3 §5.4.2 the first entry of a term repeats the current configuration, even a joint one', (t) => {
  const joint = members(['n1', 'n2', 'n3'], ['n1', 'n4'], ['n6']);
  const node = leader({ term: 1, entries: [configurationEntry(1, 1, joint)] });
  t.deepEqual(node.state.log.entries.at(-1), configurationEntry(2, 2, joint));
  t.deepEqual(
    node.state.leadership?.peers.map(({ id }) => String(id)),
    ['n2', 'n3', 'n4', 'n6'],
  );
});

test('§5.3 a new leader starts each peer with next at the end of its own log and no match', (t) => {
  const node = leader({ term: 2, log: [1, 2] });
  for (const peer of ['n2', 'n3']) {
    t.like(batchTo(node, peer), { prevLog: at(2, 2) });
    t.is(progressOf(node, peer).matchIndex, index(0));
  }
});

test('established: emitted when a quorum of 5 has replied in this term; mismatches count, learners and duplicates do not', (t) => {
  const node = leader({ ...five, learners: ['n6'], term: 1, log: [1] });
  t.false(node.peer('n6').repliesToAppend(batchTo(node, 'n6')).has('established'));
  t.false(
    node
      .peer('n2')
      .repliesToAppend(batchTo(node, 'n2'), { hint: { term: null, index: index(1) } })
      .has('established'),
  );
  t.false(acknowledge(node, 'n2').has('established'));
  const outcome = acknowledge(node, 'n3');
  t.deepEqual(outcome.event('established'), { type: 'established', term: asTerm(2) });
  t.false(acknowledge(node, 'n4').has('established'));
});

test('ready: emitted once, when the first entry of the leader’s term is committed', (t) => {
  const node = leader({ term: 1, log: [1] });
  const outcome = acknowledge(node, 'n2');
  t.deepEqual(outcome.event('ready'), { type: 'ready', term: asTerm(2), index: index(2) });
  t.is(outcome.event('committed').index, index(2));
  node.propose('x');
  t.false(acknowledge(node, 'n2').has('ready'));
});

// Heartbeats.

test('§5.2 a heartbeat is an empty AppendEntries to every peer at its match index, regardless of entries in flight', (t) => {
  const node = leader({ learners: ['n4'] });
  acknowledge(node, 'n2');
  node.propose('x');
  const outcome = node.fire('heartbeat');
  const beats = outcome.all('appendEntries').filter(({ entries }) => entries.length === 0);
  t.deepEqual(
    beats.map(({ to, prevLog, leaderCommit }) => [String(to), prevLog, Number(leaderCommit)]),
    [
      ['n2', at(1, 1), 1],
      ['n3', at(0, 0), 0],
      ['n4', at(0, 0), 0],
    ],
  );
  t.deepEqual(outcome.timers, ['+heartbeat']);
});

test('values that are proposed together are one write, and one message to each peer', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  const { writes, sent } = node.proposeAll(['a', 'b', 'c']);
  t.deepEqual(
    writes.map(({ entries }) => entries.length),
    [3],
  );
  t.deepEqual(
    sent.map((message) => (message.type === 'appendEntries' ? message.entries.length : 0)),
    [3, 3],
  );
  t.deepEqual(
    acknowledge(node, 'n2').replies.map((reply) => (reply.type === 'committed' ? Number(reply.index) : 0)),
    [2, 3, 4],
  );
});

test('a heartbeat carries its send time on both clocks', (t) => {
  const node = leader();
  const [beat] = node.fire('heartbeat').all('appendEntries');
  t.deepEqual(beat?.sent, node.time);
});

test('the heartbeat keeps its schedule if it fires less than one interval late, and otherwise starts a new schedule', (t) => {
  const node = leader();
  const { deadlineMs } = node.timer('heartbeat');
  node.advance(h + 7);
  node.expire('heartbeat', node.timer('heartbeat').generation);
  t.true(isNear(node.timer('heartbeat').deadlineMs, deadlineMs + h));
  node.advance(3 * h);
  node.expire('heartbeat', node.timer('heartbeat').generation);
  t.true(isNear(node.remainingMs('heartbeat'), h));
});

test('a heartbeat reply counts as contact and moves neither match nor next, even on a mismatch', (t) => {
  const node = leader({ term: 1, log: [1, 1] });
  acknowledge(node, 'n2', 'n3');
  const beats = node.fire('heartbeat').all('appendEntries');
  for (const hint of [null, { term: null, index: index(1) }]) {
    for (const beat of beats.filter(({ entries }) => entries.length === 0)) {
      const before = { ...progressOf(node, beat.to) };
      const outcome = node.peer(beat.to).repliesToAppend(beat, { hint });
      t.deepEqual(outcome.sent, []);
      const { matchIndex, nextIndex, contact, heartbeatsAnswered } = progressOf(node, beat.to);
      t.deepEqual([matchIndex, nextIndex], [before.matchIndex, before.nextIndex]);
      t.is(heartbeatsAnswered, before.heartbeatsAnswered + 1);
      t.deepEqual(contact, beat.sent);
    }
  }
});

test('entries are resent when a later heartbeat is acknowledged first and they have taken twice as long as the last batch', (t) => {
  const node = leader();
  node.advance(8);
  acknowledge(node, 'n2');
  node.propose('x');
  const beats = [1, 2].map(() => {
    node.advance(8);
    return node.expire('heartbeat', node.timer('heartbeat').generation).message('appendEntries', 'n2');
  });
  const resent = (beat: AppendEntries | undefined): number =>
    beat === undefined ? Number.NaN : node.peer('n2').repliesToAppend(beat).sent.length;
  t.is(resent(beats[0]), 0, 'after 16 ms exactly');
  node.advance(1);
  t.is(resent(beats[1]), 1);
  t.like(batchTo(node, 'n2'), { prevLog: at(1, 1), entries: [at(1, 2)], sent: node.time });
  node.advance(17);
  t.is(resent(beats[1]), 0, 'that heartbeat left before the second copy');
});

test('a large value on a slow link is not resent just because it takes long', (t) => {
  const node = leader();
  node.advance(1);
  acknowledge(node, 'n2');
  node.propose('x'.repeat(400_000));
  const beatAfter = (ms: number): AppendEntries => {
    node.advance(ms);
    return node.expire('heartbeat', node.timer('heartbeat').generation).message('appendEntries', 'n2');
  };
  t.deepEqual(node.peer('n2').repliesToAppend(beatAfter(100)).sent, []);
  t.is(node.peer('n2').repliesToAppend(beatAfter(3)).sent.length, 1);
});

test('a duplicate reply does not update the reply time estimate', (t) => {
  const node = leader();
  const batch = batchTo(node, 'n2');
  node.advance(8);
  node.peer('n2').repliesToAppend(batch);
  node.advance(40);
  node.peer('n2').repliesToAppend(batch);
  t.is(progressOf(node, 'n2').repliedInMs, 8);
});

test('the first entries are resent only when they take longer than heartbeats, the only estimate so far', (t) => {
  const node = leader();
  node.advance(0.1);
  const beat = node.expire('heartbeat', node.timer('heartbeat').generation).message('appendEntries', 'n2');
  node.advance(0.1);
  t.deepEqual(node.peer('n2').repliesToAppend(beat).sent, []);
});

test('on high-latency links the first entries are not resent while a slow disk persists them', (t) => {
  const node = candidate();
  node.advance(50);
  node.peer('n3').repliesToVote();
  const beat = node.fire('heartbeat').message('appendEntries', 'n2');
  node.advance(50);
  t.deepEqual(node.peer('n2').repliesToAppend(beat).sent, []);
});

/** Returns a new leader that has sent its first batch to n2 twice, and both copies. */
function afterResend(): { node: TestNode; copies: AppendEntries[] } {
  const node = leader({ log: [1, 1, 1], term: 1 });
  node.advance(8);
  const beat = node.expire('heartbeat', node.timer('heartbeat').generation).message('appendEntries', 'n2');
  node.peer('n2').repliesToAppend(beat);
  node.advance(1);
  return { node, copies: appendsTo(node, 'n2').filter(({ entries }) => entries.length > 0) };
}

test('regression: the late rejection of a resent batch counts, and that of its other copy does not', (t) => {
  const { node, copies } = afterResend();
  const hint = { term: null, index: index(2) };
  const sent = copies.map((copy) => node.peer('n2').repliesToAppend(copy, { hint }).sent.length);
  t.deepEqual(sent, [1, 0]);
  t.deepEqual(batchTo(node, 'n2').prevLog, at(1, 1));
});

test('the late acknowledgement of a resent batch commits it', (t) => {
  const { node, copies } = afterResend();
  t.is(copies.length, 2);
  for (const copy of copies) {
    node.peer('n2').repliesToAppend(copy);
    t.is(node.state.commitIndex, index(4));
  }
});

test('the window is resent once when the peer rejects all batches after a lost one', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  const window = Array.from({ length: 5 }, () =>
    node.proposeAll(['x', 'y', 'z']).message('appendEntries', 'n2'),
  );
  node.advance(2);
  const hint = { term: null, index: index(2) };
  const sent = window.slice(1).map((batch) => node.peer('n2').repliesToAppend(batch, { hint }).sent.length);
  t.deepEqual(sent, [window.length, 0, 0, 0]);
});

test('lost entries are resent within two election timeouts, however long the last reply took', (t) => {
  const node = leader();
  const beat = (): AppendEntries | undefined =>
    node.expire('heartbeat', node.timer('heartbeat').generation).message('appendEntries', 'n2');
  node.advance(20 * T);
  acknowledge(node, 'n2');
  node.peer('n2').repliesToAppend(beat() as AppendEntries);
  node.propose('x');
  node.advance(1);
  const later = beat();
  node.advance(2 * T);
  t.like(node.peer('n2').repliesToAppend(later as AppendEntries).sent, [{ entries: [at(1, 2)] }]);
});

// Replication.

test('§10.2.2 a new leader pipelines entries before the first reply, because peers’ logs usually match', (t) => {
  const node = leader({ term: 1, log: [1] });
  t.like(batchTo(node, 'n2'), { prevLog: at(1, 1), entries: [at(2, 2)] });
  t.like(node.propose(1).message('appendEntries', 'n2'), { prevLog: at(2, 2), entries: [at(2, 3)] });
});

test('§10.2.2 one batch is in flight while probing for the match, then several, each of up to maxAppendEntries', (t) => {
  const node = leader({ term: 1, log: [1, 1] });
  node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { hint: { term: null, index: index(2) } });
  for (const value of [1, 2, 3, 4, 5]) node.propose(value, value);
  t.like(batchTo(node, 'n2'), { prevLog: at(1, 1), entries: [at(1, 2), at(2, 3)] });
  const sent = acknowledge(node, 'n2').all('appendEntries');
  t.like(sent, [
    { prevLog: at(2, 3), entries: [at(2, 4), at(2, 5), at(2, 6)] },
    { prevLog: at(2, 6), entries: [at(2, 7), at(2, 8)] },
  ]);
  t.deepEqual(acknowledge(node, 'n2').sent, []);
  t.is(progressOf(node, 'n2').matchIndex, index(8));
});

test('§10.2.2 with eight batches in flight, new entries accumulate until one is acknowledged', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  const sent = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10].flatMap((value) =>
    node
      .propose(value, value)
      .all('appendEntries')
      .filter(({ to }) => to === 'n2'),
  );
  t.is(sent.length, 8);
  const [oldest] = sent;
  if (oldest === undefined) return t.fail();
  const next = node.peer('n2').repliesToAppend(oldest).all('appendEntries');
  t.like(next, [{ prevLog: at(1, 9), entries: [at(1, 10), at(1, 11)] }]);
});

test('a batch holds up to 256 kB of values, or a single larger value', (t) => {
  const node = leader({ term: 1, log: [1, 1] });
  node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { hint: { term: null, index: index(2) } });
  const half = 128 * 1024;
  for (const [requestId, bytes] of [half, half, 9, 500_000, 9, 9].entries())
    node.propose('x'.repeat(bytes - '""'.length), requestId);
  const sent = acknowledge(node, 'n2').all('appendEntries');
  t.deepEqual(
    sent.map(({ entries }) => entries.map(bytesOf)),
    [[half, half], [9], [500_000], [9, 9]],
  );
});

test('at most a megabyte of values is in flight, unless a single value is larger', (t) => {
  const node = leader({ term: 1, log: [1] });
  acknowledge(node, 'n2');
  const send = (bytes: number): number =>
    node
      .propose('x'.repeat(bytes - '""'.length), 1)
      .all('appendEntries')
      .filter(({ to }) => to === 'n2').length;
  t.deepEqual([500_000, 500_000, 500_000, 500_000].map(send), [1, 1, 1, 0]);
  acknowledge(node, 'n2');
  t.deepEqual([3_000_000, 9].map(send), [1, 0]);
});

test('§5.3 duplicate replies to a batch do not resend the next batch', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  node.propose('x');
  const first = batchTo(node, 'n2');
  node.propose('y');
  for (let copy = 0; copy < 3; copy += 1) t.deepEqual(node.peer('n2').repliesToAppend(first).sent, []);
  t.deepEqual(acknowledge(node, 'n2').sent, []);
  t.is(progressOf(node, 'n2').matchIndex, index(3));
});

test('§5.3 a mismatch moves next to the hint, resends from there immediately, and keeps match', (t) => {
  const node = leader({ term: 4, log: [1, 1, 4, 4] });
  const outcome = node
    .peer('n2')
    .repliesToAppend(batchTo(node, 'n2'), { hint: { term: null, index: index(2) } });
  t.like(outcome.message('appendEntries'), { to: 'n2', prevLog: at(1, 1) });
  t.deepEqual(
    batchTo(node, 'n2').entries.map((entry) => Number(entry.index)),
    [2, 3, 4],
  );
  t.is(progressOf(node, 'n2').matchIndex, index(0));
});

test('§5.3 figure 7: one rejection finds where the logs diverge, however many uncommitted terms the follower has', (t) => {
  for (const log of [
    [1, 1, 1, 4, 4, 4, 4, 4, 4, 4],
    [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    [1, 1, 1, 2, 3, 3, 4, 4, 4, 4],
  ]) {
    const node = leader({ term: 6, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6] });
    const other = follower({ id: 'n2', term: 4, log });
    exchange([node, other], [batchTo(node, 'n2')]);
    t.deepEqual(other.state.log.entries, node.state.log.entries);
    const sentReplies = other.effects.flatMap((effect) =>
      effect.type === 'send' && effect.message.type === 'appendEntriesReply' ? [effect.message] : [],
    );
    t.is(sentReplies.filter(({ hint }) => hint !== null).length, 1);
  }
});

test('§5.3 a hint never moves next below match + 1, and a hint that is too high still decrements next', (t) => {
  const node = leader({ term: 4, log: [1, 1, 4, 4] });
  node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { hint: { term: null, index: index(9) } });
  t.like(batchTo(node, 'n2'), { prevLog: at(4, 3) });
  const other = leader();
  acknowledge(other, 'n2');
  other.propose('x');
  other.peer('n2').repliesToAppend(batchTo(other, 'n2'), { hint: { term: null, index: index(1) } });
  t.like(batchTo(other, 'n2'), { prevLog: at(1, 1) });
});

test('§5.3 a stale mismatch of a superseded batch does not move next back again', (t) => {
  const node = leader({ term: 4, log: [1, 1, 4, 4] });
  const first = batchTo(node, 'n2');
  const hint = { term: null, index: index(3) };
  node.peer('n2').repliesToAppend(first, { hint });
  t.like(batchTo(node, 'n2'), { prevLog: at(1, 2) });
  const outcome = node.peer('n2').repliesToAppend(first, { hint: { term: null, index: index(1) } });
  t.deepEqual(outcome.sent, []);
});

test('§5.3 a mismatch at the match index, which no correct follower sends, triggers no message before the next heartbeat', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  node.propose('x');
  const hint = { term: null, index: index(1) };
  for (let copy = 0; copy < 3; copy += 1) {
    t.deepEqual(node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { hint }).sent, []);
  }
  t.like(node.fire('heartbeat').message('appendEntries', 'n2'), { prevLog: at(1, 1), entries: [] });
});

test('§5.3 match advances only to the end of the acknowledged message, and never decreases', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  const [first, second] = [1, 2].map((value) => {
    node.propose(value, value);
    return batchTo(node, 'n2');
  });
  if (first === undefined || second === undefined) return t.fail();
  node.peer('n2').repliesToAppend(first);
  t.is(progressOf(node, 'n2').matchIndex, index(2));
  node.peer('n2').repliesToAppend(second);
  t.is(progressOf(node, 'n2').matchIndex, index(3));
  node.peer('n2').repliesToAppend(first);
  t.is(progressOf(node, 'n2').matchIndex, index(3));
  t.is(progressOf(node, 'n2').nextIndex, index(4));
});

test('§5.1 on a reply with a higher term the leader persists it, stops heartbeats and ends proposals as unknown', (t) => {
  const node = leader();
  node.propose('x', 4);
  const outcome = node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { term: 8 });
  t.like(outcome.event('steppedDown'), { from: 'leader', reason: 'higherTerm' });
  t.deepEqual(outcome.replies, [{ type: 'outcomeUnknown' }]);
  t.deepEqual(
    outcome.writes.map(({ hardState }) => hardState),
    [{ currentTerm: asTerm(8), votedFor: null }],
  );
  t.deepEqual(node.armed(), ['election']);
  t.true(node.remainingMs('election') <= r, 'it may ask again after a retry wait');
  t.is(node.state.leadership, null);
});

test('without pre-vote, a leader deposed by a higher term waits a full timeout, so two nodes cannot depose each other forever', (t) => {
  const node = leader({ rules: { preVote: false } });
  node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { term: 8 });
  t.true(node.remainingMs('election') >= T);
});

test('a sole voter deposed by a learner’s higher term campaigns immediately, because no other node can', (t) => {
  for (const rules of [{}, { preVote: false }, { retryWait: false }]) {
    const node = leader({ voters: ['n1'], learners: ['n2'], rules });
    node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { term: 8 });
    t.is(node.remainingMs('election'), 0);
    t.is(node.fire('election').event('elected').term, asTerm(9));
  }
});

test('pitfall 23: a success reply to an earlier leadership changes no progress, commit index or contact', (t) => {
  const node = leader();
  const old = { ...batchTo(node, 'n2'), entries: commands([1, 1]) };
  node.peer('n3').repliesToAppend(batchTo(node, 'n3'), { term: 2 });
  node.stand();
  node.peer('n3').repliesToVote();
  t.is(node.state.role, 'leader');
  t.is(node.state.currentTerm, asTerm(3));
  t.deepEqual(node.peer('n2').repliesToAppend(old).effects, []);
  t.is(progressOf(node, 'n2').matchIndex, index(0));
  t.is(progressOf(node, 'n2').contact, null);
});

test('a reply is dropped if it is from a non-member, has a future timestamp, is past the log’s end or reaches a follower', (t) => {
  const node = leader();
  const { contact } = progressOf(node, 'n2');
  node.advance(1);
  const batch = { ...batchTo(node, 'n2'), sent: node.time };
  t.deepEqual(node.peer('n9').repliesToAppend(batch).effects, []);
  t.deepEqual(node.peer('n2').repliesToAppend({ ...batch, entries: commands([1, 1]) }).effects, []);
  const sent = { nowMs: node.nowMs + 1, runningMs: node.runningMs };
  t.deepEqual(node.peer('n2').repliesToAppend({ ...batch, sent }).effects, []);
  t.is(progressOf(node, 'n2').contact, contact);
  t.deepEqual(follower({ term: 1 }).peer('n2').repliesToAppend(batch).effects, []);
});

test('a peer’s last contact is the latest send timestamp that it acknowledged, in any reply order', (t) => {
  const node = leader();
  const first = batchTo(node, 'n2');
  const [second] = node.fire('heartbeat').all('appendEntries');
  if (second === undefined) return t.fail();
  node.advance(5);
  node.peer('n2').repliesToAppend(second);
  node.peer('n2').repliesToAppend(first);
  t.deepEqual(progressOf(node, 'n2').contact, second.sent);
});

// Commit.

test('§5.3 a leader of 5 commits an entry that three nodes hold, counting itself only after its own flush', (t) => {
  const node = leader(five);
  acknowledge(node, 'n2');
  t.is(node.state.commitIndex, index(0));
  const outcome = acknowledge(node, 'n3');
  t.is(node.state.commitIndex, index(1));
  t.like(outcome.event('committed'), { index: 1, term: 1 });
});

test('§5.4.2 pitfall 15: a leader of 3 commits an earlier term’s entry only through an entry of its own term', (t) => {
  const node = leader({ term: 2, log: [1, 2, 2, 2] });
  node.peer('n2').repliesToAppend(batchTo(node, 'n2'), { hint: { term: null, index: index(1) } });
  const earlier = appendsTo(node, 'n2').find(({ entries }) => entries.length === 3);
  if (earlier === undefined) return t.fail();
  t.false(node.peer('n2').repliesToAppend(earlier).has('committed'), 'a quorum holds entry 3 of term 2');
  t.is(progressOf(node, 'n2').matchIndex, index(3));
  t.is(node.state.commitIndex, index(0));
  acknowledge(node, 'n2');
  t.is(node.state.commitIndex, index(5));
});

test('§4.3 pitfall 22: in a joint configuration an entry is committed when quorums of both halves hold it', (t) => {
  const joint = { voters: ['n1', 'n2', 'n3'], oldVoters: ['n1', 'n4', 'n5'] };
  const node = leader(joint);
  acknowledge(node, 'n2', 'n3');
  t.is(node.state.commitIndex, index(0));
  acknowledge(node, 'n4');
  t.is(node.state.commitIndex, index(1));
  const other = leader(joint);
  acknowledge(other, 'n4', 'n5');
  t.is(other.state.commitIndex, index(0));
});

test('§4.2.1 a learner’s copy never counts', (t) => {
  const node = leader({ learners: ['n4', 'n5'] });
  acknowledge(node, 'n4', 'n5');
  t.is(node.state.commitIndex, index(0));
});

test('a sole voter persists, commits and replies in the same step as the proposal', (t) => {
  const node = follower({ voters: ['n1'] });
  const outcome = node.propose('x', 3);
  t.deepEqual(outcome.replies, [{ type: 'committed', index: index(2), term: asTerm(1) }]);
  const order = outcome.effects.map(({ type }) => type);
  t.true(order.indexOf('persist') < order.indexOf('reply'));
});

// Quorum check.

test('§6.2 a leader with no quorum reply within T of its election steps down, keeping its term and vote', (t) => {
  const node = leader(five);
  acknowledge(node, 'n2');
  const outcome = node.fire('quorumCheck');
  t.like(outcome.event('steppedDown'), { from: 'leader', reason: 'quorumLost', term: 1 });
  t.deepEqual([node.state.currentTerm, node.state.votedFor], [asTerm(1), node.state.id]);
  t.deepEqual(outcome.writes, []);
  t.deepEqual(node.armed(), ['election']);
  t.true(node.remainingMs('election') >= T && node.remainingMs('election') < T + R);
  t.is(node.state.leaderId, null);
});

test('§6.2 pitfall 3: the quorum check of a leader of 5 is due T after the quorum-th newest contact, not the oldest', (t) => {
  const node = leader(five);
  const beats = node.fire('heartbeat').all('appendEntries');
  for (const beat of beats.filter(({ to }) => to === 'n2' || to === 'n3'))
    node.peer(beat.to).repliesToAppend(beat);
  const sentMs = node.runningMs;
  const outcome = node.fire('quorumCheck');
  t.deepEqual(outcome.timers, ['+quorumCheck']);
  t.true(isNear(node.timer('quorumCheck').deadlineMs, sentMs + T));
  t.is(node.state.role, 'leader');
});

test('§6.2 contact dates from when the request was sent, not from when its reply arrived', (t) => {
  const node = leader();
  node.advance(T - 1);
  acknowledge(node, 'n2');
  t.is(node.fire('quorumCheck').event('steppedDown').reason, 'quorumLost');
});

test('§6.2 the check is on the running clock: a stalled leader is not deposed by the stall', (t) => {
  const node = leader();
  node.advance(10 * T, 1);
  t.is(node.timer('quorumCheck').clock, 'running');
  t.true(isNear(node.remainingMs('quorumCheck'), T - 1));
});

test('§6.2 with quorumPatience 2 and no quorum reply, a leader waits 2 T, but loses its lease and yields after T', (t) => {
  const node = leader({ ...five, options: { quorumPatience: 2 } });
  const sinceMs = node.runningMs;
  t.deepEqual(node.fire('quorumCheck').timers, ['+quorumCheck']);
  t.true(isNear(node.runningMs - sinceMs, T));
  t.false(isLeaderConfirmed(node.state, node.time));
  t.false(isLeaderActive(node.state, node.time));
  const asked = leader({ ...five, options: { quorumPatience: 2 } });
  asked.advance(T);
  t.is(asked.peer('n2').asksPreVote().event('steppedDown').reason, 'quorumLost');
  t.is(node.fire('quorumCheck').event('steppedDown').reason, 'quorumLost');
  t.true(isNear(node.runningMs - sinceMs, 2 * T));
});

test('§6.2 with a higher quorumPatience, a reply that arrives after T keeps the leader in place', (t) => {
  const node = leader({ ...five, options: { quorumPatience: 2 } });
  const beats = node.fire('heartbeat').all('appendEntries');
  const sentMs = node.runningMs;
  node.advance(T + 1);
  for (const beat of beats.filter(({ to }) => to === 'n2' || to === 'n3'))
    node.peer(beat.to).repliesToAppend(beat);
  t.false(isLeaderConfirmed(node.state, node.time), 'it was sent too long ago');
  t.deepEqual(node.fire('quorumCheck').timers, ['+quorumCheck']);
  t.true(isNear(node.timer('quorumCheck').deadlineMs, sentMs + 2 * T));
});

test('§6.2 a sole voter is its own quorum and never fails the quorum check', (t) => {
  const node = follower({ voters: ['n1'], learners: ['n2'] });
  for (let check = 0; check < 3; check += 1) {
    t.deepEqual(node.fire('quorumCheck').timers, ['+quorumCheck']);
    t.true(isNear(node.remainingMs('quorumCheck'), T));
  }
});

test('§4.3 pitfall 22: in a joint configuration the quorum check uses the older of the two quorum contacts', (t) => {
  const node = leader({ voters: ['n1', 'n2', 'n3'], oldVoters: ['n4', 'n5', 'n6'] });
  const beats = node.fire('heartbeat').all('appendEntries');
  for (const beat of beats.filter(({ to }) => to !== 'n5' && to !== 'n6'))
    node.peer(beat.to).repliesToAppend(beat);
  t.is(node.fire('quorumCheck').event('steppedDown').reason, 'quorumLost');
});

test('rule quorumCheck off: a leader has no quorum timer and keeps serving without replies from peers', (t) => {
  const node = leader({ rules: { quorumCheck: false } });
  t.deepEqual(node.armed(), ['heartbeat']);
  node.advance(10 * T);
  t.deepEqual(node.propose('x').replies, []);
});

// Proposals.

test('a leader replicates and persists each proposal, and replies in order on commit', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  const outcome = node.propose({ set: 1 }, 11);
  t.deepEqual(outcome.replies, []);
  t.deepEqual(
    outcome.sent.map(({ to }) => String(to)),
    ['n2', 'n3'],
  );
  t.deepEqual(
    outcome.writes.map(({ entries }) => entries),
    [[command(1, 2, { set: 1 })]],
  );
  t.like(acknowledge(node, 'n2').replies, [{ type: 'committed', index: 2 }]);
  node.propose('y', 12);
  const replies = acknowledge(node, 'n2').effects.flatMap((effect) =>
    effect.type === 'reply' ? [effect] : [],
  );
  t.deepEqual(replies, [
    { type: 'reply', requestId: 12, outcome: { type: 'committed', index: index(3), term: asTerm(1) } },
  ]);
  t.deepEqual(node.state.leadership?.pending, []);
});

test('proposals committed by one acknowledgement get their replies in order', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  for (const request of [5, 6, 7]) node.propose('x', request);
  const replies = acknowledge(node, 'n2').effects.flatMap((effect) =>
    effect.type === 'reply' ? [effect.requestId] : [],
  );
  t.deepEqual(replies, [5, 6, 7]);
});

test('an acknowledgement of one proposal does not commit the next', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  node.propose('x', 5);
  const first = batchTo(node, 'n2');
  node.propose('y', 6);
  t.like(node.peer('n2').repliesToAppend(first).replies, [{ type: 'committed', index: 2 }]);
  t.like(acknowledge(node, 'n2').replies, [{ type: 'committed', index: 3 }]);
});

test('a non-leader rejects a proposal with `notLeader`, naming the leader if known', (t) => {
  const node = follower();
  t.deepEqual(node.propose('x').replies, [{ type: 'notLeader', leaderId: null }]);
  node.peer('n2').appends({ term: 1 });
  const outcome = node.propose('x');
  t.deepEqual(outcome.replies, [{ type: 'notLeader', leaderId: node.peer('n2').id }]);
  t.is(outcome.effects.length, 1);
});

test('pitfall 18: after a stall of T a leader replies `leaderUnconfirmed` until a quorum acknowledges a newer message', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  const [before] = node.fire('heartbeat').all('appendEntries');
  if (before === undefined) return t.fail();
  node.advance(T, 1);
  t.deepEqual(node.propose('x').replies, [{ type: 'leaderUnconfirmed' }]);
  t.is(node.state.log.entries.length, 1);
  node.peer('n2').repliesToAppend(before);
  t.deepEqual(node.propose('x').replies, [{ type: 'leaderUnconfirmed' }], 'sent before the stall');
  const [after] = node.fire('heartbeat').all('appendEntries');
  if (after === undefined) return t.fail();
  node.peer('n2').repliesToAppend(after);
  t.deepEqual(node.propose('x').replies, []);
  t.is(node.state.role, 'leader');
});

test('a deposed leader replies `outcomeUnknown` exactly once to every pending proposal', (t) => {
  const node = leader();
  acknowledge(node, 'n2', 'n3');
  node.propose('x', 1);
  acknowledge(node, 'n2');
  node.propose('y', 2);
  node.propose('z', 3);
  const outcome = node.peer('n3').appends({ term: 5 });
  t.deepEqual(
    outcome.effects.flatMap((effect) =>
      effect.type === 'reply' ? [[effect.requestId, effect.outcome.type]] : [],
    ),
    [
      [2, 'outcomeUnknown'],
      [3, 'outcomeUnknown'],
    ],
  );
});
