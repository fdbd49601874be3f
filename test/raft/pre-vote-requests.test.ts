/** The voter's side of a pre-vote, which binds the voter to nothing. */
import test from 'ava';
import { asTerm } from '../../src/raft/brands.js';
import { candidate, follower, followerOf, leader, quietFollower } from './harness.js';
import { at, R, slot, T } from './setup.js';
import { changesNothing, leaderReplied, reasonFor, refusal } from './voter.js';

test('§9.6 pre-vote: a request that fails two checks is rejected for the earlier one', (t) => {
  t.is(refusal('preVote', leader({ log: [1] }), 'n9', 0), 'notInConfiguration');
  t.is(refusal('preVote', leader({ log: [1] }), 'n2', 0), 'staleTerm');
  t.is(refusal('preVote', leader({ log: [1] }), 'n2', 9), 'leaderActive');
  t.is(refusal('preVote', followerOf('n2', { log: [1] }), 'n9', 0), 'notInConfiguration');
  t.is(refusal('preVote', followerOf('n2', { log: [1] }), 'n3', 1), 'staleTerm');
  t.is(refusal('preVote', followerOf('n2', { log: [1] }), 'n3', 9), 'leaseLive');
  t.is(refusal('preVote', quietFollower({ term: 1, log: [1] }), 'n3', 9), 'staleLog');
});

test('§9.6 a follower, candidate or leader rejects a pre-vote for a term not above its own, and returns its own term', (t) => {
  for (const [node, term] of [
    [quietFollower({ term: 5 }), 5],
    [quietFollower({ term: 5 }), 4],
    [candidate(), 1],
    [leader(), 1],
  ] as const) {
    const reply = node
      .peer('n2')
      .asksPreVote({ term, lastLog: at(9, 9) })
      .message('preVoteReply');
    t.like(reply, { reason: 'staleTerm', requestTerm: term, term: node.state.currentTerm });
  }
});

test('§9.6 pre-vote changes nothing at a follower without ranks, granted or refused: no term, vote, leader, timer or draw', (t) => {
  for (const lastLog of [at(1, 1), at(0, 0)]) {
    const node = quietFollower({ term: 1, log: [1], rules: { rankedSuccessors: false } });
    changesNothing(t, node, () => node.peer('n2').asksPreVote({ term: 8, lastLog }));
  }
});

test('§9.6 pre-vote changes nothing at a follower in a pre-vote of its own', (t) => {
  const node = follower();
  node.fire('election');
  const outcome = changesNothing(t, node, () => node.peer('n2').asksPreVote({ term: 8 }));
  t.is(reasonFor(outcome), null);
});

test('§9.6 pre-vote changes nothing at a candidate, which has no lease: it grants a later term', (t) => {
  const node = candidate();
  const outcome = changesNothing(t, node, () => node.peer('n2').asksPreVote());
  t.is(reasonFor(outcome), null);
});

test('§9.6 a granted pre-vote is not binding: the same follower grants two candidates', (t) => {
  const node = quietFollower({ term: 1 });
  t.is(reasonFor(node.peer('n2').asksPreVote()), null);
  t.is(reasonFor(node.peer('n3').asksPreVote()), null);
});

test('§6.2 a leader whose quorum check is due at a pre-vote steps down, keeps its term and vote, and then compares logs', (t) => {
  for (const [lastLog, reason] of [
    [at(1, 1), null],
    [at(0, 0), 'staleLog'],
  ] as const) {
    const node = leaderReplied(T);
    const outcome = node.peer('n3').asksPreVote({ lastLog });
    t.is(reasonFor(outcome), reason);
    t.like(outcome.event('steppedDown'), { from: 'leader', reason: 'quorumLost', term: 1 });
    t.deepEqual(
      [node.state.role, node.state.currentTerm, node.state.votedFor],
      ['follower', asTerm(1), node.state.id],
    );
    t.deepEqual(outcome.writes, []);
    // A granted pre-vote adds the wait of the tie-break.
    t.true(
      node.remainingMs('election') >= T &&
        node.remainingMs('election') <= T + R + (reason === null ? slot : 0),
    );
  }
});

test('a pre-vote for a stale term does not make a leader step down, however old its quorum contact', (t) => {
  const node = leaderReplied(2 * T);
  t.is(reasonFor(node.peer('n3').asksPreVote({ term: 1 })), 'staleTerm');
  t.is(node.state.role, 'leader');
});

for (const [reason, term] of [
  ['staleTerm', 1],
  ['leaderActive', 2],
] as const) {
  test(`a leader that rejects a pre-vote for ${reason} sends the peer a heartbeat and resends its missing entries`, (t) => {
    const node = leader();
    const outcome = node.peer('n3').asksPreVote({ term });
    t.is(reasonFor(outcome), reason);
    const [heartbeat, batch] = outcome.all('appendEntries');
    t.like(heartbeat, { to: 'n3', entries: [], prevLog: at(0, 0) });
    t.like(batch, { to: 'n3', prevLog: at(0, 0) });
    t.is(batch?.entries.length, 1);
    t.deepEqual(
      outcome.sent.map(({ to }) => to),
      ['n3', 'n3', 'n3'],
    );
  });
}

test('a leader resends nothing to a non-member, or after rejecting a pre-vote on membership grounds', (t) => {
  const node = leader();
  t.deepEqual(
    node
      .peer('n9')
      .asksPreVote({ lastLog: at(8, 8) })
      .all('appendEntries'),
    [],
  );
  t.deepEqual(
    node
      .peer('n9')
      .asksPreVote({ lastLog: at(0, 0) })
      .all('appendEntries'),
    [],
  );
});

test('follower that refuses a pre-vote replicates nothing', (t) => {
  t.deepEqual(followerOf('n2').peer('n3').asksPreVote().all('appendEntries'), []);
});
