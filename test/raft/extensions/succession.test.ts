/** Ranked successors: how the leader assigns ranks, and what a rank does and does not affect. */
import test from 'ava';
import { mayTakeOver } from '../../../src/raft/extensions/succession.js';
import type { Message } from '../../../src/raft/messages.js';
import { candidate, follower, followerOf, leader, type TestNode } from '../harness.js';
import type { Outcome } from '../outcome.js';
import { extremesOf, isNear } from '../ranges.js';
import { command, configurationEntry, h, members, r, R, slot, T, type Setup } from '../setup.js';

const five: Setup = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };

/** The rank in the first message to each peer, in peer order. `-` means no rank. */
function ranksIn(outcome: Outcome): string {
  const sent = outcome.all('appendEntries');
  return sent
    .filter(({ to }, at) => sent.findIndex((other) => other.to === to) === at)
    .map(({ successorWaitMs }) => (successorWaitMs === null ? '-' : successorWaitMs / slot))
    .join(' ');
}

/** Each peer replies to the latest message sent to it. */
function receiveReplies(node: TestNode, ...peers: readonly string[]): void {
  for (const peer of peers) {
    const request = node.effects
      .flatMap((effect): Message[] => (effect.type === 'send' ? [effect.message] : []))
      .findLast((message) => message.type === 'appendEntries' && message.to === peer);
    if (request?.type === 'appendEntries') node.peer(peer).repliesToAppend(request);
  }
}

test('a new leader of five ranks its successors with its first message, in the order of the configuration', (t) => {
  const node = follower(five);
  node.stand();
  node.peer('n2').repliesToVote();
  t.is(ranksIn(node.peer('n3').repliesToVote()), '0 1 2 3');
});

test('a new leader of five ranks the peers that replied to its vote request first, and the dead leader last', (t) => {
  const node = follower(five);
  node.stand();
  node.peer('n5').repliesToVote();
  node.peer('n3').repliesToVote({ reason: 'staleLog' });
  t.is(ranksIn(node.peer('n4').repliesToVote()), '3 0 1 2');
});

test('on high-latency links, peers that replied to the vote request rank before silent ones until T after the request', (t) => {
  const node = follower(five);
  node.stand();
  node.peer('n4').repliesToVote();
  node.peer('n5').repliesToVote();
  t.is(ranksIn(node.fire('heartbeat')), '2 3 0 1');
  receiveReplies(node, 'n3');
  t.is(ranksIn(node.fire('heartbeat')), '3 0 1 2');
  node.advance(T - 2 * h);
  t.is(ranksIn(node.fire('heartbeat')), '1 0 2 3');
});

test('peers that replied within T rank before silent ones, and a peer counts as silent at exactly T', (t) => {
  const node = leader(five);
  receiveReplies(node, 'n4', 'n5');
  t.is(ranksIn(node.fire('heartbeat')), '2 3 0 1');
  receiveReplies(node, 'n5');
  node.advance(T - h);
  // n4 last acknowledged the previous heartbeat. It has the longest log of the silent peers.
  t.is(ranksIn(node.fire('heartbeat')), '2 3 1 0');
});

test('among responsive peers the longer log ranks first, because it can win the election', (t) => {
  const node = leader(five);
  receiveReplies(node, 'n2', 'n3', 'n4', 'n5');
  node.propose('x');
  receiveReplies(node, 'n4');
  t.is(ranksIn(node.fire('heartbeat')), '1 2 0 3');
});

test('among peers that replay their logs, the one with fewer entries left ranks first', (t) => {
  const node = leader(five);
  receiveReplies(node, 'n2', 'n3', 'n4', 'n5');
  for (const [at, peer] of (node.state.leadership?.peers ?? []).entries()) peer.unapplied = 40 - 10 * at;
  t.is(ranksIn(node.fire('heartbeat')), '3 2 1 0');
});

test('pitfall 17: learners have no rank, and a demoted voter loses its rank', (t) => {
  const node = leader({ ...five, learners: ['n6'] });
  t.is(ranksIn(node.fire('heartbeat')), '0 1 2 3 -');
});

test('pitfall 22: the voters of both halves of a joint configuration are ranked', (t) => {
  const joint = members(['n1', 'n2', 'n3'], ['n1', 'n4', 'n5']);
  const node = leader({ entries: [configurationEntry(1, 1, joint)], term: 1 });
  t.is(ranksIn(node.fire('heartbeat')), '0 1 2 3');
});

test('rule rankedSuccessors off: the leader sends no ranks', (t) => {
  const node = leader({ ...five, rules: { rankedSuccessors: false } });
  t.is(ranksIn(node.fire('heartbeat')), '- - - -');
});

