/** Tests finding every election in a long run, and the time without a leader. */
import test from 'ava';
import type { Election } from '../../../src/lab/result/format/election.js';
import { findElections, type InjectedLeaderFault } from '../../../src/lab/analysis/find-elections.js';
import { withoutLeaderMs } from '../../../src/lab/analysis/leaderless.js';
import type { KeptEvent } from '../../../src/lab/watch/recorder.js';
import type { WatchedRun } from '../../../src/lab/watch/watched-run.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { seedCount } from '../../support/seeded.js';
import { at, n1, n2, n3 } from '../events.js';
import { done, election, suspects, runOf, stalled, steppedDown } from '../runs.js';

function find(run: WatchedRun, struck: readonly InjectedLeaderFault[] = []): Election[] {
  return findElections(run, struck, { run: 1, acknowledged: null }).map((found) => found.election);
}

/** Summarizes each election: its time, the lost leader, the outcome, the winner and the number of terms. */
const told = (events: readonly KeptEvent[], struck: readonly InjectedLeaderFault[] = []): unknown[] =>
  find(runOf(events), struck).map((each) => [
    each.atMs,
    each.leader,
    each.outcome,
    each.winner,
    each.termSteps,
  ]);

const heard = (atMs: number, node = n3): KeptEvent =>
  at(atMs, node, { type: 'leaderKnown', term: 1, leaderId: n1 });
const stands = (atMs: number, node = n3, term = 2): KeptEvent =>
  at(atMs, node, { type: 'roundOpened', phase: 'vote', term, round: {} });

test('no election is found if nothing happened during the measurement', (t) => {
  t.deepEqual(told([]), []);
  t.deepEqual(told([suspects(700, n2), ...election(701, n2, 2)]), []);
});

test('a leader that is heard again before a new term begins counts as saved', (t) => {
  t.deepEqual(told([suspects(1500, n3), heard(1510)]), [[500, n1, 'saved', null, 0]]);
  const twice = [suspects(1500, n3), suspects(1505, n2), heard(1510), heard(1520, n2)];
  t.deepEqual(told(twice), [[500, n1, 'saved', null, 0]], 'however many had given it up');
});

test('the outcome tells whether another node, the same leader or no node leads afterwards', (t) => {
  t.deepEqual(told([suspects(1500, n3), suspects(1505, n2), ...election(1506, n2, 2)]), [
    [500, n1, 'elected', n2, 1],
  ]);
  t.deepEqual(told([suspects(1500, n3), ...election(1506, n1, 2)]), [[500, n1, 'returned', n1, 1]]);
  t.deepEqual(told([suspects(2900, n3), stands(2901)]), [[1900, n1, 'nobody', null, 1]]);
  // The leader is heard again only after a later term began, so it still counts as lost.
  t.deepEqual(told([suspects(2900, n2), stands(2910), heard(2920, n2)]), [[1900, n1, 'nobody', null, 1]]);
  const later = [suspects(1500, n2), stands(1510), heard(1520, n2), ...election(1600, n2, 3)];
  t.deepEqual(told(later), [[500, n1, 'elected', n2, 2]]);
});

test('a round without a winner belongs to the following election', (t) => {
  const elections = find(runOf([suspects(1500, n3), stands(1501), ...election(1600, n2, 3)]));
  t.is(elections.length, 1);
  t.like(elections[0], { winner: n2, termSteps: 2, electedMs: 102, phases: { lostRounds: 100 } });
});

test('a leader that is suspected, heard again and suspected again counts twice', (t) => {
  t.deepEqual(told([suspects(1500, n3), heard(1510), suspects(2000, n2), ...election(2001, n2, 2)]), [
    [500, n1, 'saved', null, 0],
    [1000, n1, 'elected', n2, 1],
  ]);
});

