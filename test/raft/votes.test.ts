/** The voter's side: every check on a pre-vote or vote request, in order. */
import test, { type ExecutionContext } from 'ava';
import { asTerm } from '../../src/raft/brands.js';
import type { Phase } from '../../src/raft/events.js';
import type { PreVoteReply, RefusalReason, VoteReply } from '../../src/raft/messages.js';
import { candidate, follower, followerOf, leader, quietFollower, type TestNode } from './harness.js';
import type { Outcome } from './outcome.js';
import { isNear } from './ranges.js';
import { at, command, configurationEntry, members, R, slot, T } from './setup.js';

function replyTo(outcome: Outcome): PreVoteReply | VoteReply {
  const [reply, ...more] = [...outcome.all('preVoteReply'), ...outcome.all('voteReply')];
  if (reply === undefined || more.length > 0) throw new Error('one reply to each request');
  return reply;
}

function reasonFor(outcome: Outcome): RefusalReason | null {
  return replyTo(outcome).reason;
}

function refusal(phase: Phase, node: TestNode, from: string, term: number): RefusalReason | null {
  return reasonFor(node.peer(from).asks(phase, { term, lastLog: at(0, 0) }));
}

/** Asserts that `act` leaves the node's state unchanged. */
function changesNothing(t: ExecutionContext, node: TestNode, act: () => Outcome): Outcome {
  const before = node.snapshot();
  const outcome = act();
  t.deepEqual({ ...node.snapshot(), staleCandidates: [] }, before);
  t.deepEqual(outcome.timers, []);
  t.deepEqual(outcome.writes, []);
  return outcome;
}

/** A leader of three in term 1 whose last reply from n2 came at its election, `silentMs` ago. */
function leaderReplied(silentMs: number, setup: Parameters<typeof leader>[0] = {}): TestNode {
  const node = leader(setup);
  const request = node.effects
    .flatMap((effect) =>
      effect.type === 'send' && effect.message.type === 'appendEntries' ? [effect.message] : [],
    )
    .find(({ to }) => to === 'n2');
  if (request === undefined) throw new Error('n2 was sent nothing');
  node.peer('n2').repliesToAppend(request);
  node.advance(silentMs);
  return node;
}