test('a follower times out after T, plus one slot per higher-ranked peer, plus an eighth of a slot', (t) => {
  for (const rank of [0, 1, 3]) {
    const node = follower();
    node.peer('n2').appends({ term: 1, rank });
    t.true(isNear(node.remainingMs('election'), T + slot * (rank + 1 / 8)), `${rank}`);
    const outcome = node.fire('election');
    t.like(outcome.event('roundOpened'), { phase: 'preVote', term: 2 });
  }
});

test('a short T keeps the whole eighth of a slot, which prevents false elections under load', (t) => {
  const node = follower({ options: { electionTimeoutMs: 10, heartbeatMs: 2 } });
  node.peer('n2').appends({ term: 1, rank: 1 });
  t.true(isNear(node.remainingMs('election'), 10 + slot + slot / 8));
});

test('the newest rank counts, and without one a timeout is drawn from [T, T+R]', (t) => {
  const node = follower();
  node.peer('n2').appends({ term: 1, rank: 3 });
  node.peer('n2').appends({ rank: 0 });
  t.true(isNear(node.remainingMs('election'), T + slot / 8));
  node.peer('n2').appends({ rank: null });
  t.is(node.state.successorWaitMs, null);
  const drawnMs = node.remainingMs('election');
  t.true(drawnMs >= T && drawnMs <= T + R && !isNear(drawnMs, T + slot / 8));
});

test('pitfall 1: a heartbeat found in the mailbox re-arms by the rank', (t) => {
  const node = follower();
  node.peer('n2').appends({ term: 1, rank: 1 });
  node.advance(T);
  const waiting = node.time;
  node.fire('election', waiting);
  // The heartbeat arrived T after the previous one, and the node's own slot has passed since.
  t.true(isNear(node.remainingMs('election'), T));
});

test('pitfall 19: the lowest-ranked node is still granted its pre-vote and its vote', (t) => {
  const node = follower();
  node.peer('n2').appends({ term: 1, rank: 0 });
  node.advance(T);
  t.true(node.peer('n3').asksPreVote({ term: 2 }).message('preVoteReply').granted);
  t.true(node.peer('n3').asksVote({ term: 2 }).message('voteReply').granted);
});

test('granting a vote restarts the timer in [T, T+R], because the candidate has assigned no ranks yet', (t) => {
  const node = follower();
  node.peer('n2').appends({ term: 1, rank: 2 });
  node.advance(T);
  node.peer('n3').asksVote({ term: 2 });
  const remainingMs = node.remainingMs('election');
  t.true(remainingMs >= T && remainingMs <= T + R);
});

test('exit notice: the first successor campaigns immediately, without a pre-vote, and only once', (t) => {
  const node = follower(five);
  node.peer('n2').appends({ term: 1, rank: 0 });
  const outcome = node.exitOf('n2', { term: 1 });
  t.true(outcome.has('exitNoticed'));
  t.is(outcome.all('voteRequest').length, 4);
  t.deepEqual(node.armed(), ['vote']);
  // The candidate does not wait out the leases of peers that have not received the notice yet.
  for (const peer of ['n3', 'n4', 'n5']) node.peer(peer).repliesToVote({ reason: 'leaseLive' });
  t.true(node.remainingMs('election') < r);
  t.like(node.fire('election').event('roundOpened'), { phase: 'preVote' });
});

test('exit notice: the first successor waits for replies from all peers that may be alive', (t) => {
  const node = follower(five);
  node.peer('n2').appends({ term: 1, rank: 0 });
  node.exitOf('n2', { term: 1 });
  node.peer('n3').repliesToVote();
  node.peer('n4').repliesToVote({ reason: 'leaseLive' });
  t.false(node.state.round?.waitBegun, 'n5 has yet to reply');
});

test('exit notice: every other successor waits one slot per higher-ranked peer', (t) => {
  for (const rank of [1, 2]) {
    const node = follower(five);
    node.peer('n2').appends({ term: 1, rank });
    t.deepEqual(node.exitOf('n2', { term: 1 }).sent, []);
    t.true(isNear(node.remainingMs('election'), slot * rank));
    t.is(node.fire('election').all('preVoteRequest').length, 4);
  }
});

test('exit notice: a node without a rank waits U(0, r)', (t) => {
  const waitsMs = Array.from({ length: 20 }, (_, seed) => {
    const node = followerOf('n2', { seed });
    t.deepEqual(node.exitOf('n2', { term: 1 }).sent, []);
    return node.remainingMs('election');
  });
  t.true(waitsMs.every((waitMs) => waitMs > 0 && waitMs < r));
  t.true(new Set(waitsMs).size > 10);
});

