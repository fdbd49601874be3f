import test from 'ava';
import { compare, compareCases, compareTurns } from '../../../src/lab/comparison/compare.js';
import type { ComparedCells } from '../../../src/lab/comparison/compared.js';
import { runSamples } from '../../../src/lab/comparison/figure-samples.js';
import type { Election } from '../../../src/lab/result/format/election.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import {
  cellOf,
  electionOf,
  needlessOf,
  resultOf,
  runOf,
  throughputOf,
  unwon,
} from '../../report/fixture.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { lazily } from '../../support/lazily.js';

/** Adds 2 ms of jitter to every delay, so that no two delays are equal. */
function simulate(
  elections: number,
  cluster: { readonly seed: number; readonly electionTimeoutMs?: number },
): Promise<Result> {
  const linkDelay = { type: 'uniform', minMs: 0.1, maxMs: 2.1 } as const;
  const cell = { engine: 'simulation', elections, linkDelay, cluster: { nodes: 3, ...cluster } } as const;
  return runExperiment('bench', [cell]);
}

const measured = lazily(() =>
  Promise.all([
    simulate(300, { seed: 1 }),
    simulate(300, { seed: 2 }),
    simulate(300, { seed: 4, electionTimeoutMs: 200 }),
  ]),
);

function only(a: Result, b: Result, maxRegression?: number | `${number}%`): ComparedCells {
  const [cells] = compare(a, b, maxRegression);
  if (cells === undefined) throw new Error('one cell, one comparison');
  return cells;
}

function regressions({ figures }: ComparedCells): number {
  return figures.filter(({ regressed }) => regressed).length;
}

test('two measurements of the same thing show no difference', async (t) => {
  const [first, second] = await measured();
  const same = only(first, second);
  t.deepEqual(
    same.figures.filter(({ shown }) => shown !== 'none'),
    [],
  );
  t.is(regressions(same), 0);
  t.true((same.distanceP ?? 0) > 0.01);
});

test('a worse default shows in the detection time and the total, and is a regression', async (t) => {
  const [first, , slower] = await measured();
  const worse = only(first, slower);
  t.deepEqual(
    worse.figures
      .filter(({ shown }) => shown === 'worse')
      .map(({ figure, statistic }) => `${figure} ${statistic}`),
    ['elected mean', 'elected p50', 'elected p99', 'detect mean', 'committed mean', 'known mean'],
  );
  t.is(regressions(worse), 4);
  t.true((worse.distanceP ?? 1) < 1e-6);
  t.true(Math.abs((worse.figures[0]?.difference ?? 0) - 50) < 5);
});

test('a regression within the limit passes, and an improvement always passes', async (t) => {
  const [first, , slower] = await measured();
  t.true(regressions(only(first, slower, 0.2)) > 0);
  t.is(regressions(only(first, slower, 0.5)), 0);
  const better = only(slower, first);
  t.is(better.figures[0]?.shown, 'better');
  t.is(regressions(better), 0);
});

/** Joins the cases of several results, and names each by its position. */
function named(...results: [Result, ...Result[]]): Result {
  const cells = results.flatMap((result) => result.cells);
  return {
    ...results[0],
    cells: cells.map((each, at) => ({ ...each, cell: { ...each.cell, name: `case ${at}` } })),
  };
}

test('results are compared case by case', async (t) => {
  const [first, second, slower] = await measured();
  const a = named(first, first);
  const b = named(second, slower);
  t.deepEqual(compare(a, b).map(regressions), [0, 4]);
  t.throws(() => compare(first, a), { code: 'invalidOption', message: /is missing from the first result/u });
});

test('two elections give no verdict, and fewer than 300 give no p99', async (t) => {
  const [first, second] = await measured();
  const [few = t.fail()] = compareCases([await simulate(2, { seed: 1 })], [first], null).cells;
  t.true(few.figures.every(({ shown, interval }) => shown === 'none' && interval === null));
  t.false(few.figures.some(({ statistic }) => statistic === 'p99'));
  t.true(only(first, second).figures.some(({ statistic }) => statistic === 'p99'));
});