test('a leader suspected before it was ready is lost at that suspicion', (t) => {
  const events = [
    suspects(1490, n3),
    ...election(1500, n2, 2).slice(0, -1),
    stalled(1660, n2, 150),
    suspects(1663, n3, 160, 2, n2),
    stands(1664, n3, 3),
    at(1670, n2, { type: 'ready', term: 2, index: 1 }),
    steppedDown(1671, n2, 2, 'higherTerm'),
  ];
  const found = find(runOf([...events, ...election(1690, n3, 4)]));
  t.like(found.at(-1)?.blame, { cause: 'eventLoop', thread: 'n2' });
});

test('a node may campaign without ever having heard the leader, and the gap counts from the election or its own start', (t) => {
  const stoodStill = [stalled(1670, n3, 160), stands(1672, n3, 3), ...election(1680, n3, 4)];
  const blame = { cause: 'eventLoop', thread: 'n3', sinceMs: 510 };
  const elected = [suspects(1490, n3), ...election(1500, n2, 2, { known: [n1] })];
  t.like(find(runOf([...elected, ...stoodStill])).at(-1)?.blame, blame);
  const started = at(1505, n3, { type: 'started', incarnation: 2 });
  t.like(find(runOf([started, ...stoodStill])).at(-1)?.blame, blame);
});

const crash = (atMs: number, leader = n1): InjectedLeaderFault => ({ fault: 'crash', leader, atMs });
const crashed = (atMs: number, node = n1): KeptEvent => done(atMs, node, { type: 'crashed' });

test('the suspicions, lost rounds and terms after one fault belong to one election', (t) => {
  const events = [
    crashed(1500),
    suspects(1650, n2),
    suspects(1651, n3),
    stands(1653),
    ...election(1700, n2, 3, { known: [n3] }),
    // This suspicion belongs to a separate election.
    suspects(1900, n3, 160, 3, n2),
    ...election(1901, n3, 4, { known: [n2] }),
  ];
  const [necessary, needless, ...others] = find(runOf(events), [crash(1500)]);
  t.deepEqual(others, []);
  t.like(necessary, { fault: 'crash', winner: n2, electedMs: 202, readyMs: 204, termSteps: 2 });
  t.is(necessary?.blame?.cause, 'fault');
  t.like(needless, { fault: null, leader: n2, winner: n3, termSteps: 1 });
});

test('a leadership transfer without a fault does not count as a suspected leader', (t) => {
  const events = [
    at(1500, n1, { type: 'handedOver', term: 1, to: n2 }),
    at(1500, n1, { type: 'steppedDown', term: 1, from: 'leader', reason: 'handedOver' }),
    at(1501, n2, { type: 'takingOver', term: 1, leaderId: n1 }),
    ...election(1501, n2, 2, { known: [n3] }),
  ];
  const asked = { fault: 'transfer', leader: n1, atMs: 1499 } as const;
  for (const struck of [[], [asked]]) {
    const [planned, ...others] = find(runOf(events), struck);
    t.deepEqual(others, []);
    t.like(planned, { fault: 'transfer', leader: n1, winner: n2, termSteps: 1 });
  }
});

test('an election ends when all voters know the winner, regardless of learners', (t) => {
  const learner = asNodeId('n4');
  const events = [
    at(1100, learner, { type: 'started' }),
    crashed(1500),
    ...election(1700, n2, 2, { known: [n3] }),
    at(1900, learner, { type: 'leaderKnown', term: 2, leaderId: n2 }),
  ];
  const [only] = find(runOf(events, { options: { learners: 1 } }), [crash(1500)]);
  t.is(only?.knownMs, 203);
});

test('a suspicion from before the fault belongs to the same election', (t) => {
  const events = [
    suspects(1490, n2),
    crashed(1500),
    suspects(1600, n3),
    ...election(1601, n2, 2, { known: [n3] }),
  ];
  const elections = find(runOf(events), [crash(1500)]);
  t.is(elections.length, 1);
  t.like(elections[0], { fault: 'crash', phases: { detect: 0 }, marks: ['suspectedBefore'] });
});

