/**
 * The follower's side of replication: which leader it accepts, the log check, and the lease that it grants.
 */
import test from 'ava';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import { InvariantError } from '../../../src/raft/invariant.js';
import { candidate, follower, followerOf, leader, quietFollower, type TestNode } from '../harness.js';
import { isNear } from '../ranges.js';
import { at, command, commands, configurationEntry, members, R, T, slot } from '../setup.js';

function termsOf(node: TestNode): number[] {
  return node.state.log.entries.map(({ term }) => term);
}

// Terms.

test('§5.1 a follower, candidate or leader rejects AppendEntries of an earlier term with its own term, and changes nothing', (t) => {
  for (const node of [quietFollower({ term: 3 }), candidate({ term: 2 }), leader({ term: 2 })]) {
    const before = node.snapshot();
    const outcome = node.peer('n2').appends({ term: 2, entries: [command(2, 1)] });
    t.like(outcome.message('appendEntriesReply'), { success: false, hint: null, term: 3, requestTerm: 2 });
    t.deepEqual(node.snapshot(), before);
    t.deepEqual(outcome.timers, []);
  }
});

test('§5.1 on AppendEntries of a later term, a node persists the term, clears its vote and follows the sender', (t) => {
  for (const node of [
    quietFollower({ term: 3, votedFor: 'n3' }),
    candidate({ term: 2 }),
    leader({ term: 2 }),
  ]) {
    const outcome = node.peer('n2').appends({ term: 9 });
    t.deepEqual(
      outcome.writes.map(({ hardState }) => hardState),
      [{ currentTerm: asTerm(9), votedFor: null }],
    );
    t.like(outcome.event('leaderKnown'), { leaderId: 'n2', term: 9 });
    t.like(outcome.message('appendEntriesReply'), { success: true, term: 9 });
    t.is(node.state.role, 'follower');
    t.deepEqual(node.armed(), ['election']);
  }
});

test('§5.2 a candidate that hears from the leader of its term follows it, keeps its vote and ends its round', (t) => {
  const node = candidate();
  const outcome = node.peer('n2').appends({ term: 1 });
  t.like(outcome.event('steppedDown'), { from: 'candidate', reason: 'leaderHeard' });
  t.like(outcome.event('roundLost'), { phase: 'vote', reason: 'leaderHeard' });
  t.deepEqual(
    [node.state.role, node.state.votedFor, node.state.leaderId],
    ['follower', node.state.id, node.peer('n2').id],
  );
  t.deepEqual(outcome.writes, []);
  t.deepEqual(node.peer('n3').repliesToVote().effects, []);
});

test('§5.2 a candidate that followed n2 in the previous term follows n3 in its own term, and reports no second leader', (t) => {
  const node = followerOf('n2');
  node.stand();
  const outcome = node.peer('n3').appends({ term: 2 });
  t.false(outcome.has('invariantViolated'));
  t.like(outcome.event('leaderKnown'), { leaderId: 'n3', term: 2 });
});

test('§5.2 a follower or leader that sees two leaders in one term reports it and forces both into the next term', (t) => {
  for (const node of [followerOf('n2'), leader()]) {
    const outcome = node.peer('n3').appends({ term: 1, entries: [command(1, 1)] });
    t.regex(outcome.event('invariantViolated').rule, /at most one leader per term/);
    t.regex(outcome.event('invariantViolated').detail, /n3 and n[12] both lead term 1/);
    t.like(outcome.message('appendEntriesReply', 'n3'), { success: false, term: 2 });
    t.deepEqual(
      outcome.writes.map(({ hardState }) => hardState),
      [{ currentTerm: asTerm(2), votedFor: null }],
    );
    t.deepEqual([node.state.role, node.state.leaderId, node.state.termLeader], ['follower', null, null]);
    t.deepEqual(node.armed(), ['election']);
  }
  const lead = leader();
  t.is(lead.peer('n3').appends({ term: 1 }).event('steppedDown').reason, 'electionSafetyBroken');
});

