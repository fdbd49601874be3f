/** Tests the margins that decide a borderline comparison. The quantiles are from a t table, two-sided at 99%. */
import test from 'ava';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import type { ComparedFigure } from '../../../src/lab/comparison/compared.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import { cellOf, electionOf, resultOf, throughputOf } from '../../report/fixture.js';

const run = throughputOf(1000);
const resultWith = (runs: (typeof run)[]): Result =>
  resultOf('bench', [cellOf({ writes: true }, [], [], runs)]);
const written = (...rates: number[]): Result =>
  resultWith(rates.map((perSecond) => ({ ...run, writes: { ...run.writes, perSecond } })));
const around = (rate: number): Result => written(rate - 1, rate, rate + 1);
const terms = (newTerms: number): Result => resultWith([1, 2, 3].map(() => ({ ...run, newTerms })));

function regressions(a: Result[], b: Result[], maxRegression = 0): ComparedFigure['figure'][] {
  const figures = compareCases(a, b, maxRegression).cells.flatMap((each) => each.figures);
  return figures.filter(({ regressed }) => regressed).map(({ figure }) => figure);
}

const slowerBy = (loss: number): string[] =>
  regressions([around(100), around(100)], [around(98 - loss), around(102 - loss)]);

test('rounds of three runs per side have four degrees of freedom', (t) => {
  // The standard error between the rounds is 2, so the margin is 0.6 × 4.604 × 2 × √2 = 7.81.
  t.deepEqual(slowerBy(7.7), []);
  t.deepEqual(slowerBy(7.9), ['writesPerSecond']);
});

const moreBy = (more: number): string[] =>
  regressions([terms(50), terms(50)], [terms(40 + more), terms(60 + more)]);

test('rounds that count events use the normal distribution', (t) => {
  // The standard error between the rounds is 10, so the margin is 0.6 × 2.576 × 10 × √2 = 21.86.
  t.deepEqual(moreBy(21), []);
  t.deepEqual(moreBy(22), ['newTerms']);
});

test('a regression of exactly the tolerated size passes', (t) => {
  const baseline = [written(100, 100, 100)];
  t.deepEqual(regressions(baseline, [written(75, 75, 75)], 0.25), []);
  t.deepEqual(regressions(baseline, [written(74, 74, 74)], 0.25), ['writesPerSecond']);
});

test('two latency distributions without overlap differ significantly', (t) => {
  const [a, b] = [100, 200].map((ms) => {
    const elections = Array.from({ length: 10 }, (_, at) => electionOf(ms + at));
    return resultOf('bench', [cellOf({ engine: 'simulation' }, elections)]);
  }) as [Result, Result];
  // The critical Kolmogorov–Smirnov distance of ten samples per side is 0.8 at 1%, and this distance is 1.
  t.true((compareCases([a], [b], 0).cells[0]?.distanceP ?? 1) < 0.01);
});

test('throughput is shown as better only if its whole interval is above zero', (t) => {
  // The margin is 4.604 × √(2/3) = 3.76.
  const shown = [96, 97, 103, 104].map(
    (rate) => compareCases([around(100)], [around(rate)], 0).cells[0]?.figures[0]?.shown,
  );
  t.deepEqual(shown, ['worse', 'none', 'none', 'better']);
});
