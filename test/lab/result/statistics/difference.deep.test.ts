/** Tests the error rates of the intervals of a difference, over many random samples. */
import test from 'ava';
import { nextHeartbeatPhase } from '../../../../src/lab/faults/heartbeat-phase.js';
import { differenceOf } from '../../../../src/lab/result/statistics/difference.js';
import { createRandom, drawBetween } from '../../../../src/raft/random.js';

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
  const a = draw(800);
  const b = draw(800);
  const moved = draw(800, 10);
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
  let ofMinute = 0;
  let ofSeconds = 0;
  let moment = uniform();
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
      const a = runOf(elections, { driftMs });
      const b = runOf(elections, { driftMs, slowerMs });
      const [low, high] = differenceOf(a, b, 'mean', 0.99, true).interval ?? [0, 0];
      return low > 0 || high < 0;
    };
    const times = (elections: number, slowerMs = 0): number =>
      Array.from({ length: 100 }, () => isShown(elections, slowerMs)).filter(Boolean).length;
    const few = times(60);
    const many = times(300);
    const found = times(300, 0.05 * 137);
    t.true(
      few <= 3 && many <= 3 && found >= leastFound,
      `${driftMs} ms: ${few} and ${many} of 100, ${found} found`,
    );
  }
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
