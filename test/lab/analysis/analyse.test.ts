import test from 'ava';
import { analyse, type LeaderLoss, type Measured } from '../../../src/lab/analysis/analyse.js';
import type { Election } from '../../../src/lab/result/format/election.js';
import type { KeptEvent } from '../../../src/lab/watch/recorder.js';
import { asTerm } from '../../../src/raft/brands.js';
import { at, elected, loss, n1, n2, n3, opened, straight, suspected } from '../events.js';

const measured: Measured = { run: 1, atMs: 50, messages: 12, outageMs: null, lateMs: {} };

function electionOf(events: readonly KeptEvent[], of: LeaderLoss = loss): Election {
  const inOrder = events.toSorted((a, b) => a.atMs - b.atMs);
  return analyse(of, inOrder).election(measured);
}

/** Returns the same events, shifted in time or moved to another term. */
function changed(events: readonly KeptEvent[], change: (event: KeptEvent) => object): KeptEvent[] {
  return events.map((event) => ({ ...event, ...change(event) }) as KeptEvent);
}

test('an uncontested election splits into phases that add up exactly', (t) => {
  t.deepEqual(electionOf(straight), {
    run: 1,
    atMs: 50,
    fault: 'crash',
    leader: n1,
    outcome: 'elected',
    winner: n2,
    phases: { detect: 160, lostRounds: 0, preVote: 1, vote: 2, establish: 1, ready: 0.5 },
    electedMs: 163,
    readyMs: 164.5,
    knownMs: 163.5,
    firstElectedMs: 163,
    outageMs: null,
    rounds: 1,
    splitVotes: 0,
    termSteps: 1,
    refusals: {},
    messages: 12,
    lateMs: { timer: 0.1 },
    marks: [],
    blame: null,
    timeline: null,
  });
  const { costs } = analyse(loss, straight);
  t.deepEqual(costs, {
    message: [0.25],
    candidateWrite: [0.5],
    voterWrite: [0.4],
    logWrite: [0.6],
    notice: [],
  });
});

/** Analyses an election in which a survivor stalls for 90 ms and the clock error is 7 ms. */
function lateWith(...more: KeptEvent[]): Election['lateMs'] {
  const events = [...straight, ...more].toSorted((a, b) => a.atMs - b.atMs);
  return analyse(loss, events).election({ ...measured, lateMs: { survivor: 90, clocks: 7 } }).lateMs;
}

test('a slow disk counts as machine interference, but an injected delay does not', (t) => {
  const written = { type: 'written', durationMs: 45, hardState: true, entries: 0 } as const;
  t.deepEqual(lateWith(at(1162, n3, written)), { timer: 0.1, survivor: 90, clocks: 7, disk: 30 });
  const held = at(1162, n3, { ...written, heldMs: 40 });
  const burdened = at(1100, n3, { type: 'stalled', durationMs: 89, gcMs: 0, burdenMs: 88, omitted: 0 });
  t.deepEqual(lateWith(held, burdened), { timer: 0, survivor: 2, clocks: 7 });
});

test('injected load on several nodes excuses no more interference than the longest of those loads', (t) => {
  const stalled = { type: 'stalled', durationMs: 50, gcMs: 0, burdenMs: 50, omitted: 0 } as const;
  t.like(lateWith(at(1100, n2, stalled), at(1100, n3, stalled)), { survivor: 40 });
});

test('an election is not over before the winner is ready and every survivor knows it', (t) => {
  t.true(analyse(loss, straight).isOver);
  for (const missing of ['ready', 'leaderKnown'] as const) {
    const events = straight.filter(({ type }) => type !== missing);
    t.false(analyse(loss, events).isOver, missing);
    t.is(electionOf(events).outcome, missing === 'ready' ? 'nobody' : 'elected');
  }
  const without = analyse(
    loss,
    straight.filter(({ type }) => type !== 'leaderKnown'),
  );
  without.leave(n3);
  t.true(without.isOver, 'a survivor that has ended will not hear it');
});

test('events of an earlier leader in the old term do not count as a win', (t) => {
  const old = [
    at(900, n2, { type: 'ready', term: 4 }),
    at(900, n3, { type: 'leaderKnown', term: 4, leaderId: n2 }),
  ];
  t.false(analyse(loss, old).hasWinner);
});

test('a fault injected after another leader was elected causes no leader loss', (t) => {
  t.false(analyse(loss, straight).wasTooLate);
  t.true(analyse({ ...loss, atMs: 1163.1 }, straight).wasTooLate);
  t.false(analyse({ ...loss, atMs: 1163.1, term: asTerm(5) }, straight).wasTooLate);
});

test('without pre-vote there is no such phase, and a split vote costs a round', (t) => {
  const round = { incarnation: 1, counter: 1 };
  const refused = { type: 'voteRefused', phase: 'vote', term: 5, round, reason: 'votedForAnother' } as const;
  const election = electionOf([
    suspected(1150, n2),
    opened(1150, n2, 'vote', 5),
    suspected(1150.2, n3),
    opened(1150.2, n3, 'vote', 5),
    at(1150.4, n2, { ...refused, candidateId: n3 }),
    at(1150.5, n3, { ...refused, candidateId: n2 }),
    at(1310, n3, { type: 'timerFired', timer: 'vote', deadlineMs: 1309, lateMs: 9, lostMs: 40 }),
    opened(1310, n3, 'vote', 6),
    elected(1312, n3, 6),
    at(1313, n2, { type: 'leaderKnown', term: 6, leaderId: n3 }),
    at(1314, n3, { type: 'established', term: 6 }),
    at(1314, n3, { type: 'ready', term: 6 }),
  ]);
  t.like(election, {
    winner: n3,
    rounds: 3,
    splitVotes: 1,
    termSteps: 2,
    phases: { detect: 150, lostRounds: 160, preVote: 0, vote: 2, establish: 2, ready: 0 },
    refusals: { votedForAnother: 2 },
    // This includes the stall of its thread, although the timer was nearly on time by the running clock.
    lateMs: { timer: 49 },
  });
});

