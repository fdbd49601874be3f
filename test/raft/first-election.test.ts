/** Rivals in a group's first election, when no leader has ranked them yet. */
import test from 'ava';
import { at, follower, h, T, type Setup, type TestNode } from './harness.js';

const four = { voters: ['n1', 'n2', 'n3', 'n4'] };

/** Returns the wait of a candidate that two peers refuse after `replyMs`. */
function waitAfterRefusals(node: TestNode, replyMs = 20, granting: readonly string[] = []): number {
  node.stand();
  node.advance(replyMs);
  for (const id of granting) node.peer(id).repliesToVote();
  for (const id of ['n2', 'n3']) node.peer(id).repliesToVote({ reason: 'votedForAnother' });
  return node.remainingMs('election');
}

test('regression: the loser of the first election waits for the winner’s heartbeat instead of deposing it', (t) => {
  for (let seed = 0; seed < 20; seed += 1) t.true(waitAfterRefusals(follower({ seed })) > 2 * 20);
  t.true(waitAfterRefusals(follower(four)) > 2 * 20, 'the silent voter may have elected the rival');
  t.true(waitAfterRefusals(follower(), 0.9 * T) <= 2 * T);
});

test('regression: a refused candidate waits for a rival that has not replied yet', (t) => {
  const node = follower();
  node.stand();
  node.advance(10);
  node.peer('n2').repliesToVote({ reason: 'votedForAnother' });
  t.true(node.state.round?.waitBegun);
  t.true(node.remainingMs('vote') > 2 * 10);
});

test('a loser only backs off if no rival can have won, if it has had a leader, or without ranks', (t) => {
  t.true(waitAfterRefusals(follower(four), 20, ['n4']) <= 20);
  t.true(waitAfterRefusals(follower({ rules: { rankedSuccessors: false } })) <= 20);
  const led = follower();
  led.peer('n2').appends({ term: 1 });
  t.true(waitAfterRefusals(led) <= 20);
});

function replica(setup: Setup = {}): TestNode {
  return follower({ id: 'n2', isReplica: true, ...setup });
}

/** Whether the node abandons its pre-vote when the rival's request arrives. */
function yields(node: TestNode, rival: string): boolean {
  node.fire('election');
  return node
    .peer(rival)
    .asksPreVote({ lastLog: at(0, 0) })
    .has('roundLost');
}

test('regression: of two replicas that connect during their first pre-votes, only one becomes a candidate', (t) => {
  const node = replica();
  t.true(yields(node, 'n1'));
  t.deepEqual(node.armed(), ['election']);
  t.true(node.remainingMs('election') > 2 * h);
  t.false(yields(node, 'n1'), 'a rival that cannot win gets one chance');
  t.false(yields(replica(), 'n3'));
});

test('a pre-vote stays open beside a stale rival, after a leader, without ranks, and in a cluster', (t) => {
  t.false(yields(replica({ term: 1, log: [1] }), 'n1'));
  const led = replica();
  led.peer('n3').appends({ term: 1 });
  t.false(yields(led, 'n1'));
  t.false(yields(replica({ rules: { rankedSuccessors: false } }), 'n1'));
  t.false(yields(follower({ id: 'n2' }), 'n1'));
});
