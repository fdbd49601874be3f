/** A comparison passes on no figure of latency or throughput that it has not judged. */
import test from 'ava';
import { compare, compareCases, compareTurns } from '../../../src/lab/comparison/compare.js';
import { outcomeOf } from '../../../src/lab/comparison/outcome.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import { comparisonReport } from '../../../src/report/compare/compare.js';
import { renderText } from '../../../src/report/render/text.js';
import { cellOf, clientsOf, electionOf, resultOf, runOf, throughputOf } from '../../report/fixture.js';
import { stressCaseOf } from './random-pairs.js';
import { watchWarnings } from '../warnings.js';

const times = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));

/** A stress case in which every write takes `ms`. */
function stressed(options: CellOptions, ms: number, runs = 1): CellResult {
  const measured = times(runs, (at) => runOf({ run: at + 1, clients: clientsOf(ms) }));
  return stressCaseOf(options, measured);
}

const simulated = (ms: number, seed = 1): Result =>
  resultOf('stress', [stressed({ engine: 'simulation', cluster: { seed } }, ms)]);

function outcome(a: Result[], b: Result[], maxRegression: number | null): string {
  return outcomeOf(compareCases(a, b, maxRegression)).type;
}

for (const [ms, seed, maxRegression, expected] of [
  [863, 1, 0.05, 'regressed'],
  [480, 1, 0.05, 'regressed'],
  [460, 1, 0.05, 'tolerated'],
  [460, 1, 0, 'regressed'],
  [452, 1, 0, 'notWorse'],
  [400, 1, 0.05, 'better'],
  [1000, 1, 1.5, 'tolerated'],
  [863, 1, null, 'notWorse'],
  [1000, 1, null, 'regressed'],
  [480, 2, 0.05, 'notWorse'],
  [863, 2, 0.05, 'incomparable'],
  [863, 2, 0.95, 'notWorse'],
  [1000, 2, 0.05, 'regressed'],
] as const)
  test(`regression: simulated writes of ${ms} against 452 ms, with the seeds 1 and ${seed} and a tolerance of ${maxRegression}: ${expected}`, (t) => {
    t.is(outcome([simulated(452)], [simulated(ms, seed)], maxRegression), expected);
  });

const rounds = (...all: number[]): Result[] => all.map((ms, at) => simulated(ms, at + 1));

test('a tolerance judges several rounds of simulations with pairwise equal seeds by their mean', (t) => {
  t.is(outcome(rounds(400, 400), rounds(420, 700), 0.05), 'regressed');
  t.is(outcome(rounds(400, 400, 400), rounds(420, 700, 500), 0.05), 'regressed');
  t.is(outcome(rounds(400, 700, 500), rounds(400, 700, 500), 0), 'notWorse');
});

const few = (ms: number, seed = 1): Result[] => {
  const elections = [0, 15, 30, 7].map((offset) => electionOf(ms + offset));
  return [resultOf('bench', [cellOf({ engine: 'simulation', cluster: { seed } }, elections)])];
};

test('a tolerance judges the mean of a few simulated elections with the same seed', (t) => {
  t.is(outcome(few(150), few(170), 0.05), 'regressed');
  t.is(outcome(few(150), few(155), 0.05), 'notWorse');
  t.is(outcome(few(150), few(155), 0), 'regressed');
  t.is(outcome(few(150), few(150), 0), 'notWorse');
  t.is(outcome(few(150), few(170), null), 'notWorse');
  t.is(outcome(few(150), few(170, 2), 0.05), 'notWorse');
});

test('the report of two simulations says whether their seeds let the tolerance judge them', (t) => {
  const textOf = (after: Result): string =>
    renderText(comparisonReport(compareCases([simulated(452)], [after], 0.05), 0.05), { columns: 1000 });
  t.regex(textOf(simulated(460)), /same seed, so their differences are exact/u);
  t.notRegex(textOf(simulated(460)), /cannot rule out|--seed/u);
  t.regex(textOf(simulated(480, 2)), /beyond the tolerance in longest client wait.*--seed/u);
  t.notRegex(textOf(simulated(452, 2)), /--seed/u);
  t.regex(textOf(simulated(460)), /\+8\S* +tolerated/u);
  t.regex(textOf(simulated(480)), /\+28\S* +worse/u);
});

test('regression: short simulated writes have no noise that excuses them', (t) => {
  t.is(outcome([simulated(2)], [simulated(3.5, 2)], 0.05), 'incomparable');
});

const onThreads: Record<string, (runs: number) => CellResult> = {
  'bench --writes': (runs) =>
    cellOf(
      { writes: true, runs },
      [],
      [],
      times(runs, (at) => ({ ...throughputOf(1000 + at), newTerms: 0 })),
    ),
  stress: (runs) => stressed({ runs }, 5, runs),
  'stress --clients 0': (runs) =>
    cellOf(
      { contention: 'burners:2', runs },
      [],
      times(runs, (at) => runOf({ run: at + 1 })),
    ),
};

for (const [command, measure] of Object.entries(onThreads)) {
  const result = (runs: number): Result => resultOf('stress', [measure(runs)]);

  test(`regression: a comparison of ${command} on threads needs three runs or rounds, and says so`, (t) => {
    for (const maxRegression of [undefined, 0.05]) {
      for (const runs of [1, 2]) {
        const message = /No figure could be judged.*`--runs 3`/u;
        t.throws(() => compare(result(runs), result(runs), maxRegression), {
          code: 'invalidOption',
          message,
        });
        t.throws(() => compare(result(5), result(runs), maxRegression), { code: 'invalidOption', message });
      }
      t.notThrows(() => compare(result(3), result(3), maxRegression));
      const turns = times(3, () => result(1));
      t.notThrows(() => compareTurns(turns, turns, maxRegression));
    }
  });
}

test('a judged case does not let an unjudged one pass', (t) => {
  const cases = [stressed({ name: 'short' }, 5), stressed({ name: 'long', runs: 3 }, 5, 3)];
  const result = resultOf('stress', cases);
  t.throws(() => compare(result, result), { message: /No figure could be judged.* "short"\./u });
});

test('a stress test on threads is not judged against a simulated one by a single run', (t) => {
  t.is(outcome([simulated(452)], [resultOf('stress', [stressed({}, 452)])], 0.05), 'incomparable');
});

const regresses = (maxRegression: number | `${number}%`): boolean =>
  compare(simulated(400), simulated(440), maxRegression).some(({ figures }) =>
    figures.some(({ regressed }) => regressed),
  );

test.serial('regression: compare() takes a fraction or a percentage, and no bare number from 1 on', (t) => {
  watchWarnings(t);
  for (const tight of [0, 0.05, '0%', '5%', '0.5%', '5 %'] as const) t.true(regresses(tight), `${tight}`);
  for (const wide of [0.2, 0.99, '20%', '500%'] as const) t.false(regresses(wide), `${wide}`);
  for (const wrong of [1, 5, Infinity, NaN, -0.1, '5', '0.05', '-5%', '%', '5%%', '', null, 0n])
    t.throws(() => regresses(wrong as number), { code: 'invalidOption', message: /`maxRegression`.*'5%'/u });
});
