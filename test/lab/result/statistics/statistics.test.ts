import test from 'ava';
import {
  differenceOf,
  differenceOfRates,
  differenceOfRounds,
} from '../../../../src/lab/result/statistics/difference.js';
import {
  countBound,
  kolmogorovSmirnov,
  kolmogorovSmirnovP,
  median,
  shareBound,
  studentQuantile,
  medianInterval,
  summarize,
} from '../../../../src/lab/result/statistics/statistics.js';

test('percentiles are nearest-rank: always a sample, the lower middle one of an even count', (t) => {
  const hundred = Array.from({ length: 100 }, (_, i) => 100 - i);
  const { count, min, p50, p90, p99, max, mean } = summarize(hundred);
  t.deepEqual([count, min, p50, p90, p99, max, mean], [100, 1, 50, 90, 99, 100, 50.5]);
  t.is(median([1, 2, 3, 4]), 2);
  t.is(summarize([7]).p99, 7);
});

test('the interval of the mean is Student’s, and there is none below three samples', (t) => {
  t.is(summarize([1, 2]).meanCi95, null);
  // t(0.975, 4) = 2.776, s = √2.5, n = 5
  const [low, high] = summarize([1, 2, 3, 4, 5]).meanCi95 ?? [0, 0];
  t.true(Math.abs(high - (3 + (2.776 * Math.sqrt(2.5)) / Math.sqrt(5))) < 0.01);
  t.true(Math.abs(low + high - 6) < 1e-9);
});

test('an empty sample has no summary', (t) => {
  t.throws(() => summarize([]), { instanceOf: RangeError, message: /at least one sample/ });
});

test('the Kolmogorov–Smirnov distance is the widest gap between two cumulative shares', (t) => {
  t.is(kolmogorovSmirnov([1, 2, 3], [3, 1, 2]), 0);
  t.is(kolmogorovSmirnov([1, 2], [3, 4]), 1);
  t.is(kolmogorovSmirnov([1, 2, 3, 4], [3, 4, 5, 6]), 0.5);
  t.is(kolmogorovSmirnov([1, 1, 1, 2], [1, 2, 2, 2]), 0.5);
  t.is(kolmogorovSmirnov([2, 2], [1, 2, 2, 3]), 0.25);
});

test('quantiles of Student’s t match the tables, also far in the tail with few degrees of freedom', (t) => {
  for (const [level, degrees, quantile] of [
    [0.95, 1, 12.706],
    [0.99, 2, 9.925],
    [0.999, 2, 31.599],
    [0.9999, 4, 15.544],
    [0.95, 30, 2.042],
    [0.999, Infinity, 3.291],
  ] as const)
    t.true(Math.abs(studentQuantile(level, degrees) / quantile - 1) < 0.004, `${level}, ${degrees}`);
});

test('a few equal counts are no proof of a fixed rate, and one run with many events is enough', (t) => {
  t.true((differenceOfRates([0, 0, 0], [1, 1, 1], [3, 3], 0.99).interval?.[0] ?? 1) < 0);
  t.true((differenceOfRates([0], [20], [1, 1], 0.99).interval?.[0] ?? 0) > 0);
  t.true((differenceOfRates([0], [1], [100, 1], 0.99).interval?.[0] ?? 1) < 0);
});

const constant = (length: number): number[] => Array.from({ length }, () => 0.1);

test('rounding errors in the mean of a constant are no difference', (t) => {
  t.is(differenceOf(constant(3), constant(1000), 'mean', 0.99).difference, 0);
  t.is(
    differenceOfRounds(
      [1, 2, 3].map((a) => ({ ...differenceOf([a], [a + 1e-15], 'mean', 0.99), weight: 1, degrees: 0 })),
      0.99,
      false,
    ).difference,
    0,
  );
});

test('the interval of a difference of means is Student’s', (t) => {
  // Variances 2.5 and 10, five each: t(0.975, 8) = 2.306.
  const [low, high] = differenceOf([1, 2, 3, 4, 5], [2, 4, 6, 8, 10], 'mean', 0.95).interval ?? [0, 0];
  t.true(Math.abs(high - (3 + 2.306 * Math.sqrt(2.5))) < 0.01, `${high}`);
  t.true(Math.abs(low + high - 6) < 1e-9);
  t.deepEqual(differenceOf([2, 2, 2], [3, 3, 3], 'mean', 0.95).interval, [1, 1]);
  t.is(differenceOf([1, 2], [1, 2, 3], 0.5, 0.95).interval, null);
  t.throws(() => differenceOf([], [1], 'mean', 0.95), { instanceOf: RangeError });
});

test('the p-value of a Kolmogorov–Smirnov distance: tables at 5 and 1 %, and the ends', (t) => {
  // 1.358 and 1.628 are the critical values of the asymptotic law.
  const root = Math.sqrt(5000);
  t.true(Math.abs(kolmogorovSmirnovP(1.358 / root, 10_000, 10_000) - 0.05) < 0.001);
  t.true(Math.abs(kolmogorovSmirnovP(1.628 / root, 10_000, 10_000) - 0.01) < 0.0005);
  t.is(kolmogorovSmirnovP(0, 10, 10), 1);
  t.true(kolmogorovSmirnovP(1, 100, 100) < 1e-9);
});

test('the bounds of counts and shares match their tables', (t) => {
  t.deepEqual(
    [0, 1, 10, 100, 10_000].map((count) => countBound(count).toFixed(2)),
    ['3.00', '4.74', '16.96', '118.08', '10166.06'],
  );
  t.deepEqual(
    [0, 1, 5, 10].map((count) => shareBound(count, 10).toFixed(3)),
    ['0.259', '0.394', '0.778', '1.000'],
  );
});

test('the confidence interval of a median lies between the ranks of the sign test', (t) => {
  t.deepEqual(
    [0, 5, 6, 10, 100, 10_000].map((length) =>
      medianInterval(Array.from({ length }, (_, at) => length - at)),
    ),
    [null, null, [1, 6], [2, 9], [40, 61], [4902, 5099]],
  );
});
