/**
 * The candidate's side of an election: pre-vote and vote rounds, their replies and outcomes, and the
 * backoff between them.
 */
import test from 'ava';
import { asTerm } from '../../src/raft/brands.js';
import { seedCount } from '../support/seeded.js';
import {
  candidate,
  exchange,
  follower,
  followerOf,
  leader,
  quietFollower,
  type TestNode,
} from './harness.js';
import { extremesOf, isNear, isWithin } from './ranges.js';
import { at, r, R, T, type Setup } from './setup.js';

const five: Setup = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };

/** A follower with a pre-vote round in progress. */
function inPreVote(setup: Setup = {}): TestNode {
  const node = follower(setup);
  node.fire('election');
  return node;
}

// Pre-vote round.

test('§9.6 pre-vote: asks every other voter for the next term with its last entry; nothing is incremented or written', (t) => {
  const node = quietFollower({ ...five, term: 3, log: [1, 3], learners: ['n6'] });
  const outcome = node.fire('election');
  const requests = outcome.all('preVoteRequest');
  t.deepEqual(
    requests.map(({ to }) => String(to)),
    ['n2', 'n3', 'n4', 'n5'],
  );
  for (const request of requests)
    t.like(request, { term: 4, lastLog: at(3, 2), round: { incarnation: 1, counter: 1 } });
  t.like(outcome.event('roundOpened'), { phase: 'preVote', term: 4, round: { incarnation: 1, counter: 1 } });
  t.deepEqual(outcome.writes, []);
  t.deepEqual([node.state.role, node.state.currentTerm, node.state.votedFor], ['follower', asTerm(3), null]);
  t.deepEqual(node.armed(), ['preVote']);
  t.is(outcome.sent.length, 4);
});

test('§4.3 pre-vote: the voters of both configurations are asked, each once', (t) => {
  const node = follower({ voters: ['n1', 'n2', 'n3'], oldVoters: ['n1', 'n3', 'n4'] });
  t.deepEqual(
    node
      .fire('election')
      .all('preVoteRequest')
      .map(({ to }) => String(to)),
    ['n2', 'n3', 'n4'],
  );
});

test('a pre-vote or vote round times out after a fresh random value in [T, T+R], or after voteTimeoutMs', (t) => {
  for (const [timer, make] of [
    ['preVote', inPreVote],
    ['vote', candidate],
  ] as const) {
    const [least, most] = extremesOf((seed) => make({ seed }).remainingMs(timer));
    t.true(isWithin(T, T + 0.02 * R, least));
    t.true(isWithin(T + 0.98 * R, T + R, most));
    t.is(make({ options: { voteTimeoutMs: 33 } }).remainingMs(timer), 33);
  }
});

test('§9.6 pitfall 26: a pre-vote without replies times out, and a new round starts after the backoff', (t) => {
  const node = inPreVote();
  const outcome = node.fire('preVote');
  t.like(outcome.event('roundLost'), { phase: 'preVote', reason: 'timedOut', term: 1 });
  t.is(node.state.round, null);
  t.deepEqual(node.armed(), ['election']);
  t.true(isWithin(0, r, node.remainingMs('election')));
  t.like(node.fire('election').event('roundOpened'), {
    phase: 'preVote',
    term: 1,
    round: { incarnation: 1, counter: 2 },
  });
});

test('§9.6 a quorum of pre-votes makes a node candidate: 3 of 5 including its own, not 2', (t) => {
  const node = inPreVote(five);
  node.peer('n2').repliesToPreVote();
  t.is(node.state.role, 'follower');
  const outcome = node.peer('n4').repliesToPreVote();
  t.is(node.state.role, 'candidate');
  t.deepEqual(outcome.event('roundWon').grants.map(String), ['n1', 'n2', 'n4']);
});

test('§4.3 pitfall 22: in a joint configuration a pre-vote and a vote need quorums of both halves', (t) => {
  const node = inPreVote({ voters: ['n1', 'n2', 'n3'], oldVoters: ['n4', 'n5', 'n6'] });
  for (const peer of ['n2', 'n3', 'n4']) node.peer(peer).repliesToPreVote();
  t.is(node.state.role, 'follower');
  node.peer('n5').repliesToPreVote();
  t.is(node.state.role, 'candidate');
  for (const peer of ['n4', 'n5', 'n6']) node.peer(peer).repliesToVote();
  t.is(node.state.role, 'candidate');
  node.peer('n2').repliesToVote();
  t.is(node.state.role, 'leader');
});