for (const phase of ['preVote', 'vote'] as const) {
  const name = phase === 'preVote' ? 'pre-vote' : 'vote';
  const rule = phase === 'preVote' ? '§9.6' : '§5.2';

  test(`${rule} follower of 3 without a leader grants a ${name} for the next term, echoing term and round and carrying its own`, (t) => {
    const node = quietFollower({ term: 4, log: [1, 4] });
    const round = { incarnation: 3, counter: 9 };
    const reply = replyTo(node.peer('n2', 3).asks(phase, { round }));
    t.like(reply, { to: 'n2', granted: true, reason: null, requestTerm: 5, round });
    t.is(reply.term, asTerm(phase === 'preVote' ? 4 : 5));
  });

  test(`§4.1 a follower rejects a non-member's ${name} unless that node's log is newer than the configuration entry`, (t) => {
    const setup = {
      term: 4,
      entries: [command(1, 1), configurationEntry(2, 2, members(['n1', 'n2', 'n3'])), command(2, 3)],
    };
    for (const [lastLog, reason] of [
      [at(1, 9), 'notInConfiguration'],
      [at(2, 1), 'notInConfiguration'],
      [at(2, 2), 'notInConfiguration'],
      [at(2, 3), null],
      [at(3, 3), null],
    ] as const) {
      t.is(reasonFor(quietFollower(setup).peer('n9').asks(phase, { lastLog })), reason);
      t.is(
        reasonFor(
          quietFollower(setup)
            .peer('n2')
            .asks(phase, { lastLog: at(2, 3) }),
        ),
        null,
      );
    }
  });

  test(`§4.2.1 follower refuses the ${name} of a learner whose log is not newer than its configuration`, (t) => {
    const node = quietFollower({ term: 1, learners: ['n4'] });
    t.is(reasonFor(changesNothing(t, node, () => node.peer('n4').asks(phase))), 'notInConfiguration');
  });

  test(`§4.3 follower in a joint configuration grants the ${name} of an old voter`, (t) => {
    const node = quietFollower({ term: 1, voters: ['n1', 'n2', 'n3'], oldVoters: ['n1', 'n7'] });
    t.is(reasonFor(node.peer('n7').asks(phase)), null);
  });

  test(`pitfall 30: follower grants the ${name} of a member that only its own older configuration does not know`, (t) => {
    const node = quietFollower({ term: 2, log: [1] });
    t.is(reasonFor(node.peer('n5').asks(phase, { lastLog: at(1, 2) })), null);
  });

  test(`pitfall 17: a removed node with an older log than the configuration entry gets no ${name}`, (t) => {
    const entries = [command(1, 1), configurationEntry(1, 2, members(['n1', 'n2', 'n3']))];
    const node = quietFollower({ voters: ['n1', 'n2', 'n3', 'n4'], term: 1, entries });
    t.is(
      reasonFor(changesNothing(t, node, () => node.peer('n4').asks(phase, { lastLog: at(1, 1) }))),
      'notInConfiguration',
    );
  });

  test(`§4.1 a node that knows no configuration yet grants a ${name}, and arms no timer`, (t) => {
    const outcome = quietFollower({ voters: null }).peer('n2').asks(phase);
    t.is(reasonFor(outcome), null);
    t.deepEqual(outcome.timers, []);
  });

  test(`§4.2.1 a learner asked for its ${name} replies like a follower, and arms no timer`, (t) => {
    const setup = { voters: ['n2', 'n3'], learners: ['n1'], log: [1] };
    const outcome = quietFollower({ ...setup, term: 1 })
      .peer('n2')
      .asks(phase);
    t.is(reasonFor(outcome), null);
    t.deepEqual(outcome.timers, []);
    t.is(
      reasonFor(
        quietFollower({ ...setup, term: 1 })
          .peer('n2')
          .asks(phase, { lastLog: at(0, 0) }),
      ),
      'staleLog',
    );
  });

  test(`§4.2.3 a voter rejects a ${name} during its lease, reports the remaining time and keeps its term`, (t) => {
    const node = followerOf('n2');
    node.advance(T - 1);
    const outcome = changesNothing(t, node, () => node.peer('n3').asks(phase, { term: 7 }));
    t.like(replyTo(outcome), { granted: false, reason: 'leaseLive', term: 1 });
    t.like(outcome.event('voteRefused'), {
      candidateId: 'n3',
      reason: 'leaseLive',
      followerLeaseLeftMs: 1,
      leaseRemainingMs: 1,
      term: 7,
    });
  });

  test(`§4.2.3 the lease is over at exactly T after the contact: the ${name} is granted`, (t) => {
    const node = followerOf('n2');
    node.advance(T);
    t.is(reasonFor(node.peer('n3').asks(phase)), null);
  });

  test(`a lease does not block the leader it was granted to: once deposed, that node gets a ${name} in a later term`, (t) => {
    const node = followerOf('n2');
    node.advance(1);
    t.is(reasonFor(node.peer('n2').asks(phase, { term: 7 })), null);
    t.is(reasonFor(node.peer('n3').asks(phase, { term: 8 })), 'leaseLive');
  });

  test(`§4.2.3 the leader itself, restarted, gets no ${name} inside a follower’s lease`, (t) => {
    t.is(reasonFor(followerOf('n2').peer('n2', 2).asks(phase)), 'leaseLive');
  });

  test(`§4.2.3 a lease expires in elapsed time: without a stall grace, a voter that stalled for T grants a ${name}`, (t) => {
    const node = followerOf('n2', { options: { stallGraceMs: 0 } });
    node.advance(T, 1);
    t.is(reasonFor(node.peer('n3').asks(phase)), null);
  });

  test(`§4.2.3 a learner that hears the leader refuses a ${name}, for the leader may count it as a voter already`, (t) => {
    const node = followerOf('n2', { voters: ['n2', 'n3'], learners: ['n1'] });
    t.is(reasonFor(node.peer('n3').asks(phase)), 'leaseLive');
  });

  test(`pitfall 4: a node restarted with a term rejects a ${name} until T has passed, because it may have granted a lease`, (t) => {
    const node = follower({ term: 1 });
    node.advance(T - 1);
    t.is(reasonFor(changesNothing(t, node, () => node.peer('n2').asks(phase))), 'leaseLive');
    node.advance(1);
    t.is(reasonFor(node.peer('n2').asks(phase)), null);
  });

  test(`pitfall 4: a restarted learner waits too before it grants a ${name}; a brand-new node does not`, (t) => {
    const learner = { voters: ['n2', 'n3'], learners: ['n1'] };
    t.is(
      reasonFor(
        follower({ ...learner, term: 1 })
          .peer('n2')
          .asks(phase),
      ),
      'leaseLive',
    );
    t.is(reasonFor(follower().peer('n2').asks(phase)), null);
  });

  test(`§6.2 a leader rejects a ${name} and keeps its term while a quorum has replied within T`, (t) => {
    const node = leaderReplied(T - 1);
    const { currentTerm } = node.state;
    const outcome = node.peer('n3').asks(phase, { term: 9, lastLog: at(8, 8) });
    t.is(reasonFor(outcome), 'leaderActive');
    t.is(node.state.role, 'leader');
    t.is(node.state.currentTerm, currentTerm);
    t.deepEqual(outcome.writes, []);
    t.deepEqual(outcome.timers, []);
  });

  test(`pitfall 28: a leader with no replies yet rejects a ${name} until T after its election`, (t) => {
    // With two voters, all have voted for the leader. With three, not all have.
    for (const voters of [
      ['n1', 'n2'],
      ['n1', 'n3', 'n2'],
    ]) {
      const node = leader({ voters });
      node.advance(T - 1);
      t.is(reasonFor(node.peer('n2').asks(phase, { lastLog: at(8, 8) })), 'leaderActive');
      node.advance(1);
      t.is(reasonFor(node.peer('n2').asks(phase, { lastLog: at(8, 8) })), null);
    }
  });

  test(`pitfall 3: a leader of 5 decides on a ${name} by the quorum-th newest contact, not the oldest`, (t) => {
    const node = leader({ voters: ['n1', 'n2', 'n3', 'n4', 'n5'] });
    node.advance(T - 1);
    const beat = node.fire('heartbeat').all('appendEntries');
    for (const request of beat)
      if (request.to === 'n2' || request.to === 'n3') node.peer(request.to).repliesToAppend(request);
    node.advance(T - 1);
    t.is(reasonFor(node.peer('n5').asks(phase, { lastLog: at(8, 8) })), 'leaderActive');
  });

  test(`pitfall 22: a leader in a joint configuration rejects a ${name} only while quorums of both halves have replied`, (t) => {
    const node = leader({ voters: ['n1', 'n2', 'n3'], oldVoters: ['n1', 'n4', 'n5'] });
    node.advance(T - 1);
    for (const request of node.fire('heartbeat').all('appendEntries')) {
      if (request.to === 'n2' || request.to === 'n3') node.peer(request.to).repliesToAppend(request);
    }
    node.advance(1);
    t.is(reasonFor(node.peer('n5').asks(phase, { lastLog: at(8, 8) })), null);
    t.is(node.state.role, 'follower');
  });

  test(`a leader decides on a ${name} by its running clock, so its own stall does not count as lost contact`, (t) => {
    const node = leaderReplied(0);
    node.advance(3 * T, T - 1);
    t.is(reasonFor(node.peer('n3').asks(phase, { lastLog: at(8, 8) })), 'leaderActive');
    node.advance(1);
    t.is(reasonFor(node.peer('n3').asks(phase, { lastLog: at(8, 8) })), null);
  });

  test(`§5.4.1 pitfall 16: follower refuses a ${name} to an older log and grants it to any other, for every small position`, (t) => {
    for (const term of [1, 2, 3]) {
      for (const index of [1, 2, 3, 4]) {
        const older = term < 2 || (term === 2 && index < 3);
        const node = quietFollower({ term: 3, log: [1, 2, 2] });
        t.is(reasonFor(node.peer('n2').asks(phase, { lastLog: at(term, index) })), older ? 'staleLog' : null);
      }
    }
  });

  test(`§4.2.3 rule lease off: voter and leader grant a ${name} inside what would be the lease`, (t) => {
    t.is(
      reasonFor(
        followerOf('n2', { rules: { lease: false } })
          .peer('n3')
          .asks(phase),
      ),
      null,
    );
    t.is(
      reasonFor(
        follower({ term: 1, rules: { lease: false } })
          .peer('n3')
          .asks(phase),
      ),
      null,
    );
    const node = leader({ rules: { lease: false } });
    t.is(reasonFor(node.peer('n3').asks(phase, { lastLog: at(8, 8) })), null);
    t.is(node.state.role, phase === 'preVote' ? 'leader' : 'follower');
  });

  test(`rule restartWait off: a restarted node grants a ${name} at once`, (t) => {
    t.is(
      reasonFor(
        follower({ term: 1, rules: { restartWait: false } })
          .peer('n3')
          .asks(phase),
      ),
      null,
    );
  });

  test(`rule quorumCheck off, lease on: a leader without replies stays leader on any ${name} that does not raise its term`, (t) => {
    const node = leader({ rules: { quorumCheck: false } });
    node.advance(5 * T);
    const { currentTerm } = node.state;
    node.peer('n3').asks(phase, { term: phase === 'preVote' ? currentTerm + 1 : currentTerm });
    t.is(node.state.role, 'leader');
  });
}

