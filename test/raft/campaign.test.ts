/** A script makes a node campaign. */
import test from 'ava';
import { step } from '../../src/raft/step.js';
import { candidate, follower, followerOf, leader, quietFollower, type TestNode } from './harness.js';
import type { Outcome } from './outcome.js';

const campaign = (node: TestNode): Outcome => node.step({ type: 'campaign', id: 1000, requestId: 7 });

for (const phase of ['preVote', 'vote'] as const) {
  test(`campaign: a follower with a live lease opens a ${phase} round, and names it in its reply`, (t) => {
    const node = followerOf('n2', { rules: { preVote: phase === 'preVote' } });
    const outcome = campaign(node);
    t.like(outcome.event('campaignRequested'), { leaderId: 'n2' });
    t.like(outcome.event('roundOpened'), { phase });
    t.deepEqual(outcome.replies, [{ type: 'campaigning', round: outcome.event('roundOpened').round }]);
    t.is(node.state.leaderId, null);
  });
}

test('campaign: an open pre-vote or vote times out, and a new round starts', (t) => {
  const asking = quietFollower();
  campaign(asking);
  for (const node of [asking, candidate()]) {
    const open = node.state.round?.round;
    const outcome = campaign(node);
    t.like(outcome.event('roundLost'), { round: open, reason: 'timedOut' });
    t.deepEqual([node.state.role, node.armed()], ['follower', ['preVote']]);
  }
});

test('campaign: a leader, a non-voter and a failed node reply and do nothing else', (t) => {
  const failed = follower();
  failed.storeFails();
  for (const [node, type] of [
    [leader(), 'alreadyLeader'],
    [follower({ voters: ['n2', 'n3'], learners: ['n1'] }), 'notVoter'],
    [failed, 'storeFailed'],
  ] as const) {
    const outcome = campaign(node);
    t.like(outcome.replies, [{ type }]);
    t.deepEqual([outcome.sent, outcome.events], [[], []]);
  }
});

test('campaign: a replica keeps its lease', (t) => {
  const node = followerOf('n2');
  const state = { ...node.state, isReplica: true };
  step(state, { type: 'campaign', id: 1000, requestId: 7 }, node.time);
  t.like(state, { round: null, followerLeaseUntilMs: node.state.followerLeaseUntilMs });
});