test('pitfall 17: grants from learners and non-members do not make a node candidate or leader', (t) => {
  const node = inPreVote({ ...five, learners: ['n6'] });
  for (const peer of ['n6', 'n7', 'n8']) node.peer(peer).repliesToPreVote();
  t.is(node.state.role, 'follower');
  for (const peer of ['n2', 'n3']) node.peer(peer).repliesToPreVote();
  for (const peer of ['n6', 'n7', 'n8']) node.peer(peer).repliesToVote();
  t.is(node.state.role, 'candidate');
});

for (const [phase, make] of [
  ['preVote', inPreVote],
  ['vote', candidate],
] as const) {
  const name = phase === 'preVote' ? 'pre-vote' : 'vote';
  const won = phase === 'preVote' ? 'candidate' : 'leader';

  test(`a ${name}: only a peer's first reply counts`, (t) => {
    const node = make(five);
    node.peer('n2').repliesTo(phase, { reason: 'staleLog' });
    const { ballot } = node.state.round ?? {};
    const granted = [...(ballot?.granted ?? [])];
    t.false(node.peer('n2').repliesTo(phase).has('answered'));
    t.deepEqual(ballot?.granted, granted);
    t.deepEqual(ballot?.refused.map(String), ['n2']);
  });

  test(`pitfall 2: a ${name}: a reply from another round, incarnation, term or phase is not counted`, (t) => {
    const node = make(five);
    const round = { incarnation: 1, counter: node.state.roundCounter };
    for (const wrong of [
      { round: { ...round, counter: round.counter - 1 } },
      { round: { ...round, counter: round.counter + 1 } },
      { round: { ...round, incarnation: 2 } },
      { requestTerm: 0 },
      { requestTerm: 2 },
    ]) {
      for (const peer of ['n2', 'n3', 'n4', 'n5'])
        t.deepEqual(node.peer(peer).repliesTo(phase, wrong).effects, []);
    }
    const other = phase === 'vote' ? 'preVote' : 'vote';
    for (const peer of ['n2', 'n3', 'n4', 'n5']) {
      t.deepEqual(node.peer(peer).repliesTo(other, { round, requestTerm: 1 }).effects, []);
    }
    for (const peer of ['n2', 'n3', 'n4']) {
      if (node.state.role !== won) node.peer(peer).repliesTo(phase);
    }
    t.is(node.state.role, won);
  });

  test(`pitfalls 8, 9: a ${name}: a higher term in a reply is adopted and persisted, even from a stale round`, (t) => {
    for (const round of [undefined, { incarnation: 1, counter: 0 }]) {
      const node = make(five);
      const outcome = node
        .peer('n2')
        .repliesTo(phase, { term: 9, reason: 'staleTerm', ...(round === undefined ? {} : { round }) });
      t.is(node.state.currentTerm, asTerm(9));
      t.is(node.state.role, 'follower');
      t.like(outcome.event('roundLost'), { reason: 'higherTerm' });
      t.like(outcome.event('termAdopted'), { term: 9, from: 'n2' });
      t.deepEqual(
        outcome.writes.map(({ hardState }) => hardState),
        [{ currentTerm: asTerm(9), votedFor: null }],
      );
      t.deepEqual(node.armed(), ['election']);
    }
  });

  test(`pitfall 8: a ${name} reply from a lower term counts`, (t) => {
    const node = make({ term: 6 });
    const before = node.state.role;
    node.peer('n2').repliesTo(phase, { term: 2 });
    t.not(node.state.role, before);
  });

  test(`a ${name}: a leader, or a follower with no open round, ignores a late reply`, (t) => {
    t.deepEqual(followerOf('n2').peer('n3').repliesTo(phase).effects, []);
    t.deepEqual(leader().peer('n3').repliesTo(phase).effects, []);
  });

  test(`pitfall 21: a ${name} among 5 is decided by three replies, without waiting for the other two`, (t) => {
    const node = make(five);
    node.peer('n3').repliesTo(phase);
    node.peer('n5').repliesTo(phase);
    t.is(node.state.role, won);
  });

  test(`a ${name}: each counted reply emits an event with its reason`, (t) => {
    const node = make(five);
    t.like(node.peer('n2').repliesTo(phase, { reason: 'staleLog' }).event('answered'), {
      from: 'n2',
      granted: false,
      reason: 'staleLog',
    });
  });
}