test('§5.2 a follower remembers its term’s leader after timing out, and still detects a second leader in that term', (t) => {
  const node = followerOf('n2');
  node.fire('election');
  t.is(node.state.leaderId, null);
  t.true(node.peer('n3').appends({ term: 1 }).has('invariantViolated'));
});

test('§4.1 a leader is accepted whether or not it is in the configuration', (t) => {
  for (const voters of [['n1', 'n2', 'n3'], null]) {
    const node = quietFollower({ voters });
    t.like(node.peer('n9').appends({ term: 1 }).event('leaderKnown'), { leaderId: 'n9' });
  }
});

// Leader contact.

test('contact: the election timer restarts from the arrival time, not the handling time, with a fresh value in [T, T+R]', (t) => {
  const node = followerOf('n2');
  node.advance(30);
  const arrived = node.time;
  node.advance(25);
  const outcome = node.peer('n2').appends({}, arrived);
  t.deepEqual(outcome.timers, ['+election']);
  t.true(node.remainingMs('election') >= T - 25 && node.remainingMs('election') < T + R - 25);
  t.deepEqual(node.state.contact, arrived);
  // With a rank the timeout is not random, so the difference is exactly 25 ms.
  node.peer('n2').appends({ rank: 0 }, arrived);
  t.true(isNear(node.remainingMs('election'), T + slot / 8 - 25));
});

test('contact: an AppendEntries with an earlier arrival time moves neither the last contact nor the lease back', (t) => {
  const node = followerOf('n2');
  const early = node.time;
  node.advance(30);
  const late = node.time;
  node.peer('n2').appends();
  node.peer('n2').appends({}, early);
  t.deepEqual(node.state.contact, late);
  t.true(node.remainingMs('election') >= T);
  node.advance(T - 1);
  t.is(node.peer('n3').asksPreVote().event('voteRefused').followerLeaseLeftMs, 1);
});

test('contact: an AppendEntries of the current term counts even if it fails the log check', (t) => {
  const node = followerOf('n2');
  node.advance(T - 1);
  const outcome = node.peer('n2').appends({ prev: at(1, 5), entries: [command(1, 6)] });
  t.false(outcome.message('appendEntriesReply').success);
  t.deepEqual(outcome.timers, ['+election']);
  node.advance(T - 1);
  t.is(node.peer('n3').asksPreVote().message('preVoteReply').reason, 'leaseLive');
});

test('contact: an AppendEntries of an earlier term changes neither the lease nor the election deadline', (t) => {
  const node = followerOf('n2', { term: 4 });
  node.advance(T - 1);
  t.deepEqual(node.peer('n2').appends({ term: 3 }).timers, []);
  node.advance(1);
  t.is(node.peer('n3').asksPreVote().message('preVoteReply').reason, null);
});

test('a new leader is reported once: further heartbeats of the same leader and term emit no event', (t) => {
  const node = followerOf('n2');
  t.deepEqual(node.peer('n2').appends().events, []);
  t.true(node.peer('n3').appends({ term: 2 }).has('leaderKnown'));
});

test('near miss: a heartbeat gap of at least 80 % of T is reported with its length, and a shorter one is not', (t) => {
  const node = followerOf('n2');
  node.advance(0.8 * T - 0.001);
  t.false(node.peer('n2').appends().has('heartbeatNearMiss'));
  node.advance(0.8 * T + 0.001);
  const nearMiss = node.peer('n2').appends().event('heartbeatNearMiss');
  t.true(isNear(nearMiss.gapMs, 0.8 * T + 0.001));
  t.true(isNear(nearMiss.share, 0.8 + 0.001 / T));
});