test('a fault that comes too late, or has no successor before the run ends, is classified as such', (t) => {
  const late = [...election(1490, n2, 2), crashed(1500)];
  t.deepEqual(
    find(runOf(late), [crash(1500)]).map(({ fault }) => fault),
    [null],
  );
  t.deepEqual(told([crashed(2900), suspects(2990, n2)], [crash(2900)]), [[1900, n1, 'nobody', null, 0]]);
});

test('a leader that survives one fault without a successor and gets a second one is lost twice', (t) => {
  const events = [suspects(2100, n2), ...election(2101, n2, 2, { known: [n3] })];
  t.deepEqual(told(events, [crash(1500), crash(2000)]), [
    [500, n1, 'nobody', null, 0],
    [1000, n1, 'elected', n2, 1],
  ]);
});

test('a leader that steps down by itself and wins again is classified as returned', (t) => {
  const events = [
    stalled(1490, n2, 140),
    stalled(1490, n3, 150),
    steppedDown(1500, n1, 1),
    ...election(1700, n1, 2),
  ];
  const [only] = find(runOf(events));
  t.is(only?.outcome, 'returned');
  t.like(only?.blame, { cause: 'eventLoop', thread: 'n2', sinceMs: 350 });
});

test('regression: a leader that steps down early is lost, even if the run ends before a campaign', (t) => {
  const run = runOf([steppedDown(2900, n1, 1)], { options: { design: 'hashicorp' } });
  t.is(find(run)[0]?.outcome, 'nobody');
});

test('there is a leader while a quorum follows one in its term', (t) => {
  t.is(withoutLeaderMs(runOf([])), 0);
  t.is(withoutLeaderMs(runOf([suspects(1500, n3)])), 0, 'two of three still follow');
  const both = [suspects(1500, n3), suspects(1510, n2)];
  t.is(
    withoutLeaderMs(runOf([...both, ...election(1600, n2, 2)])),
    223,
    'from the heartbeat that n2 missed at 1380 until n3 has heard of the next leader',
  );
  t.is(withoutLeaderMs(runOf(both)), 1620);
  t.is(withoutLeaderMs(runOf([crashed(1500), ...election(1600, n2, 2, { known: [n3] })])), 103);
  const unheard = [suspects(1500, n2), suspects(1500, n3), ...election(1550, n2, 2, { known: [] })];
  t.is(withoutLeaderMs(runOf(unheard)), 1630, 'n1 and n2 both lead, and nobody follows');
});

const silencing = {
  hang: [{ type: 'hung' }, { type: 'resumed' }],
  isolate: [
    { type: 'isolated', direction: 'both' },
    { type: 'linkSet', from: n1, to: n2, policy: { cut: false } },
  ],
  'cut-out': [
    { type: 'isolated', direction: 'out' },
    { type: 'linkSet', from: n1, to: n2, policy: { cut: false } },
  ],
  'cut-in': [
    { type: 'isolated', direction: 'in' },
    { type: 'linkSet', from: n2, to: n1, policy: { cut: false } },
  ],
  'disk-stall': [
    { type: 'diskStalled', untilMs: null },
    { type: 'diskStalled', untilMs: 1550 },
  ],
} as const;

for (const [fault, [begin, end]] of Object.entries(silencing)) {
  test(`regression: the time without a leader counts from the fault ${fault}, as from a crash`, (t) => {
    const replaced = [done(1500, n1, begin), suspects(1650, n2), ...election(1650, n2, 2, { known: [n3] })];
    t.is(withoutLeaderMs(runOf(replaced)), 153);
    t.is(withoutLeaderMs(runOf([done(1500, n1, begin), done(1550, n1, end)])), 50, 'undone before a timeout');
    t.is(withoutLeaderMs(runOf([done(1500, n3, begin)])), 0, 'a follower');
  });
}

const votes = (atMs: number, node: typeof n1, sharedSilentMs: number, phase = 'vote'): KeptEvent =>
  at(atMs, node, { type: 'voteGranted', phase, term: 2, candidateId: n2, sharedSilentMs });