test('§9.6 a reply with a higher term ends the pre-vote and increases the backoff by one step', (t) => {
  const node = inPreVote();
  node.peer('n2').repliesToPreVote({ term: 5, reason: 'staleTerm' });
  t.true(isWithin(0, r, node.remainingMs('election')));
  t.is(node.state.failedRounds, 1);
});

test('§9.6 a pre-vote that can no longer be won ends immediately and starts the backoff', (t) => {
  const node = inPreVote(five);
  for (const peer of ['n2', 'n3']) {
    t.false(node.peer(peer).repliesToPreVote({ reason: 'staleLog' }).has('roundLost'));
  }
  const lost = node.peer('n4').repliesToPreVote({ reason: 'staleLog' }).event('roundLost');
  t.like(lost, { phase: 'preVote', reason: 'quorumImpossible' });
  t.deepEqual(node.armed(), ['election']);
  t.true(isWithin(0, r, node.remainingMs('election')));
  t.is(node.state.failedRounds, 1);
});

test('a pre-vote rejected because of leases is retried instead of waiting for the lost leader', (t) => {
  for (const reason of ['leaseLive', 'staleLog'] as const) {
    const node = followerOf('n2', five);
    node.fire('election');
    t.false(node.peer('n3').repliesToPreVote({ reason }).has('roundLost'));
    t.is(node.peer('n4').repliesToPreVote({ reason }).has('roundLost'), reason === 'leaseLive');
    t.deepEqual(node.armed(), [reason === 'leaseLive' ? 'election' : 'preVote']);
  }
});

test('rule earlyLoss off: a lost round, pre-vote or vote, stays open until its timer', (t) => {
  const refusal = { reason: 'staleLog' } as const;
  const preVote = inPreVote({ rules: { earlyLoss: false } });
  for (const peer of ['n2', 'n3']) t.false(preVote.peer(peer).repliesToPreVote(refusal).has('roundLost'));
  t.like(preVote.fire('preVote').event('roundLost'), { reason: 'timedOut' });
  const vote = candidate({ rules: { earlyLoss: false } });
  for (const peer of ['n2', 'n3']) t.false(vote.peer(peer).repliesToVote(refusal).has('roundLost'));
  t.like(vote.fire('vote').event('roundLost'), { reason: 'timedOut' });
});

// Retry backoff.

test('backoff: a follower cut off only from its leader is rejected by leases and retries less and less often', (t) => {
  const node = inPreVote();
  const waitsMs = Array.from({ length: 60 }, () => {
    for (const peer of ['n2', 'n3']) node.peer(peer).repliesToPreVote({ reason: 'leaseLive' });
    const waitMs = node.remainingMs('election');
    node.fire('election');
    return waitMs;
  });
  t.true((waitsMs[0] ?? T) < r);
  t.true(Math.max(...waitsMs) > 0.8 * T);
});

/** The longest of many backoffs sampled after `failures` consecutive failed rounds. */
function longestWaitAfter(failures: number): number {
  const [, most] = extremesOf((seed) => {
    const node = inPreVote({ seed });
    for (let failure = 1; failure < failures; failure += 1) {
      node.fire('preVote');
      node.fire('election');
    }
    node.fire('preVote');
    return node.remainingMs('election');
  });
  return most;
}

test('pitfall 27: the backoff after k failed rounds is U(0, min(T, r·2^k)): it outgrows the split-vote window but never T', (t) => {
  for (const [failures, widthMs] of [
    [1, r],
    [2, 2 * r],
    [3, 4 * r],
    [4, 8 * r],
    [5, T],
    [seedCount(60, 6), T],
  ] as const) {
    const most = longestWaitAfter(failures);
    t.true(isWithin(0.98 * widthMs, widthMs, most), `after ${failures}: ${most}`);
  }
});

test('backoff: accepting a leader or becoming leader resets k', (t) => {
  const node = inPreVote();
  node.fire('preVote');
  node.fire('election');
  t.is(node.state.failedRounds, 1);
  node.peer('n2').appends({ term: 1 });
  t.is(node.state.failedRounds, 0);
  const winner = inPreVote();
  winner.fire('preVote');
  winner.stand();
  winner.peer('n2').repliesToVote();
  t.deepEqual([winner.state.role, winner.state.failedRounds], ['leader', 0]);
});