test('pitfall 25: leader contact ends an open pre-vote and resets k, so late grants do not depose the leader', (t) => {
  const node = followerOf('n2');
  node.fire('election');
  node.fire('preVote');
  node.fire('election');
  const round = node.state.round?.round;
  const grant = node.peer('n3').preVoteReply();
  const outcome = node.peer('n2').appends();
  t.like(outcome.event('roundLost'), { phase: 'preVote', reason: 'leaderHeard', round });
  t.deepEqual(node.armed(), ['election']);
  t.true(node.remainingMs('election') >= T);
  t.is(node.state.failedRounds, 0);
  t.deepEqual(node.receive(grant).effects, []);
  t.is(node.state.role, 'follower');
});

test('pitfall 25: leader contact cancels the backoff and starts a full election timeout', (t) => {
  const node = followerOf('n2');
  node.fire('election');
  node.fire('preVote');
  node.peer('n2').appends();
  t.true(node.remainingMs('election') >= T);
  t.deepEqual(node.armed(), ['election']);
});

test('a learner follows and appends without any timer', (t) => {
  const node = follower({ voters: ['n2', 'n3'], learners: ['n1'] });
  const outcome = node.peer('n2').appends({ term: 1, entries: [command(1, 1)], commit: 1 });
  t.true(outcome.message('appendEntriesReply').success);
  t.is(node.state.commitIndex, at(1, 1).index);
  t.deepEqual(outcome.timers, []);
});

// The log.

test('§5.3 log check, for every small log and position: success, a short log’s end, or the first index of the conflicting term', (t) => {
  for (const log of [[], [1], [1, 1], [1, 2, 2], [1, 1, 3, 3]]) {
    for (const index of [0, 1, 2, 3, 4, 5]) {
      for (const term of index === 0 ? [0] : [1, 2, 3]) {
        const node = followerOf('n2', { term: 3, log });
        const { success, hint } = node
          .peer('n2')
          .appends({ prev: at(term, index), entries: [command(3, index + 1)] })
          .message('appendEntriesReply');
        const own = index === 0 ? 0 : log[index - 1];
        t.is(success, own === term);
        if (own === term) t.is(hint, null);
        else if (own === undefined) t.deepEqual(hint, { term: null, index: at(0, log.length + 1).index });
        else t.deepEqual(hint, { term: asTerm(own), index: at(0, log.indexOf(own) + 1).index });
        if (own !== term) t.deepEqual(termsOf(node), log);
      }
    }
  }
});

test('a follower that lacks the acknowledged entry at which a heartbeat starts records the loss and leaves permanently', (t) => {
  for (const [log, prev] of [
    [[1, 1], at(1, 3)],
    [[1, 1, 1], at(2, 3)],
    [[], at(1, 1)],
  ] as const) {
    const node = followerOf('n2', { term: 3, votedFor: 'n2', log });
    const outcome = node.peer('n2').appends({ prev });
    t.deepEqual(outcome.event('storeLost'), { type: 'storeLost', index: prev.index });
    t.deepEqual(
      outcome.writes.map(({ hardState }) => hardState),
      [{ currentTerm: asTerm(3), votedFor: asNodeId('n2'), lost: true }],
    );
    const order = outcome.effects.map(({ type }) => type);
    t.true(order.indexOf('persist') < order.lastIndexOf('observe'), 'it is told behind the write');
    t.deepEqual(outcome.sent, []);
    t.deepEqual(node.armed(), []);
    t.deepEqual(node.peer('n3').asksVote({ term: 9 }).effects, []);
  }
});

test('§5.3 a follower replies after flushing the entries, and echoes term, position, count and send timestamp', (t) => {
  const node = followerOf('n2', { term: 2, log: [1] });
  const outcome = node.peer('n2').appends({ prev: at(1, 1), entries: commands([1, 2], 2), sentMs: 77 });
  t.deepEqual(
    outcome.writes.map(({ hardState, truncateFrom, entries }) => [hardState, truncateFrom, entries.length]),
    [[null, null, 2]],
  );
  const order = outcome.effects.map(({ type }) => type);
  t.true(order.indexOf('persist') < order.indexOf('send'));
  t.like(outcome.message('appendEntriesReply'), {
    success: true,
    term: 2,
    requestTerm: 2,
    prevLogIndex: 1,
    entryCount: 2,
    sent: { nowMs: 77 },
    hint: null,
  });
  t.deepEqual(termsOf(node), [1, 1, 2]);
});

