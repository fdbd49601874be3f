/** The voter's side of a vote, which changes its term, its stored vote and its timer. */
import test from 'ava';
import { asTerm } from '../../src/raft/brands.js';
import { candidate, follower, followerOf, leader, quietFollower } from './harness.js';
import { isNear } from './ranges.js';
import { at, R, T } from './setup.js';
import { changesNothing, leaderReplied, reasonFor, refusal, replyTo } from './voter.js';

test('§5.2 vote: a request that fails two checks is rejected for the earlier one', (t) => {
  t.is(refusal('vote', leader({ log: [1] }), 'n9', 0), 'notInConfiguration');
  t.is(refusal('vote', leader({ log: [1] }), 'n2', 0), 'staleTerm');
  t.is(refusal('vote', leader({ log: [1] }), 'n2', 9), 'leaderActive');
  t.is(refusal('vote', followerOf('n2', { log: [1] }), 'n9', 0), 'notInConfiguration');
  t.is(refusal('vote', followerOf('n2', { log: [1] }), 'n3', 0), 'staleTerm');
  t.is(refusal('vote', followerOf('n2', { log: [1] }), 'n3', 1), 'leaseLive');
  t.is(refusal('vote', quietFollower({ term: 2, votedFor: 'n2', log: [1] }), 'n3', 2), 'votedForAnother');
  t.is(refusal('vote', quietFollower({ term: 2, log: [1] }), 'n3', 2), 'staleLog');
});

test('§5.1 vote of an earlier term is refused with the later term, and changes nothing', (t) => {
  const node = quietFollower({ term: 5 });
  const outcome = changesNothing(t, node, () => node.peer('n2').asksVote({ term: 4, lastLog: at(9, 9) }));
  t.like(replyTo(outcome), { reason: 'staleTerm', term: 5, requestTerm: 4 });
});

test('§5.2 pitfall 5: term and vote are persisted in one write, before the reply is sent', (t) => {
  const outcome = quietFollower({ term: 2 }).peer('n2').asksVote({ term: 6 });
  t.deepEqual(
    outcome.writes.map(({ hardState }) => hardState),
    [{ currentTerm: asTerm(6), votedFor: replyTo(outcome).to }],
  );
  const order = outcome.effects.map(({ type }) => type);
  t.true(order.indexOf('persist') < order.indexOf('send'));
});

test('§5.2 a node grants one vote per term, first come first served, and repeats it to the same candidate without a write', (t) => {
  const node = quietFollower({ term: 1 });
  t.is(reasonFor(node.peer('n2').asksVote({ term: 2 })), null);
  const again = changesNothing(t, node, () => node.peer('n2').asksVote({ term: 2 }));
  t.is(reasonFor(again), null);
  t.is(reasonFor(changesNothing(t, node, () => node.peer('n3').asksVote({ term: 2 }))), 'votedForAnother');
});

test('§5.2 a vote outlives a restart: the other candidate of the term is refused', (t) => {
  const node = quietFollower({ term: 2, votedFor: 'n2' });
  t.is(reasonFor(node.peer('n3').asksVote({ term: 2 })), 'votedForAnother');
  t.is(reasonFor(node.peer('n2').asksVote({ term: 2 })), null);
});

test('§5.2 a candidate rejects a rival in its own term, and adopts a later term', (t) => {
  const node = candidate();
  t.is(reasonFor(changesNothing(t, node, () => node.peer('n2').asksVote({ term: 1 }))), 'votedForAnother');
  const outcome = node.peer('n2').asksVote({ term: 2 });
  t.is(reasonFor(outcome), null);
  t.is(node.state.role, 'follower');
  t.like(outcome.event('steppedDown'), { from: 'candidate', reason: 'higherTerm' });
  t.like(outcome.event('roundLost'), { phase: 'vote', reason: 'higherTerm' });
});

test('§5.2 a granted vote re-arms the election timer from [T, T+R]', (t) => {
  const node = quietFollower({ term: 1 });
  const outcome = node.peer('n2').asksVote();
  t.deepEqual(outcome.timers, ['+election']);
  t.true(node.remainingMs('election') >= T && node.remainingMs('election') <= T + R);
});

test('pitfall 7: rejecting a candidate with a later term and an older log advances the term but resets no timer', (t) => {
  const node = quietFollower({ term: 1, log: [1] });
  const outcome = node.peer('n2').asksVote({ term: 3, lastLog: at(0, 0) });
  t.is(reasonFor(outcome), 'staleLog');
  t.deepEqual(outcome.timers, []);
  t.is(node.state.currentTerm, asTerm(3));
});

test('pitfall 6: a later term is adopted and persisted with a cleared vote before the log check and the rejection', (t) => {
  const node = quietFollower({ term: 1, votedFor: 'n3', log: [1] });
  const outcome = node.peer('n2').asksVote({ term: 3, lastLog: at(0, 0) });
  t.like(replyTo(outcome), { reason: 'staleLog', term: 3 });
  t.deepEqual(
    outcome.writes.map(({ hardState }) => hardState),
    [{ currentTerm: asTerm(3), votedFor: null }],
  );
  t.like(outcome.event('termAdopted'), { term: 3, from: 'n2' });
});

test('§5.2 granting a vote ends the voter’s own open pre-vote round', (t) => {
  const node = follower();
  node.fire('election');
  const outcome = node.peer('n2').asksVote({ term: 1 });
  t.is(reasonFor(outcome), null);
  t.is(node.state.round, null);
  t.deepEqual(node.armed(), ['election']);
  t.true(node.remainingMs('election') >= T);
});

test('granting a first vote in the current term ends the voter’s open pre-vote round', (t) => {
  const node = quietFollower({ term: 2 });
  node.fire('election');
  const outcome = node.peer('n2').asksVote({ term: 2 });
  t.is(reasonFor(outcome), null);
  t.like(outcome.event('roundLost'), { phase: 'preVote', reason: 'votedForAnother' });
  t.deepEqual(node.armed(), ['election']);
});

test('§5.4.1 a rejected vote request of a later term ends an open pre-vote and starts the backoff', (t) => {
  const node = follower({ log: [1] });
  node.fire('election');
  const outcome = node.peer('n2').asksVote({ term: 4, lastLog: at(0, 0) });
  t.is(reasonFor(outcome), 'staleLog');
  const lost = outcome.event('roundLost');
  t.like(lost, { phase: 'preVote', reason: 'higherTerm' });
  t.deepEqual(node.armed(), ['election']);
  t.true(isNear(node.remainingMs('election'), lost.retryInMs ?? NaN));
});

test('§6.2 a leader with expired quorum contact steps down on a vote request of a later term, and its proposals end as unknown', (t) => {
  const node = leaderReplied(T - 1);
  node.propose('x');
  node.advance(1);
  const outcome = node.peer('n3').asksVote({ lastLog: at(8, 8) });
  t.is(reasonFor(outcome), null);
  t.deepEqual(outcome.replies, [{ type: 'outcomeUnknown' }]);
  t.deepEqual(node.armed(), ['election']);
});

test('a vote event reports the time since leader contact on both clocks, and a stall shortens the running time', (t) => {
  const node = followerOf('n2');
  node.advance(2 * T, 10);
  const { events } = node.peer('n3').asks('preVote');
  t.like(events[0], { type: 'voteRefused', silentMs: 10, sharedSilentMs: 2 * T });
});

test('a heartbeat that waits in the mailbox extends the lease, which refuses a vote too', (t) => {
  const node = followerOf('n2');
  node.advance(T - 1);
  node.fire('election', node.time);
  t.is(reasonFor(node.peer('n3').asksVote()), 'leaseLive');
});
