/** Rivals that campaign at about the same time. */
import test from 'ava';
import { follower, type TestNode } from '../harness.js';
import { isNear } from '../ranges.js';
import { at, h, slot, T, type Setup } from '../setup.js';

const voters = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** n3, which follows n5 over links with a round trip of 8 ms. */
function successor(setup: Setup = {}): TestNode {
  const node = follower({ id: 'n3', voters, ...setup });
  node.receive({
    ...node.peer('n5').appendEntries({ term: 1, rank: 2 }),
    longLinks: { quorumMs: 8 },
  });
  return node;
}

const waitMs = 2 * 9 + slot;

/** Whether the node abandons its pre-vote when the rival's request arrives. */
function yields(node: TestNode, rival: string): boolean {
  if (node.state.round === null) node.fire('election');
  return node
    .peer(rival)
    .asksPreVote({ lastLog: at(0, 0) })
    .has('roundLost');
}

for (const [kind, isReplica] of [
  ['a cluster’s node', false],
  ['a replica', true],
] as const) {
  test(`regression: ${kind} abandons its pre-vote for two round trips, once for each lower id`, (t) => {
    const node = successor({ isReplica });
    t.false(yields(node, 'n4'));
    t.true(yields(node, 'n2'));
    t.true(isNear(node.remainingMs('election'), waitMs));
    t.deepEqual([yields(node, 'n2'), yields(node, 'n1')], [false, true]);
    node.stand();
    node.fire('vote');
    t.true(yields(node, 'n2'), 'again after its own candidacy');
  });

  test(`regression: ${kind} also yields in the first election, where it knows no round trip`, (t) => {
    const node = follower({ id: 'n2', isReplica });
    t.true(yields(node, 'n1'));
    t.true(node.remainingMs('election') > 2 * h);
  });
}

test('a round stays open beside a stale rival, without ranks, if a script asked for it, and in a vote', (t) => {
  t.false(yields(successor({ term: 1, log: [1] }), 'n1'));
  t.false(yields(successor({ rules: { rankedSuccessors: false } }), 'n1'));
  const staged = successor();
  staged.step({ type: 'campaign', id: 1000, requestId: 7 });
  t.false(yields(staged, 'n1'));
  const voting = successor();
  voting.stand();
  t.false(yields(voting, 'n1'));
});

test('a granted pre-vote postpones the voter’s campaign once, and a refused one never', (t) => {
  const node = successor({ term: 1, log: [1] });
  const postponedMs = (lastLog = at(1, 1)): number => {
    const beforeMs = node.remainingMs('election');
    node.peer('n4').asksPreVote({ lastLog });
    return Math.round(node.remainingMs('election') - beforeMs);
  };
  node.advance(T);
  t.deepEqual([postponedMs(at(0, 0)), postponedMs(), postponedMs()], [0, waitMs, 0]);
  node.peer('n5').appends({ rank: 2 });
  node.advance(T);
  t.is(postponedMs(), slot, 'again after a heartbeat');
});