test('backoff: it is zero with r = 0, and still a number after a thousand failures', (t) => {
  const node = inPreVote({ options: { retryJitterMs: 0, voteTimeoutMs: 1 } });
  for (let failure = 0; failure < 1_100; failure += 1) {
    node.fire('preVote');
    t.is(node.remainingMs('election'), 0);
    node.fire('election');
  }
});

test('rule retryWait off: a failed round is followed by a fresh election timeout', (t) => {
  const [least, most] = extremesOf((seed) => {
    const node = inPreVote({ seed, rules: { retryWait: false } });
    node.fire('preVote');
    return node.remainingMs('election');
  });
  t.true(isWithin(T, T + 0.02 * R, least));
  t.true(isWithin(T + 0.98 * R, T + R, most));
});

// Vote round.

test('§5.2 pitfall 5: a candidate persists its term and vote once, in parallel with requesting votes', (t) => {
  const node = inPreVote({ log: [1] });
  const outcome = node.peer('n3').repliesToPreVote();
  t.deepEqual(
    outcome.writes.map(({ hardState, entries }) => [hardState, entries.length]),
    [[{ currentTerm: asTerm(1), votedFor: node.state.id }, 0]],
  );
  const order = outcome.effects.flatMap(({ type }) => (type === 'persist' || type === 'send' ? [type] : []));
  t.deepEqual(order, ['send', 'send', 'persist']);
  for (const request of outcome.all('voteRequest')) {
    t.like(request, { term: 1, lastLog: at(1, 1), round: { incarnation: 1, counter: 2 } });
  }
  t.deepEqual(node.armed(), ['vote']);
  t.like(outcome.event('roundOpened'), { phase: 'vote', term: 1 });
});

test('rule askWhileWriting off: a candidate requests votes only after persisting its own vote', (t) => {
  const outcome = inPreVote({ rules: { askWhileWriting: false } })
    .peer('n3')
    .repliesToPreVote();
  const order = outcome.effects.flatMap(({ type }) => (type === 'persist' || type === 'send' ? [type] : []));
  t.deepEqual(order, ['persist', 'send', 'send']);
});

test('§5.2 a candidate of 5 becomes leader with three votes including its own, and reports the voters', (t) => {
  const node = candidate(five);
  node.peer('n2').repliesToVote();
  t.is(node.state.role, 'candidate');
  const outcome = node.peer('n5').repliesToVote();
  t.is(node.state.role, 'leader');
  t.deepEqual(outcome.event('elected').votes.map(String), ['n1', 'n2', 'n5']);
  t.like(outcome.event('roundWon'), { phase: 'vote', term: 1 });
});

for (const [how, reason, cause] of [
  ['lost', 'quorumImpossible', 'roundLost'],
  ['timed out', 'timedOut', 'voteTimedOut'],
] as const) {
  const end = (node: TestNode): ReturnType<TestNode['fire']> => {
    if (how === 'timed out') return node.fire('vote');
    node.peer('n2').repliesToVote({ reason: 'votedForAnother' });
    return node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
  };

  test(`a vote round ${how}: the candidate becomes follower, keeps its term and vote, backs off, then starts a pre-vote`, (t) => {
    const node = candidate({ rules: { rankedSuccessors: false } });
    const outcome = end(node);
    t.like(outcome.event('steppedDown'), { from: 'candidate', reason: cause });
    t.like(outcome.event('roundLost'), { phase: 'vote', reason });
    t.deepEqual([node.state.currentTerm, node.state.votedFor], [asTerm(1), node.state.id]);
    t.deepEqual(outcome.writes, []);
    t.deepEqual(node.armed(), ['election']);
    t.true(isWithin(0, r, node.remainingMs('election')));
    t.is(node.state.failedRounds, 1);
    t.like(node.fire('election').event('roundOpened'), { phase: 'preVote', term: 2 });
    t.is(node.state.currentTerm, asTerm(1));
  });

  test(`rule stepDownOnVoteTimeout off, a vote round ${how}: the node stays candidate during the backoff, then campaigns in term + 1`, (t) => {
    const node = candidate({ rules: { stepDownOnVoteTimeout: false, rankedSuccessors: false } });
    const outcome = end(node);
    t.like(outcome.event('roundLost'), { phase: 'vote', reason });
    t.is(node.state.role, 'candidate');
    t.is(node.state.round, null);
    t.deepEqual(node.armed(), ['vote']);
    t.true(isWithin(0, r, node.remainingMs('vote')));
    t.is(node.state.failedRounds, 1);
    const next = node.fire('vote');
    t.like(next.event('roundOpened'), { phase: 'vote', term: 2 });
    t.deepEqual([node.state.role, node.state.currentTerm], ['candidate', asTerm(2)]);
  });
}

