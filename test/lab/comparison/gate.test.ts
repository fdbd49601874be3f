/** Tests the rules by which a comparison passes, fails or is refused, each on a small result. */
import test from 'ava';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import type { Election } from '../../../src/lab/result/format/election.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import { summarize } from '../../../src/lab/result/statistics/statistics.js';
import {
  cellOf,
  electionOf,
  needlessOf,
  resultOf,
  runOf,
  throughputOf,
  unwon,
} from '../../report/fixture.js';

const bench = (...cells: CellResult[]): Result => resultOf('bench', cells);
const simulated = cellOf({ engine: 'simulation' }, []);
const elected = (...all: number[]): Result =>
  bench({ ...simulated, elections: all.map((ms) => electionOf(ms)) });
const around = (ms: number): Result => elected(ms - 1, ms, ms + 1, ms);
const rising = (from: number): number[] => Array.from({ length: 60 }, (_, at) => from + at);

/** Runs that differ only in their write throughput. */
function written(...rates: number[]): Result {
  const run = throughputOf(1000);
  const runs = rates.map((perSecond) => ({ ...run, writes: { ...run.writes, perSecond } }));
  return bench(cellOf({ writes: true }, [], [], runs));
}

function outcomeOf(a: readonly Result[], b: readonly Result[], maxRegression: number | null = null): string {
  const { cells, problems } = compareCases(a, b, maxRegression);
  if (cells.some(({ figures }) => figures.some(({ regressed }) => regressed))) return 'regressed';
  return problems.find(({ type }) => type !== 'note')?.type ?? 'passed';
}

test('one sample is suspicious only if it is more than twice as bad, and beyond the allowed regression', (t) => {
  const leaderless = (withoutLeaderMs: number): Result =>
    bench(cellOf({ contention: 'none' }, [], [runOf({ withoutLeaderMs })]));
  const slow = { ...throughputOf(1000).writes, ms: summarize([130]) };
  const slowWrites = bench(cellOf({ writes: true }, [], [], [{ ...throughputOf(1000), writes: slow }]));
  t.is(outcomeOf([written(1000)], [written(500)]), 'unjudged');
  t.is(outcomeOf([written(1000)], [written(499)]), 'weak');
  t.is(outcomeOf([written(1000)], [written(499)], 0.6), 'unjudged');
  t.is(outcomeOf([written(1000)], [slowWrites]), 'weak');
  t.is(outcomeOf([leaderless(5)], [leaderless(11)]), 'weak');
  t.is(outcomeOf([elected(10, 100)], [elected(50, 60)]), 'unjudged');
});

test('a figure regresses only in its bad direction, and beyond the allowed share', (t) => {
  const fast = written(999, 1000, 1001);
  const slow = written(799, 800, 801);
  for (const [good, bad] of [
    [around(100), around(120)],
    [fast, slow],
  ] as const) {
    t.is(outcomeOf([good], [bad], 0.1), 'regressed');
    t.is(outcomeOf([good], [bad], 0.3), 'passed');
    t.is(outcomeOf([bad], [good]), 'passed');
    t.is(outcomeOf([good], [good]), 'passed');
  }
});

test('a regression in only one of three rounds fails no comparison', (t) => {
  t.is(outcomeOf([100, 100, 100].map(around), [400, 90, 100].map(around)), 'passed');
});

test('each deciding figure that varies raises the confidence level of a comparison', (t) => {
  const steady = elected(100, 100, 100);
  const [constant, varying] = [steady, around(100)].map(
    (each) => compareCases([steady], [each], 0).cells[0]?.level,
  );
  t.is(constant, 0.99);
  // The mean and the p50 of the election latency vary, and the time until the first commit.
  t.is(((1 - (varying ?? 0)) / (1 - (constant ?? 0))).toFixed(3), (2 / 3).toFixed(3));
});

