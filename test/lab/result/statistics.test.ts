import test from 'ava';
import { nextHeartbeatPhase } from '../../../src/lab/faults/heartbeat-phase.js';
import { differenceOf, differenceOfRates, differenceOfRounds } from '../../../src/lab/result/difference.js';
import {
  countBound,
  kolmogorovSmirnov,
  kolmogorovSmirnovP,
  median,
  shareBound,
  studentQuantile,
  medianInterval,
  summarize,
} from '../../../src/lab/result/statistics.js';
import { createRandom, drawBetween } from '../../../src/raft/random.js';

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

const random = createRandom(5);
const uniform = (): number => drawBetween(random, 0, 1);
const draw = (count: number, fromMs = 0): number[] =>
  Array.from({ length: count }, () => fromMs - 20 * Math.log(1 - uniform()));

test('the confidence interval of a difference of medians has about its nominal coverage', (t) => {
  let covered = 0;
  for (let run = 0; run < 200; run += 1) {
    const [low, high] = differenceOf(draw(101), draw(101), 0.5, 0.95).interval ?? [1, 1];
    if (low <= 0 && 0 <= high) covered += 1;
  }
  t.true(covered >= 186 && covered <= 199, `${covered} of 200`);
});

test('equal distributions show no difference, shifted ones show the shift, and swapping the sides negates it', (t) => {
  const [a, b, moved] = [draw(800), draw(800), draw(800, 10)];
  for (const statistic of ['mean', 0.5, 0.99] as const) {
    const [low, high] = differenceOf(a, b, statistic, 0.99).interval ?? [1, 1];
    t.true(low <= 0 && 0 <= high, `${statistic}`);
    const [same] = differenceOf(a, a, statistic, 0.99).interval ?? [1, 1];
    t.true(same <= 0);
    t.is(
      differenceOf(a, moved, statistic, 0.95).difference,
      -differenceOf(moved, a, statistic, 0.95).difference,
    );
  }
  for (const statistic of ['mean', 0.5] as const) {
    const { difference, interval } = differenceOf(a, moved, statistic, 0.99);
    const [low, high] = interval ?? [0, 0];
    t.true(low > 0 && low < 10 && high > 10, `${low} ${high}`);
    t.true(low <= difference && difference <= high);
  }
});

/** Generates the elections of one run on a machine whose latency drifts between runs, minutes and seconds. */
function runOf(
  elections: number,
  { driftMs, slowerMs = 0 }: { driftMs: number; slowerMs?: number },
): number[] {
  const drift = (): number => {
    const sum = Array.from({ length: 12 }, uniform).reduce((total, each) => total + each, -6);
    return driftMs * sum;
  };
  const ofRun = drift();
  let [ofMinute, ofSeconds, moment] = [0, 0, uniform()];
  return Array.from({ length: elections }, (_, at) => {
    if (at % 60 === 0) ofMinute = drift();
    if (at % 10 === 0) ofSeconds = drift();
    moment = nextHeartbeatPhase(moment);
    const [voteMs = 0] = draw(1).map((ms) => ms / 10);
    return 150 - 30 * moment + voteMs + ofRun + ofMinute + ofSeconds + slowerMs;
  });
}

test('two equal runs on a drifting machine rarely differ, and 300 elections detect a 5 % change', (t) => {
  for (const [driftMs, leastFound] of [
    [0, 95],
    [0.5, 90],
    [1, 60],
  ] as const) {
    const isShown = (elections: number, slowerMs: number): boolean => {
      const [a, b] = [runOf(elections, { driftMs }), runOf(elections, { driftMs, slowerMs })];
      const [low, high] = differenceOf(a, b, 'mean', 0.99, true).interval ?? [0, 0];
      return low > 0 || high < 0;
    };
    const times = (elections: number, slowerMs = 0): number =>
      Array.from({ length: 100 }, () => isShown(elections, slowerMs)).filter(Boolean).length;
    const [few, many, found] = [times(60), times(300), times(300, 0.05 * 137)];
    t.true(
      few <= 3 && many <= 3 && found >= leastFound,
      `${driftMs} ms: ${few} and ${many} of 100, ${found} found`,
    );
  }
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

/** Counts in how many of 400 trials the second sample is significantly higher, at a risk of 2.5 %. */
function alarms(compared: () => { readonly interval: readonly number[] | null }): number {
  return Array.from({ length: 400 }, () => (compared().interval?.[0] ?? 0) > 0).filter(Boolean).length;
}

const withRareSlow = (count: number): number[] =>
  draw(count).map((ms) => ms / 4 + (uniform() < 0.02 ? 200 : 0));

test('a short run that misses a rare slow election does not make a long run look slower', (t) => {
  const count = alarms(() => differenceOf(withRareSlow(40), withRareSlow(1000), 'mean', 0.95));
  t.true(count <= 10, `${count} of 400`);
});

test('the p99 of two equal samples of 300 differs no more often than the level says', (t) => {
  const count = alarms(() => differenceOf(draw(300), draw(300), 0.99, 0.95));
  t.true(count <= 12, `${count} of 400`);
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
    [0, 1, 10, 100].map((count) => countBound(count).toFixed(2)),
    ['3.00', '4.74', '16.96', '118.08'],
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