test('pitfall 5: a later term and its entries are persisted in one write, before the reply', (t) => {
  const node = quietFollower({ term: 1, votedFor: 'n3' });
  const outcome = node.peer('n2').appends({ term: 4, entries: [command(4, 1)] });
  t.deepEqual(
    outcome.writes.map(({ hardState, entries }) => [hardState, entries.length]),
    [[{ currentTerm: asTerm(4), votedFor: null }, 1]],
  );
});

test('§5.3 a conflict truncates from the first entry that differs, in the same write', (t) => {
  const node = followerOf('n2', { term: 3, log: [1, 2, 2, 2] });
  const outcome = node.peer('n2').appends({ prev: at(1, 1), entries: commands([2, 3], 2) });
  t.deepEqual(
    outcome.writes.map(({ truncateFrom, entries }) => [
      truncateFrom,
      entries.map(({ index }) => Number(index)),
    ]),
    [[at(0, 3).index, [3]]],
  );
  t.deepEqual(termsOf(node), [1, 2, 3]);
});

test('§5.3 pitfall 24: a reordered older message that matches the log truncates nothing, writes nothing and keeps the commit index', (t) => {
  const node = followerOf('n2', { term: 1 });
  node.peer('n2').appends({ entries: commands([1, 1, 1]), commit: 3 });
  for (const late of [
    { entries: [command(1, 1)], commit: 1 },
    { entries: commands([1, 1, 1]), commit: 0 },
    { prev: at(1, 1), commit: 1 },
  ]) {
    const outcome = node.peer('n2').appends(late);
    t.true(outcome.message('appendEntriesReply').success);
    t.deepEqual(outcome.writes, []);
    t.false(outcome.has('committed'));
    t.deepEqual(termsOf(node), [1, 1, 1]);
    t.is(node.state.commitIndex, at(0, 3).index);
  }
});

test('§5.3 truncating at or below the commit index is a bug that stops the node; truncating just above it is allowed', (t) => {
  const node = followerOf('n2', { term: 2, log: [1, 1, 1] });
  node.peer('n2').appends({ prev: at(1, 2), commit: 2 });
  t.throws(() => node.peer('n2').appends({ prev: at(1, 1), entries: [command(2, 2)] }), {
    instanceOf: InvariantError,
    message: /truncates at 2, committed is 2/,
  });
  const other = followerOf('n2', { term: 2, log: [1, 1, 1] });
  other.peer('n2').appends({ prev: at(1, 2), commit: 2 });
  other.peer('n2').appends({ prev: at(1, 2), entries: [command(2, 3)] });
  t.deepEqual(termsOf(other), [1, 1, 2]);
});

test('§5.3 the commit index follows the leader’s, up to the last entry that this message verified', (t) => {
  for (const [prev, entries, commit, expected] of [
    [at(1, 1), [], 3, 1],
    [at(1, 3), [], 2, 2],
    [at(1, 1), commands([1, 1], 2), 9, 3],
    [at(1, 1), commands([1], 2), 9, 2],
    [at(1, 3), commands([1], 4), 9, 4],
    [at(0, 0), [], 3, 0],
  ] as const) {
    const node = followerOf('n2', { term: 1, log: [1, 1, 1] });
    const outcome = node.peer('n2').appends({ prev, entries, commit });
    t.is(node.state.commitIndex, at(0, expected).index);
    if (expected > 0) t.like(outcome.event('committed'), { index: expected, term: 1 });
  }
});

