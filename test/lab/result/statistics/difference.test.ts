/** Tests the intervals of differences against hand calculations with a t table. */
import test from 'ava';
import {
  differenceOf,
  differenceOfRates,
  differenceOfRounds,
  type Difference,
  type Round,
} from '../../../../src/lab/result/statistics/difference.js';

/** Returns the interval with one decimal, which the precision of the table allows. */
const rounded = ({ interval }: Difference): number[] | null =>
  interval && interval.map((end) => Number(end.toFixed(1)));

function roundOf(a: number, b: number, margin: number | null, weight = 1): Round {
  const difference = b - a;
  return {
    a,
    b,
    difference,
    weight,
    degrees: 4,
    interval: margin === null ? null : [difference - margin, difference + margin],
  };
}
const combined = (...rounds: Round[]): number[] | null => rounded(differenceOfRounds(rounds, 0.99, false));

test("means use the larger of Welch's standard error and the pooled one", (t) => {
  // Welch: 2.447 × √(100/3 + 4/5) = 14.3.
  t.deepEqual(rounded(differenceOf([0, 10, 20], [8, 8, 10, 12, 12], 'mean', 0.95)), [-14.3, 14.3]);
  // Pooled: 2.447 × √(68/3 + 68/5) = 14.7.
  t.deepEqual(rounded(differenceOf([8, 10, 12], [0, 0, 10, 20, 20], 'mean', 0.95)), [-14.7, 14.7]);
});

test('an interval needs three samples on each side', (t) => {
  const many = Array.from({ length: 100 }, (_, at) => at);
  for (const statistic of ['mean', 0.5] as const) {
    t.is(differenceOf([1, 2], many, statistic, 0.9, true).interval, null);
    t.is(differenceOf(many, [1, 2], statistic, 0.9, true).interval, null);
    t.not(differenceOf(many, [1, 2, 3], statistic, 0.9).interval, null);
  }
});

test('drift widens the interval to the spread of the five parts of each run', (t) => {
  const samples = [0, 2, 0, 2, 10, 12, 20, 22, 20, 22];
  // 2.306 × √(100 + 100) = 32.6.
  t.deepEqual(rounded(differenceOf(samples, samples, 'mean', 0.95, true)), [-32.6, 32.6]);
});

test('rates use the larger of the common and the separate Poisson variance', (t) => {
  // Common: 1.96 × √(34/2 + 34/8) = 9.0. Separate: 1.96 × √(10/8 + 40/2) is the same.
  t.deepEqual(rounded(differenceOfRates([10], [40], [2, 8], 0.95)), [21, 39]);
  t.deepEqual(rounded(differenceOfRates([10], [40], [8, 2], 0.95)), [21, 39]);
});

test('steady rounds pool their margins by weight, at each end', (t) => {
  // √(6² + 8²) / 3 = 3.3 below, and √(15² + 8²) / 3 = 5.7 above.
  t.deepEqual(combined({ ...roundOf(10, 20, 6), interval: [4, 25] }, roundOf(10, 20, 4, 2)), [6.7, 15.7]);
});

test('rounds with an interval decide if they have at least half of the weight', (t) => {
  t.deepEqual(combined(roundOf(10, 20, 3), roundOf(10, 50, null)), [7, 13]);
  t.is(combined(roundOf(10, 20, 3), roundOf(10, 50, null, 2)), null);
});

test('rounds that drift or have no interval use the smaller of the paired and the unpaired margin', (t) => {
  for (const margin of [null, 0.1]) {
    // Paired: 14.089 / √3 = 8.1. Unpaired: 5.598 × √(2/3) = 4.6.
    t.deepEqual(
      combined(roundOf(10, 10, margin), roundOf(50, 51, margin), roundOf(90, 92, margin, 5)),
      [-7.1, 9.1],
    );
    t.deepEqual(
      combined(roundOf(9, 21, margin), roundOf(10, 20, margin), roundOf(11, 19, margin, 5)),
      [5.4, 14.6],
    );
  }
});

test('two drifting rounds show only a difference beyond their margin', (t) => {
  // The standard error is 1, so the margin is 14.089. A pooled margin below 1 means drift.
  t.is(combined(roundOf(10, 23, 1.4), roundOf(10, 25, 1.4)), null);
  t.deepEqual(combined(roundOf(10, 24, 1.4), roundOf(10, 26, 1.4)), [0.9, 29.1]);
  // Without drift, it is 0.6 × 4.604 × √2 = 3.9, from the round with the most degrees of freedom.
  t.deepEqual(combined(roundOf(10, 24, 1.5), { ...roundOf(10, 26, 1.5), degrees: 2 }), [11.1, 18.9]);
});

test('a rounding error is no difference', (t) => {
  t.is(differenceOf([1e6], [1e6 + 1e-6], 'mean', 0.99).difference, 0);
});

test('medians have an interval only if a complete separation is rare enough', (t) => {
  // Four values all exceed four others in 1 of 70 orders, which is 2.9% for both directions.
  const a = [1, 2, 3, 4];
  const b = [10, 20, 30, 40];
  t.deepEqual(differenceOf(a, b, 0.5, 0.97).interval, [6, 39]);
  t.is(differenceOf(a, b, 0.5, 0.98).interval, null);
});

test('the interval of medians ends at the ranks of the exact hypergeometric tail', (t) => {
  const ranks = Array.from({ length: 2002 }, (_, at) => at + 1);
  // In integer arithmetic, the sum of C(2002, k)² / C(4004, 2002) is below 0.5% from k = 1043 on. Its mirror is 960.
  t.deepEqual(differenceOf(ranks, ranks, 0.5, 0.99).interval, [-83, 83]);
});