test('two candidates in a term that one of them won are no split vote, and late votes cost nothing', (t) => {
  const rival = opened(1161.2, n3, 'vote', 5);
  const late = at(1163.2, n3, { type: 'written', durationMs: 9, hardState: true, entries: 0 });
  t.is(electionOf([...straight, rival]).splitVotes, 0);
  const inOrder = [...straight, late].toSorted((a, b) => a.atMs - b.atMs);
  t.deepEqual(analyse(loss, inOrder).costs.voterWrite, [0.4]);
});

test('an exit notice counts as suspecting the leader', (t) => {
  const events = [
    at(1000.5, n3, { type: 'exitNoticed', term: 4, leaderId: n1 }),
    ...straight.filter(({ type }) => type !== 'suspected'),
  ];
  t.like(electionOf(events), { phases: { detect: 0.5, lostRounds: 159.5 }, electedMs: 163 });
  t.deepEqual(analyse(loss, events).costs.notice, [0.5]);
});

test('a suspicion before the loss gives detection time 0 and is flagged, unless the leader was heard again', (t) => {
  const early = suspected(990, n2);
  t.like(electionOf([early, ...straight]), {
    phases: { detect: 0, lostRounds: 160 },
    marks: ['suspectedBefore'],
  });
  const heard = at(995, n2, { type: 'roundLost', phase: 'preVote', term: 5, reason: 'leaderHeard' });
  t.like(electionOf([early, heard, ...straight]), { phases: { detect: 160 }, marks: [] });
  const followed = at(996, n2, { type: 'leaderKnown', term: 4, leaderId: n1 });
  t.like(electionOf([early, followed, ...straight]), { phases: { detect: 160 }, marks: [] });
});

test('a campaign that was under way at the loss has no negative phase', (t) => {
  const under = changed(straight, ({ atMs }) => (atMs <= 1161 ? { atMs: atMs - 161.5 } : {}));
  t.like(electionOf(under), {
    phases: { detect: 0, lostRounds: 0, preVote: 0, vote: 163, establish: 1, ready: 0.5 },
    rounds: 1,
  });
});

test('a leader lost before it was ready does not count as a winner, and is flagged', (t) => {
  const lost = [
    suspected(1100, n3),
    opened(1100, n3, 'preVote', 5),
    at(1101, n3, { type: 'roundWon', phase: 'preVote', term: 5 }),
    opened(1101, n3, 'vote', 5),
    elected(1102, n3, 5),
  ];
  const later = changed(straight, (event) => ('term' in event && event.term === 5 ? { term: 6 } : {}));
  t.like(electionOf([...lost, ...later]), {
    winner: n2,
    rounds: 2,
    splitVotes: 0,
    termSteps: 2,
    firstElectedMs: 102,
    phases: { detect: 100, lostRounds: 60, preVote: 1, vote: 2 },
    marks: ['leaderLost'],
  });
});

test('a winner replaced before all nodes knew of it still counts, and is flagged', (t) => {
  const replaced = [
    ...straight.filter(({ type }) => type !== 'leaderKnown'),
    elected(1400, n3, 6),
    at(1401, n2, { type: 'leaderKnown', term: 6, leaderId: n3 }),
  ];
  t.like(electionOf(replaced), { winner: n2, termSteps: 1, knownMs: 400, marks: ['winnerReplaced'] });
});

test('without a previous leader, the first campaign ends the detection phase', (t) => {
  const start: LeaderLoss = {
    fault: 'start',
    leader: null,
    term: asTerm(0),
    atMs: 1000,
    survivors: [n1, n2, n3],
  };
  const events = [
    ...straight.filter(({ type }) => type !== 'suspected'),
    at(1163.6, n1, { type: 'leaderKnown', term: 5, leaderId: n2 }),
  ];
  t.like(electionOf(events, start), { leader: null, phases: { detect: 160, lostRounds: 0 }, knownMs: 163.6 });
});

test('a leader that wins again without a fault is classified as returned', (t) => {
  const suspects: LeaderLoss = { ...loss, fault: null, leader: n2 };
  t.is(electionOf(straight, suspects).outcome, 'returned');
  t.is(electionOf(straight, { ...suspects, leader: n3 }).outcome, 'elected');
});

test('regression: a voter that refuses a resent request counts once per round', (t) => {
  const refusals = [1, 1, 2, 1].map((counter) =>
    at(1160.5, n3, {
      type: 'voteRefused',
      phase: 'preVote',
      term: 5,
      round: { incarnation: 1, counter },
      candidateId: n2,
      reason: 'leaseLive',
    }),
  );
  t.deepEqual(electionOf([...straight, ...refusals]).refusals, { leaseLive: 2 });
});