test('a follower that lacks entries the leader reports as committed has lost acknowledged data, and leaves permanently', (t) => {
  const node = followerOf('n2', { term: 1, log: [1, 1, 1] });
  const outcome = node.peer('n2').appends({ commit: 4 });
  t.like(outcome.event('storeLost'), { index: 4 });
  t.deepEqual(outcome.sent, []);
  t.false(node.state.participating);
});

test('§5.3 a mismatch commits nothing', (t) => {
  const node = followerOf('n2', { term: 2, log: [1, 1] });
  node.peer('n2').appends({ prev: at(2, 2), entries: [command(2, 3)], commit: 2 });
  t.is(node.state.commitIndex, at(0, 0).index);
});

// Configurations.

test('§4.2.2 a removed node campaigns until it knows that its removal is committed, because the commit may need it', (t) => {
  const removal = configurationEntry(1, 1, members(['n2', 'n3']));
  const node = followerOf('n2');
  const outcome = node.peer('n2').appends({ entries: [removal] });
  t.like(outcome.event('configurationInForce'), { index: 1 });
  t.deepEqual(node.armed(), ['election']);
  const noticed = followerOf('n2');
  noticed.exitOf('n2', { term: 1 });
  noticed.fire('election');
  noticed.peer('n3').appends({ term: 2, entries: [removal] });
  noticed.advance(2 * T);
  noticed.fire('election');
  t.deepEqual(noticed.armed(), ['preVote']);

  node.peer('n2').appends({ prev: at(1, 1), commit: 1 });
  t.deepEqual(node.armed(), []);
});

test('§4.2.2 a removal that arrives after its leader’s exit notice ends the removed node’s election round', (t) => {
  const node = followerOf('n2');
  node.exitOf('n2', { term: 1 });
  node.fire('election');
  t.not(node.state.round, null);
  const removal = configurationEntry(1, 1, members(['n2', 'n3']));
  node.peer('n2').appends({ entries: [removal], commit: 1 });
  t.is(node.state.round, null);
});

test('§4.1 truncating a configuration restores the previous one, and a node that is a voter again restarts its timer', (t) => {
  const node = followerOf('n2', { term: 1 });
  node.peer('n2').appends({ entries: [configurationEntry(1, 1, members(['n2', 'n3']))] });
  node.peer('n3').appends({ term: 2, entries: [command(2, 1)], commit: 1 });
  t.deepEqual(node.armed(), ['election']);
  t.true(node.remainingMs('election') >= T);
  t.is(node.state.log.configurations.length, 1);
});

test('§4.2.1 a promoted learner starts its election timer and grants a lease to the current leader', (t) => {
  const node = follower({ voters: ['n2', 'n3'], learners: ['n1'] });
  node.peer('n2').appends({ term: 1, entries: [configurationEntry(1, 1, members(['n1', 'n2', 'n3']))] });
  t.deepEqual(node.armed(), ['election']);
  t.true(node.remainingMs('election') >= T && node.remainingMs('election') < T + R);
  t.is(node.peer('n3').asksVote({ term: 2 }).message('voteReply').reason, 'leaseLive');
});

test('§4.2.1 a learner promoted by a message that arrives after the leader’s exit notice grants no lease', (t) => {
  const node = followerOf('n2', { voters: ['n2', 'n3'], learners: ['n1'] });
  node.exitOf('n2', { term: 1 });
  node.peer('n2').appends({ entries: [configurationEntry(1, 1, members(['n1', 'n2', 'n3']))] });
  t.deepEqual(node.armed(), ['election']);
  t.is(
    node
      .peer('n3')
      .asksPreVote({ lastLog: at(1, 1) })
      .message('preVoteReply').reason,
    null,
  );
});

test('a configuration entry that repeats the current configuration emits no event and restarts no timer', (t) => {
  const node = followerOf('n2');
  const outcome = node
    .peer('n2')
    .appends({ entries: [configurationEntry(1, 1, members(['n3', 'n2', 'n1']))] });
  t.false(outcome.has('configurationInForce'));
  t.deepEqual(outcome.timers, ['+election']);
});