test('pitfall 21: on a split vote with two of 5 dead, the candidate starts its backoff without waiting for them', (t) => {
  const node = candidate({ ...five, rules: { rankedSuccessors: false } });
  // n2 and n3 formed the pre-vote quorum. One of them voted for a rival, and n4 and n5 have never replied.
  node.peer('n2').repliesToVote();
  const outcome = node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
  t.deepEqual([node.state.role, node.armed()], ['candidate', ['vote']]);
  t.true(isWithin(0, r, node.remainingMs('vote')));
  t.is(node.state.failedRounds, 1);
  t.false(outcome.events.some(({ type }) => type === 'roundLost'));

  const next = node.fire('vote');
  t.like(next.event('roundLost'), { phase: 'vote', reason: 'onlySilentLeft', retryInMs: 0 });
  t.like(next.event('steppedDown'), { from: 'candidate', reason: 'roundLost' });
  t.like(next.event('roundOpened'), { phase: 'preVote', term: 2 });
  t.deepEqual([node.state.currentTerm, node.state.votedFor], [asTerm(1), node.state.id]);
});

test('on a split vote among 5, the candidate waits for peers that replied to the pre-vote, but not for silent ones', (t) => {
  const node = candidate({ ...five, rules: { rankedSuccessors: false } });
  const { generation } = node.timer('vote');
  node.peer('n2').repliesToVote({ reason: 'votedForAnother' });
  t.is(node.timer('vote').generation, generation, 'n3 replied to the pre-vote, and may yet reply');
  node.peer('n3').repliesToVote();
  t.true(isWithin(0, r, node.remainingMs('vote')));
});

test('on a split vote among 5 with dead peers, a later reply does not restart the backoff', (t) => {
  for (let seed = 0; seed < 20; seed += 1) {
    const node = candidate({ ...five, seed });
    node.peer('n2').repliesToVote();
    node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
    const { generation } = node.timer('vote');
    node.peer('n4').repliesToVote({ reason: 'votedForAnother' });
    t.deepEqual([node.timer('vote').generation, node.state.failedRounds], [generation, 1]);
  }
});

test('on a split vote among 5 with dead peers, the round ends by voteTimeoutMs however long the backoff is', (t) => {
  const node = candidate({ ...five, options: { voteTimeoutMs: 1e-6 } });
  node.peer('n2').repliesToVote();
  node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
  t.true(isNear(node.remainingMs('vote'), 1e-6));
  t.is(node.state.failedRounds, 0);
  t.like(node.fire('vote').event('roundLost'), { phase: 'vote', reason: 'timedOut' });
});

test('a candidate of 5 that needs a silent peer’s vote is elected if that vote arrives during the backoff', (t) => {
  const node = candidate(five);
  node.peer('n2').repliesToVote();
  node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
  node.peer('n5').repliesToVote();
  t.is(node.state.role, 'leader');
});

test('a candidate of 5 that loses the vote during its backoff continues that backoff', (t) => {
  const node = candidate(five);
  node.peer('n2').repliesToVote({ reason: 'votedForAnother' });
  node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
  const remainingMs = node.remainingMs('vote');
  const outcome = node.peer('n4').repliesToVote({ reason: 'votedForAnother' });
  t.like(outcome.event('roundLost'), { reason: 'quorumImpossible', retryInMs: remainingMs });
  t.deepEqual([node.armed(), node.remainingMs('election')], [['election'], remainingMs]);
  t.is(node.state.failedRounds, 1);
});

test('a candidate of 5 that stays candidate campaigns again when the backoff of such a round ends', (t) => {
  const node = candidate({ ...five, rules: { stepDownOnVoteTimeout: false } });
  node.peer('n2').repliesToVote();
  node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
  const next = node.fire('vote');
  t.like(next.event('roundLost'), { reason: 'onlySilentLeft' });
  t.deepEqual([node.state.role, node.state.currentTerm], ['candidate', asTerm(2)]);
});

for (const rule of ['earlyLoss', 'retryWait', 'preVote'] as const) {
  test(`rule ${rule} off: a split vote with dead peers waits for them until the vote timer`, (t) => {
    const node = candidate({ ...five, rules: { [rule]: false } });
    const before = node.remainingMs('vote');
    node.peer('n2').repliesToVote();
    node.peer('n3').repliesToVote({ reason: 'votedForAnother' });
    t.true(isNear(node.remainingMs('vote'), before));
  });
}

