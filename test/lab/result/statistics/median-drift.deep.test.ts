/** Tests the allowance for the drift of a p50 on seeded samples with stalls. */
import test from 'ava';
import { differenceOf } from '../../../../src/lab/result/statistics/difference.js';
import { createRandom, drawBetween, type RandomState } from '../../../../src/raft/random.js';

const trials = 200;

/** Says whether the election at a position is stalled. */
type Stalls = (at: number, count: number, random: RandomState) => boolean;

const stalls: Readonly<Record<string, Stalls>> = {
  'one stall': (at) => at === 7,
  'a stall in every tenth election': (at) => at % 10 === 3,
  'stalls throughout a fifth of the run': (at, count) => at < count / 5,
};
const never: Stalls = () => false;
const byChance: Stalls = (_at, _count, random) => drawBetween(random, 0, 1) < 0.2;

/** Counts the trials in which the p50 of the second side is significantly worse. */
function alarms(count: number, factor: number, first: Stalls, second: Stalls): number {
  const random = createRandom(count);
  const draw = (scale: number, isStalled: Stalls): number[] =>
    Array.from(
      { length: count },
      (_, at) => scale * drawBetween(random, 125, 20) + (isStalled(at, count, random) ? 700 : 0),
    );
  return Array.from({ length: trials }, () => lowerBound(draw(1, first), draw(factor, second))).filter(
    (ms) => ms > 0,
  ).length;
}

function lowerBound(a: readonly number[], b: readonly number[]): number {
  return differenceOf(a, b, 0.5, 0.99, true).interval?.[0] ?? Number.NaN;
}

for (const count of [10, 20, 60]) {
  for (const [what, isStalled] of Object.entries(stalls))
    test(`regression: a p50 that is 50 % worse shows in ${count} elections with ${what}`, (t) => {
      t.is(alarms(count, 1.5, never, isStalled), trials);
    });

  test(`${count} elections from one distribution differ at most once in a hundred`, (t) => {
    for (const isStalled of [never, byChance, ...Object.values(stalls)])
      t.true(alarms(count, 1, isStalled, isStalled) <= trials / 100);
  });
}

test('one stall does not widen the interval of a p50, and a stalled part by a third of the baseline', (t) => {
  const before = Array<number>(60).fill(150);
  const after = Array<number>(60).fill(210);
  t.is(lowerBound(before, after.with(7, 900)), 60);
  t.is(lowerBound(before, after.fill(900, 0, 12)), 10);
});

test('regression: a p50 of a few milliseconds may drift by more than a third', (t) => {
  const before = [5, 6, 7, 8, 9].flatMap((ms) => Array<number>(60).fill(ms));
  const after = before.map((ms) => ms + 4);
  t.true(lowerBound(before, after) < 0);
});
