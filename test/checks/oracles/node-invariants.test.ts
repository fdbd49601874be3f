/** Violates each invariant once, to prove that the checker detects it. */
import test from 'ava';
import { asLogIndex, asNodeId } from '../../../src/raft/brands.js';
import type { TimerName } from '../../../src/raft/inputs.js';
import { brokenInvariants } from '../../../src/checks/oracles/node-invariants.js';
import type { RaftState } from '../../../src/raft/state.js';
import { candidate, follower, followerOf, leader, type TestNode } from '../../raft/harness.js';

const timerNames: readonly TimerName[] = ['election', 'preVote', 'vote', 'heartbeat', 'quorumCheck'];

function inPreVote(): TestNode {
  const node = follower();
  node.fire('election');
  return node;
}

function outOfStore(): TestNode {
  const node = followerOf('n2');
  node.storeFails();
  return node;
}

const kinds = [
  ['a follower', () => followerOf('n2')],
  ['a follower in a pre-vote', inPreVote],
  ['a candidate', candidate],
  ['a leader', leader],
  ['a learner', () => follower({ voters: ['n2'], learners: ['n1'] })],
  ['a node whose store failed', outOfStore],
] as const;

for (const [name, make] of kinds) {
  test(`${name}: the checker detects any timer that is wrongly armed or cleared`, (t) => {
    t.deepEqual(brokenInvariants(make().state), []);
    for (const timer of timerNames) {
      const { state } = make();
      state.timers[timer].armed = !state.timers[timer].armed;
      t.regex(brokenInvariants(state).join('; '), /timers: /u, timer);
    }
  });
}

for (const [sentence, who, make, breakIt] of [
  ['exactly the leader has leadership state', 'a leader', leader, (state) => (state.leadership = null)],
  [
    'exactly the leader has leadership state',
    'a candidate',
    candidate,
    (state) => (state.leadership = leader().state.leadership),
  ],
  [
    'a leader follows itself',
    'a leader',
    leader,
    (state) => (state.leaderId = state.termLeader = asNodeId('n2')),
  ],
  [
    'a candidate follows nobody',
    'a candidate',
    candidate,
    (state) => (state.leaderId = state.termLeader = asNodeId('n2')),
  ],
  [
    'a candidate or leader voted for itself',
    'a candidate',
    candidate,
    (state) => (state.votedFor = asNodeId('n2')),
  ],
  ['a candidate or leader voted for itself', 'a leader', leader, (state) => (state.votedFor = null)],
  [
    'only a candidate has an open vote',
    'a follower',
    follower,
    (state) => (state.round = candidate().state.round),
  ],
  [
    'only a follower has an open pre-vote',
    'a candidate',
    candidate,
    (state) => (state.round = inPreVote().state.round),
  ],
  ['an open pre-vote has its timer', 'a pre-vote', inPreVote, (state) => (state.round = null)],
  ['commitIndex is within the log', 'a follower', follower, (state) => (state.commitIndex = asLogIndex(1))],
  [
    'no turn ends with an unwritten term or vote',
    'a follower',
    follower,
    (state) => (state.hardStateDirty = true),
  ],
  [
    'the followed leader leads the current term',
    'a follower with a leader',
    () => followerOf('n2'),
    (state) => (state.termLeader = null),
  ],
  [
    'a leader with unfinished membership work has `isChanging` set',
    'a leader whose configuration is not committed',
    leader,
    ({ leadership }) => Object.assign(leadership ?? {}, { isChanging: false }),
  ],
] as const satisfies readonly (readonly [string, string, () => TestNode, (state: RaftState) => unknown])[]) {
  test(`the checker detects a violation at ${who}: ${sentence}`, (t) => {
    const { state } = make();
    breakIt(state);
    t.true(brokenInvariants(state).includes(sentence));
  });
}

test('the timers a leader should have depend on the rule quorumCheck', (t) => {
  const { state } = leader({ rules: { quorumCheck: false } });
  t.deepEqual(brokenInvariants(state), []);
  state.timers.quorumCheck.armed = true;
  t.is(brokenInvariants(state).length, 1);
});