const struck = [150, 151, 152, 153].map((ms) => electionOf(ms));
const unelected = electionOf(0, { ...unwon, outcome: 'nobody' });

function stressOf(...cells: readonly (readonly Election[])[]): Result {
  return resultOf(
    'stress',
    cells.map((elections, at) =>
      cellOf({ contention: at === 0 ? 'none' : 'burners:4x' }, elections, [runOf()]),
    ),
  );
}

test('failing to elect a leader is a regression, however short the other elections are', (t) => {
  const quick = [20, 21, 22].map((ms) => electionOf(ms));
  const losses = Array.from({ length: 8 }, () => unelected);
  for (const worse of [losses, [...quick, ...losses]]) {
    const compared = only(stressOf([...struck, ...struck]), stressOf(worse));
    t.deepEqual(
      compared.figures.filter(({ regressed }) => regressed).map(({ figure }) => figure),
      ['unelected'],
    );
  }
});

test('only elections after a fault are compared, in the cases that have any', (t) => {
  const needless = [1, 2, 3].map((ms) => needlessOf('runQueue', { electedMs: ms }));
  const [both, ...others] = compareCases(
    [stressOf([], [...needless, ...struck])],
    [stressOf(needless, struck)],
    null,
  ).cells.filter(({ sampled }) => sampled === 'election');
  t.deepEqual(others, []);
  t.deepEqual([both?.a.samples, both?.b.samples], [4, 4]);
  t.is(both?.figures[0]?.difference, 0);
  t.throws(() => compare(resultWith(needless), resultWith(struck)), { code: 'invalidOption' });
});

function writesOf(...rates: readonly number[]): Result {
  return resultOf('bench', [
    cellOf(
      { writes: true },
      [],
      [],
      rates.map((rate) => throughputOf(rate)),
    ),
  ]);
}

test('lower write and read throughput is a regression, and higher is an improvement', async (t) => {
  const [first] = await measured();
  const few = writesOf(1000, 1010, 1020, 1030, 1040);
  const many = writesOf(2000, 2010, 2020, 2030, 2040);
  const worse = only(many, few);
  t.deepEqual(
    worse.figures.filter(({ regressed }) => regressed).map(({ figure }) => figure),
    ['writesPerSecond', 'writeP50', 'writeP99', 'readsPerSecond', 'readP50', 'readP99'],
  );
  t.is(worse.figures.find(({ figure }) => figure === 'writeP50')?.shown, 'worse');
  t.is(regressions(only(many, few, '100%')), 0);
  const better = only(few, many);
  t.is(regressions(better), 0);
  t.is(better.figures[0]?.shown, 'better');
  t.throws(() => compare(few, first), { code: 'invalidOption' });
});

const stressed = (needless: number): Result => {
  const runs = [1, 2, 3, 4].map((run) =>
    runOf({ run, withoutLeaderMs: 100 * needless + run, durationMs: 60_000 }),
  );
  const elections = runs.flatMap(({ run }) =>
    Array.from({ length: needless }, () => needlessOf('runQueue', { run })),
  );
  return resultOf('stress', [cellOf({ contention: 'burners:4x' }, elections, runs)]);
};

test('two stress results are compared run by run, on false elections and time without a leader', (t) => {
  const worse = only(stressed(0), stressed(3));
  t.deepEqual(
    worse.figures.map(({ figure, b, regressed }) => [figure, b, regressed]),
    [
      ['needless', 3, true],
      ['nearMisses', 3, false],
      ['heartbeatGap', 70, false],
      ['leaderless', 302.5, true],
    ],
  );
  t.is(regressions(only(stressed(3), stressed(0))), 0);
});

const resultWith = (elections: readonly Election[]): Result => resultOf('bench', [cellOf({}, elections)]);

