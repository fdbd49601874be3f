/** The pacing of a campaign: repeated requests and the backoff. */
import test from 'ava';
import { recordWriteLatency } from '../../../src/raft/extensions/disks.js';
import { candidate, follower, type TestNode } from '../harness.js';
import { isNear } from '../ranges.js';
import { h, r, slot, T, type Setup } from '../setup.js';

const voters = (count: number): string[] => Array.from({ length: count }, (_, place) => `n${place + 1}`);

/** A successor of n2 in a group of five. A `quorumMs` makes its links long. */
function successor({
  rank = 0,
  quorumMs = 0,
  ...setup
}: Setup & { rank?: number; quorumMs?: number } = {}): TestNode {
  const node = follower({ voters: voters(5), ...setup });
  const heartbeat = node.peer('n2').appendEntries({ term: 1, rank });
  node.receive(quorumMs === 0 ? heartbeat : { ...heartbeat, longLinks: { quorumMs } });
  return node;
}

const rounds = [
  ['a pre-vote', 'preVote', (node: TestNode) => node.fire('election')],
  ['a vote', 'vote', (node: TestNode) => node.stand()],
  ['a vote after a transfer', 'vote', (node: TestNode) => node.peer('n2').handsOver()],
  ['a vote after an exit notice', 'vote', (node: TestNode) => node.exitOf('n2', { term: 1 })],
] as const;
for (const [name, phase, open] of rounds) {
  test(`§5.1 ${name} repeats the same request to the silent voters, with doubling waits and its old deadline`, (t) => {
    const node = successor();
    const requests = open(node).sent;
    const deadline = node.timer(phase);
    node.peer('n3').repliesTo(phase);
    node.peer('n4').repliesTo(phase, { reason: 'staleLog' });
    for (const waitMs of [slot / 2, slot, 2 * slot]) {
      t.true(isNear(node.remainingMs('resend'), waitMs));
      const { sent, writes, events } = node.fire('resend');
      t.deepEqual([sent, writes, events], [requests.filter(({ to }) => to === 'n2' || to === 'n5'), [], []]);
    }
    if (node.state.round?.waitBegun === false) t.deepEqual(node.timer(phase), deadline);
    node.peer('n5').appends({ term: 2 });
    t.false(node.state.timers.resend.armed);
  });

  test(`rule resendVoteRequests off: ${name} sends its requests once`, (t) => {
    const node = successor({ rules: { resendVoteRequests: false } });
    t.is(open(node).sent.length, 4);
    t.false(node.state.timers.resend.armed);
  });
}

test('a request is overdue after the round trip to a quorum, and in a vote after two write times more', (t) => {
  const node = successor({ quorumMs: 40 });
  recordWriteLatency(node.state, node.state.id, 7);
  node.fire('election');
  t.true(isNear(node.remainingMs('resend'), 45 + slot / 2));
  node.advance(40);
  for (const id of ['n3', 'n4']) node.peer(id).repliesToPreVote();
  t.true(isNear(node.remainingMs('resend'), 45 + 14 + slot / 2));
});

test('a node that never had a leader waits a heartbeat interval for its first replies, and then as long as they took', (t) => {
  const node = follower();
  node.fire('election');
  t.true(node.remainingMs('resend') > h);
  node.advance(8);
  node.peer('n2').repliesToPreVote();
  t.true(isNear(node.remainingMs('resend'), 9 + slot / 2));
});

test('regression: failed rounds with a reply lengthen the next up to an adaptive maximum, and requests are repeated within T', (t) => {
  const adaptiveTimeout = { minMs: T, maxMs: 20 * T, holdMs: 0, halfLifeMs: T };
  const node = successor({ options: { adaptiveTimeout, electionJitterMs: 0 } });
  node.fire('election');
  for (const timeouts of [1, 8, 20, 1]) {
    t.true(isNear(node.remainingMs('preVote'), timeouts * T));
    if (timeouts < 20) node.peer('n3').repliesToPreVote();
    node.fire('preVote');
    node.fire('election');
  }
  for (let repeats = 0; repeats < 10; repeats += 1) node.fire('resend');
  t.true(isNear(node.remainingMs('resend'), T));
});

test('a round outlasts the round trip to a quorum, even if that exceeds T', (t) => {
  const node = successor({ quorumMs: 3 * T });
  node.fire('election');
  t.true(node.remainingMs('preVote') > 3 * T);
});

for (const [count, replyMs, rangeMs] of [
  [5, 1, r],
  [5, 60, 60],
  [45, 60, 300],
] as const) {
  test(`the first backoff of ${count} nodes is up to ${rangeMs} ms if the first refusal takes ${replyMs} ms`, (t) => {
    const waitsMs = Array.from({ length: 20 }, (_, seed) => {
      const node = successor({ seed, voters: voters(count) });
      node.fire('election');
      for (const [id, afterMs] of [
        ['n3', replyMs],
        ['n4', 30],
      ] as const) {
        node.advance(afterMs);
        node.peer(id).repliesToPreVote({ reason: 'staleLog' });
      }
      node.fire('preVote');
      return node.remainingMs('election');
    });
    t.true(Math.max(...waitsMs) <= rangeMs && Math.max(...waitsMs) > 0.7 * rangeMs, waitsMs.join(' '));
  });
}

test('a slow vote raises the winner’s adaptive timeout, unless the winner itself was stalled', (t) => {
  const adaptiveTimeout = { minMs: T, maxMs: 20 * T, holdMs: T, halfLifeMs: T };
  const isRaised = [2 * T, 1].map((runningMs) => {
    const node = candidate({ options: { adaptiveTimeout } });
    node.advance(2 * T, runningMs);
    return node.peer('n2').repliesToVote().has('timeoutChanged');
  });
  t.deepEqual(isRaised, [true, false]);
});