test('regression: a leader that contention blocks is absent from the first missed heartbeat', (t) => {
  const replaced = election(1650, n2, 2, { known: [n3] });
  t.is(withoutLeaderMs(runOf([suspects(1650, n2, 160), votes(1651, n3, 161), ...replaced])), 133);
  t.is(withoutLeaderMs(runOf([suspects(1650, n2), votes(1651, n3, 161, 'preVote'), heard(1660, n2)])), 0);
});

test('a vote of the former leader, or a late one for the new leader, adds no time without a leader', (t) => {
  const handedOver = [steppedDown(1650, n1, 1, 'handedOver'), ...election(1650, n2, 2, { known: [n3] })];
  t.is(withoutLeaderMs(runOf([...handedOver, votes(1651, n1, 1200), votes(1700, n3, 10)])), 3);
});

test('regression: a handover is told apart from an injected transfer, and a fault that comes after it is left out', (t) => {
  const run = runOf([
    at(1500, n1, { type: 'handedOver', term: 1, to: n2 }),
    steppedDown(1500, n1, 1, 'handedOver'),
    ...election(1503, n2, 2, { known: [n3] }),
  ]);
  const kinds = (...struck: InjectedLeaderFault[]): boolean[] =>
    findElections(run, struck, { run: 1, acknowledged: null }).map(({ isHandover }) => isHandover);
  t.deepEqual(kinds(), [true]);
  t.deepEqual(kinds({ fault: 'transfer', leader: n1, atMs: 1499 }), [false]);
  t.deepEqual(kinds({ fault: 'hang', leader: n1, atMs: 1501 }), [true]);
});

/** A write event that counts how often it is read. Long runs have many write events. */
class CountedWrite {
  static looks = 0;
  readonly node = n2;
  readonly incarnation = 1;
  readonly cause = null;
  readonly durationMs = 0.5;
  readonly #atMs: number;

  constructor(atMs: number) {
    this.#atMs = atMs;
  }

  get type(): 'written' {
    CountedWrite.looks += 1;
    return 'written';
  }

  get atMs(): number {
    CountedWrite.looks += 1;
    return this.#atMs;
  }
}

test('in a long run with one election per second, events are not rescanned for each election', (t) => {
  const writes = seedCount(80, 2);
  const looksPerWrite = (seconds: number): number => {
    const events: KeptEvent[] = [];
    for (let second = 1; second <= seconds; second += 1) {
      const leader = [n1, n2, n3][second % 3] ?? n1;
      const next = [n1, n2, n3][(second + 1) % 3] ?? n1;
      const beganMs = 1000 * second;
      events.push(...election(beganMs, leader, second + 1));
      for (let write = 0; write < writes; write += 1) {
        events.push(new CountedWrite(beganMs + 10 + 11 * write) as unknown as KeptEvent);
      }
      if (second < seconds) events.push(suspects(beganMs + 990, next, 160, second + 1, leader));
    }
    const run = runOf(events, { measured: { fromMs: 1500, untilMs: 1000 * (seconds + 1) } });
    CountedWrite.looks = 0;
    t.is(find(run).length, seconds - 1);
    return CountedWrite.looks / (writes * seconds);
  };
  const few = looksPerWrite(120);
  const many = looksPerWrite(600);
  // The window searched around an election is the same in both runs.
  t.true(many < 1.5 * few, `${few} times in two minutes, ${many} times in ten`);
});

for (const [what, nodes, others] of [
  ['the leader', [n1], [suspects(1550, n2), ...election(1600, n2, 2, { known: [n3] })]],
  ['a follower', [n3], [suspects(1550, n2), ...election(1600, n2, 2, { known: [n1] })]],
  ['the quorum', [n2, n3], [steppedDown(1600, n1, 1)]],
] as const)
  test(`regression: the exit of ${what} counts from the node's end, however late its event comes`, (t) => {
    const [prompt, late] = [1400, 2900].map((atMs) => {
      const exits = nodes.map((id) => done(atMs, id, { type: 'exited', closedAtMs: 1400, planned: false }));
      const run = runOf([...exits, ...others]);
      return [find(run), withoutLeaderMs(run)];
    });
    t.deepEqual(late, prompt);
  });