test('a comparison also reports the difference without the elections that the machine disturbed', (t) => {
  const quiet = [150, 151, 152, 153].map((ms) => electionOf(ms));
  const disturbed = [300, 310, 320].map((ms) => electionOf(ms, { lateMs: { host: 90 } }));
  const { a, b, figures, undisturbed } = only(resultWith(quiet), resultWith([...quiet, ...disturbed]));
  t.deepEqual([a.disturbed, b.disturbed], [0, 3]);
  t.true((figures[0]?.difference ?? 0) > 60);
  t.is(undisturbed?.difference, 0);
  t.is(only(resultWith(quiet), resultWith(disturbed)).undisturbed, null);
});

test('in interleaved runs, machine noise that affects both sides cancels out', (t) => {
  const drifting = [0, 30, 10, 50, 20, 40];
  const turns = (slowerMs: number): Result[] =>
    drifting.map((driftMs, turn) =>
      resultWith(
        [140, 145, 150, 155, 160].map((ms) => electionOf(ms + driftMs + slowerMs * (1 + (turn % 3) / 10))),
      ),
    );
  const [cells] = compareTurns(turns(0), turns(5));
  t.like(cells, { turns: 6, a: { samples: 30 }, b: { samples: 30 } });
  t.like(cells?.figures[0], { figure: 'elected', difference: 5.5, shown: 'worse', regressed: true });
  const apart = compare(turns(0)[0] as Result, turns(5)[1] as Result);
  t.is(apart[0]?.figures[0]?.shown, 'none');
  const [few] = compareTurns(turns(0).slice(0, 2), turns(5).slice(0, 2));
  t.is(few?.figures[0]?.shown, 'none');
});

test('interleaved runs are rejected if one side lacks a turn or the sides are mixed', async (t) => {
  const [first, second, slower] = await measured();
  t.throws(() => compareTurns([first, second], [slower]), { code: 'invalidOption', message: /got 2 and 1/u });
  t.throws(() => compareTurns([], []), { code: 'invalidOption' });
  t.throws(() => compareTurns([first, slower, second], [slower, first, slower]), {
    code: 'invalidOption',
    message: /different options in repetition 2 of the first/u,
  });
  t.notThrows(() => compareTurns([first, second], [slower, slower]), 'seeds may differ');
});

const roundAt = (ms: number, count = 30): Result =>
  resultWith(Array.from({ length: count }, (_, at) => electionOf(ms + ((7 * at) % 11))));
const latencyOf = (a: Result[], b: Result[]): ComparedCells['figures'][number] | undefined =>
  compareCases(a, b, 0).cells[0]?.figures[0];

test('two rounds fail if each of them does, also if one is short or elected no leader', (t) => {
  t.true(latencyOf([roundAt(150), roundAt(151)], [roundAt(250), roundAt(249)])?.regressed);
  for (const count of [1, 3])
    t.true(
      latencyOf([roundAt(150, 300), roundAt(150, count)], [roundAt(160, 300), roundAt(160, count)])
        ?.regressed,
    );
  t.true(latencyOf([roundAt(150), roundAt(150)], [roundAt(250), resultWith([unelected])])?.regressed);
});

const problemsAt = (factor: number): string[] =>
  compareCases([roundAt(150), roundAt(250)], [roundAt(150 * factor), roundAt(250 * factor)], 0).problems.map(
    ({ type }) => type,
  );

test('a regression that every round shows is named if drift hides it, and fails if it is large', (t) => {
  t.deepEqual([1, 1.2, 1.65].map(problemsAt), [['unjudged'], ['note', 'unjudged'], ['weak', 'unjudged']]);
});

test('compare judges the write outage and the new terms that the report shows', (t) => {
  const run = { ...throughputOf(1000, 900), outageMs: 160, newTerms: 3, handovers: 2 };
  const samples = runSamples(cellOf({ writes: true }, [], [], [run]));
  t.deepEqual([samples.get('longestGap')?.values, samples.get('newTerms')?.values], [[160], [1]]);
});