test('rules stepDownOnVoteTimeout and retryWait off: a single timer serves as vote timeout and retry timer', (t) => {
  const rules = { stepDownOnVoteTimeout: false, retryWait: false };
  const late = candidate({ rules });
  late.fire('vote');
  t.deepEqual([late.state.role, late.state.currentTerm], ['candidate', asTerm(2)]);
  const early = candidate({ rules });
  const { generation } = early.timer('vote');
  for (const peer of ['n2', 'n3']) early.peer(peer).repliesToVote({ reason: 'votedForAnother' });
  t.deepEqual([early.timer('vote').generation, early.state.round], [generation, null]);
  early.fire('vote');
  t.is(early.state.currentTerm, asTerm(2));
});

test('a candidate between rounds handles a vote request of a later term and ignores late replies', (t) => {
  const node = candidate({ rules: { stepDownOnVoteTimeout: false } });
  node.fire('vote');
  t.deepEqual(node.peer('n2').repliesToVote().effects, []);
  t.true(node.peer('n2').asksVote({ term: 2 }).message('voteReply').granted);
  t.deepEqual(node.armed(), ['election']);
});

// Rule preVote off.

test('rule preVote off: the timeout makes a candidate at once, with term + 1', (t) => {
  const node = follower({ rules: { preVote: false } });
  const outcome = node.fire('election');
  t.deepEqual([node.state.role, node.state.currentTerm], ['candidate', asTerm(1)]);
  t.deepEqual(outcome.all('preVoteRequest'), []);
  t.is(outcome.all('voteRequest').length, 2);
});

// Several nodes together.

/** Only n2 can still reach n1, and n2 also reaches all other nodes. */
function isOffTheBridge(from: string, to: string): boolean {
  return (from === 'n1' && to !== 'n2') || (to === 'n1' && from !== 'n2');
}

test('three nodes elect the first to campaign, in one pre-vote and one vote round, and follow it', (t) => {
  const nodes = ['n1', 'n2', 'n3'].map((id) => follower({ id }));
  exchange(nodes, nodes[0]?.fire('election').sent ?? []);
  t.deepEqual(
    nodes.map(({ state }) => [state.role, state.currentTerm, state.leaderId, state.commitIndex]),
    (['leader', 'follower', 'follower'] as const).map((role, place) => [
      role,
      asTerm(1),
      nodes[0]?.state.id ?? null,
      at(1, place === 0 ? 1 : 0).index,
    ]),
  );
});

test('pitfall 9: when the longer log has the lower term, replies spread the higher term and the longer log wins', (t) => {
  const longer = ['n1', 'n2'].map((id) => quietFollower({ ...five, id, term: 2, log: [1, 2] }));
  const later = ['n3', 'n4', 'n5'].map((id) => quietFollower({ ...five, id, term: 7, log: [1] }));
  const nodes = [...longer, ...later];
  const [n1] = longer;
  for (let round = 0; round < 3 && n1?.state.role !== 'leader'; round += 1) {
    exchange(nodes, n1?.fire('election').sent ?? []);
  }
  t.is(n1?.state.role, 'leader');
  t.is(n1?.state.currentTerm, asTerm(8));
});

test('pitfall 10: a leader that reaches only one peer steps down, and its lease does not block the next election', (t) => {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => follower({ id, ...five }));
  const [n1, n2, n3] = nodes;
  if (n1 === undefined || n2 === undefined || n3 === undefined) return t.fail();
  exchange(nodes, n1.fire('election').sent);
  t.is(n1.state.role, 'leader');
  for (let ms = 0; ms < 2 * T; ms += 20) {
    for (const node of nodes) node.advance(20);
    if (n1.state.role !== 'leader') break;
    exchange(nodes, n1.fire('heartbeat').sent, isOffTheBridge);
    if (n1.state.role === 'leader' && n1.remainingMs('quorumCheck') <= 0)
      exchange(nodes, n1.fire('quorumCheck').sent, isOffTheBridge);
  }
  t.is(n1.state.role, 'follower');
  for (const node of nodes) node.advance(T);
  exchange(nodes, n3.fire('election').sent, isOffTheBridge);
  t.is(n3.state.role, 'leader');
});