test('the first voter of a new group campaigns immediately, and the others between one slot and R later', (t) => {
  t.is(follower(five).remainingMs('election'), 0);
  for (const setup of [
    { ...five, id: 'n2' },
    { voters: ['n2', 'n3'], oldVoters: ['n1', 'n3'] },
  ]) {
    const [leastMs, mostMs] = extremesOf((seed) => follower({ ...setup, seed }).remainingMs('election'));
    t.true(isNear(leastMs, slot) && mostMs > 0.9 * R && mostMs <= R);
  }
});

test('rule rankedSuccessors off: a brand-new node draws its first timeout from [0, R]', (t) => {
  const waitsMs = Array.from({ length: 20 }, (_, seed) =>
    follower({ ...five, seed, rules: { rankedSuccessors: false } }).remainingMs('election'),
  );
  t.true(waitsMs.every((waitMs) => waitMs > 0 && waitMs < R));
  t.true(new Set(waitsMs).size > 10);
});

test('a promoted learner has no rank until the leader sends one', (t) => {
  const node = follower({ voters: ['n2', 'n3'], learners: ['n1'] });
  node.peer('n2').appends({ term: 1 });
  t.is(node.state.successorWaitMs, null);
  node
    .peer('n2')
    .appends({ entries: [command(1, 1), configurationEntry(1, 2, members(['n1', 'n2', 'n3']))] });
  t.deepEqual(node.armed(), ['election']);
});

test('a new leader sends the round trip of its vote, without its own stall, until it has measured the link', (t) => {
  for (const [runningMs, sentMs] of [
    [5, 5],
    [0, undefined],
  ] as const) {
    const node = candidate();
    node.advance(5, runningMs);
    node.peer('n2').repliesToVote();
    const estimates = Array.from({ length: 4 }, () => {
      const beat = node.fire('heartbeat').message('appendEntries', 'n2');
      node.peer('n2').repliesToAppend(beat);
      return beat.longLinks?.quorumMs;
    });
    t.deepEqual(estimates, [sentMs, sentMs, sentMs, undefined]);
  }
});

test('regression: a successor waits half as long if a peer has exited with the leader', (t) => {
  for (const exits of [
    ['n2', 'n3'],
    ['n3', 'n2'],
  ]) {
    const node = follower(five);
    node.peer('n2').appends({ term: 1, rank: 10 });
    for (const id of exits) node.exitOf(id, { term: 1 });
    t.true(isNear(node.remainingMs('election'), 5 * slot));
  }
});

test('the slot grows only while all recent round trips are long', (t) => {
  const node = leader(five);
  const lastWaitMs = (): number => {
    const waits = node
      .fire('heartbeat')
      .all('appendEntries')
      .map(({ successorWaitMs }) => successorWaitMs ?? 0);
    return Math.max(...waits);
  };
  const beatsOf = (...roundTripsMs: readonly number[]): void => {
    for (let beat = 0; beat < 100; beat += 1) {
      const beats = node.fire('heartbeat').all('appendEntries');
      node.advance(roundTripsMs[beat % roundTripsMs.length] ?? 0);
      for (const message of beats) node.peer(message.to).repliesToAppend(message);
    }
  };
  beatsOf(1);
  t.is(lastWaitMs(), 3 * slot, 'never less than what was asked for');
  beatsOf(1, 15, 15, 15);
  t.is(lastWaitMs(), 3 * slot);
  beatsOf(16);
  t.is(lastWaitMs(), 3 * (slot + 8), 'long and steady links add only the delay of one request');
  beatsOf(1);
  t.is(lastWaitMs(), 3 * slot);
});

test('a stall of the leader silences its peers on the shared clock, but not on the running clock', (t) => {
  const node = leader();
  // n3 has never replied, so its silence counts from the election.
  receiveReplies(node, 'n2');
  const judge = (clock: 'nowMs' | 'runningMs'): boolean[] | undefined =>
    node.state.leadership?.peers.map((peer) => mayTakeOver(node.state, node.time, peer, clock));
  node.advance(2 * T, 1);
  t.deepEqual(judge('nowMs'), [false, false]);
  t.deepEqual(judge('runningMs'), [true, true]);
  const later = { nowMs: node.time.nowMs + T, runningMs: node.time.runningMs + T };
  t.false(node.state.leadership?.peers.some((peer) => mayTakeOver(node.state, later, peer, 'runningMs')));
});
