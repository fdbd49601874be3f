import test from 'ava';
import { fitStallTail } from '../../../../src/lab/result/statistics/stalls.js';
import { createRandom, drawBetween } from '../../../../src/raft/random.js';

test('up to the longest few stalls, the rate is the observed one', (t) => {
  const lengthsMs = Array.from({ length: 100 }, (_, at) => 3 + at);
  const { ratePerMs, fromMs } = fitStallTail({ lengthsMs, leastMs: 3, watchedMs: 1000 });
  t.is(fromMs, 93, 'the tenth longest');
  t.is(ratePerMs(3), 0.1);
  t.is(ratePerMs(53), 0.05);
  t.is(ratePerMs(93), 0.01, 'and where the tail begins, both say the same');
});

test('beyond the longest few stalls the rate is extrapolated, and recovers a Pareto tail', (t) => {
  const random = createRandom(1);
  for (const exponent of [1.5, 2.5]) {
    const lengthsMs = Array.from(
      { length: 50_000 },
      () => 3 * (1 - drawBetween(random, 0, 1)) ** (-1 / exponent),
    );
    const fits = Array.from({ length: 200 }, (_, at) =>
      fitStallTail({ lengthsMs: lengthsMs.slice(at * 250, (at + 1) * 250), leastMs: 3, watchedMs: 1e5 }),
    );
    const mean = fits.reduce((sum, fit) => sum + 1 / fit.exponent, 0) / fits.length;
    t.true(Math.abs(1 / mean / exponent - 1) < 0.2, `${1 / mean} for ${exponent}`);
  }
});

test('for an unobserved stall length, three stalls are assumed in the observed time, and fewer for longer ones', (t) => {
  const { ratePerMs, exponent, fromMs } = fitStallTail({ lengthsMs: [], leastMs: 3, watchedMs: 1000 });
  t.is(fromMs, 3);
  t.is(ratePerMs(3), 0.003);
  t.is(ratePerMs(6), 0.003 / 2 ** exponent);
});

test('stalls of equal length do not rule out longer ones', (t) => {
  const { ratePerMs } = fitStallTail({ lengthsMs: [8, 8, 8, 8], leastMs: 3, watchedMs: 1000 });
  t.true(ratePerMs(80) > 0);
  t.true(ratePerMs(80) < ratePerMs(16) && ratePerMs(16) < ratePerMs(8));
});

test('a few equal stalls of a periodic load are not extrapolated together with the short stalls of the machine', (t) => {
  const lengthsMs = [3, 3.5, 4, 4, 6, 9, 400, 401, 401, 403, 405];
  const tail = fitStallTail({ lengthsMs, leastMs: 3, watchedMs: 10_000 });
  t.like(tail, { fromMs: 400, exponent: 4 });
  t.is(tail.ratePerMs(300), 5 / 10_000);
});