// Pre-vote only.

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

// Vote only.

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

test('a vote event reports the request and the reason for its rejection', (t) => {
  const node = quietFollower({ term: 1 });
  const asked = { term: 2, round: { incarnation: 1, counter: 41 } };
  t.deepEqual(node.peer('n2').asks('preVote').events, [
    {
      type: 'voteGranted',
      phase: 'preVote',
      candidateId: 'n2',
      silentMs: null,
      sharedSilentMs: null,
      ...asked,
    },
  ]);
  t.deepEqual(node.peer('n9').asks('vote').events, [
    {
      type: 'voteRefused',
      phase: 'vote',
      candidateId: 'n9',
      reason: 'notInConfiguration',
      followerLeaseLeftMs: null,
      leaseRemainingMs: null,
      silentMs: null,
      sharedSilentMs: null,
      ...asked,
    },
  ]);
});

for (const [what, reason, ask] of [
  ['a pre-vote', 'leaseLive', (node) => node.peer('n3').asksPreVote()],
  ['a vote', null, (node) => node.peer('n3').asksVote()],
  ['its leader’s pre-vote', null, (node) => node.peer('n2').asksPreVote()],
] satisfies [string, 'leaseLive' | null, (node: TestNode) => Outcome][]) {
  test(`regression: within its stall grace, a voter ${reason === null ? 'grants' : 'refuses'} ${what}`, (t) => {
    for (const [runningMs, lease, expected] of [
      [29, true, reason],
      [30, true, null],
      [29, false, null],
    ] as const) {
      const node = followerOf('n2', { options: { stallGraceMs: 30 }, rules: { lease } });
      node.advance(2 * T, runningMs);
      t.is(reasonFor(ask(node)), expected);
    }
  });
}

test('a heartbeat that waits in the mailbox extends the lease, which refuses a vote too', (t) => {
  const node = followerOf('n2');
  node.advance(T - 1);
  node.fire('election', node.time);
  t.is(reasonFor(node.peer('n3').asksVote()), 'leaseLive');
});