test('a comparison is refused if its sides or repetitions do not match, and fails if nothing was measured', (t) => {
  const one = around(100);
  const two = bench(...one.cells, ...written(1000).cells);
  for (const [a, b] of [
    [[], []],
    [[one], [one, one]],
    [
      [one, two],
      [one, one],
    ],
    [
      [two, one],
      [one, one],
    ],
    [[bench()], [bench()]],
  ] as const)
    t.throws(() => compareCases(a, b, 0), { code: 'invalidOption' });
  t.is(outcomeOf([one], [elected()]), 'unmeasured');
  t.is(outcomeOf([one], [two]), 'unmeasured');
  const skipped = cellOf(
    { contention: 'quota:50' },
    [],
    [runOf({ missing: { type: 'skipped', reason: 'no cgroup' } })],
  );
  t.throws(() => compareCases([bench(skipped)], [bench(skipped)], 0), { code: 'invalidOption' });
  t.is(outcomeOf([bench(skipped, ...one.cells)], [bench(skipped, simulated)]), 'unmeasured');
});

test('the p99 of elections is compared from 300 of them on', (t) => {
  for (const [length, expected] of [
    [299, ['mean', 'p50']],
    [300, ['mean', 'p50', 'p99']],
  ] as const) {
    const result = elected(...Array.from({ length }, () => 100));
    const figures = compareCases([result], [result], 0).cells[0]?.figures ?? [];
    t.deepEqual(
      figures.filter(({ figure }) => figure === 'elected').map(({ statistic }) => statistic),
      [...expected],
    );
  }
});

test('a comparison allows for drift only in elections that a side measured on threads', (t) => {
  const onThreads = bench(
    cellOf(
      {},
      rising(118).map((ms) => electionOf(ms)),
    ),
  );
  t.is(outcomeOf([elected(...rising(100))], [elected(...rising(118))]), 'regressed');
  t.is(outcomeOf([elected(...rising(100))], [onThreads]), 'passed');
  t.is(outcomeOf([written(...rising(118))], [written(...rising(100))]), 'regressed');
});

test('the same small difference in each round shows a slower election, but not a more frequent event', (t) => {
  const answered = Array.from({ length: 9 }, () => electionOf(100, { outageMs: 120 }));
  const roundsWith = (...more: Election[]): Result[] =>
    [1, 2, 3].map(() => bench(cellOf({ clients: 1 }, [...answered, ...more])));
  for (const event of [
    needlessOf('unknown'),
    electionOf(100),
    electionOf(0, { ...unwon, outcome: 'nobody' }),
  ])
    t.is(outcomeOf(roundsWith(), roundsWith(event)), 'passed');
  const before = elected(...rising(100));
  const after = elected(...rising(101));
  t.is(outcomeOf([before, before, before], [after, after, after]), 'regressed');
});

/** A round whose elections take `ms`, with these changes. */
function roundOf(ms: number, changes: Partial<Election>): Result {
  return bench({ ...simulated, elections: [-1, 0, 0, 1].map((offset) => electionOf(ms + offset, changes)) });
}

test('one figure that drift hides is suspicious if it is more than half as bad again', (t) => {
  const before = [100, 300].map((ms) => roundOf(ms, { readyMs: 2 * ms }));
  const outcomes = [1.5, 1.6].map((factor) =>
    outcomeOf(
      before,
      [100, 300].map((ms) => roundOf(factor * ms, { readyMs: 2.2 * ms })),
    ),
  );
  t.deepEqual(outcomes, ['unjudged', 'weak']);
});

test('a figure that users do not feel neither fails a comparison nor raises its confidence level', (t) => {
  const [before, after] = [1, 5].map((termSteps) =>
    bench({ ...simulated, elections: [1, 2, 3, 4].map(() => electionOf(100, { termSteps })) }),
  ) as [Result, Result];
  t.is(outcomeOf([before], [after]), 'passed');
  t.is(compareCases([before], [after], 0).cells[0]?.level, 0.99);
});

test('a round that is too short to judge does not outweigh a long one', (t) => {
  t.is(
    outcomeOf([elected(...rising(100)), elected(100)], [elected(...rising(130)), elected(100)]),
    'regressed',
  );
});
