/**
 * Measures `compare` as an instrument: how often it raises a false alarm, and how often it finds a small regression.
 * With seeded synthetic results of 30 elections or 5 runs each, this many trials report a regression:
 *
 * | Results                                           | Trials | 1 round | 2   | 3   | 6   |
 * | ------------------------------------------------- | ------ | ------- | --- | --- | --- |
 * | Election latency is 20 % higher, with a long tail | 20     | 6       | 15  | 16  | 20  |
 * | The write p50 is 15 % higher                      | 20     | 14      | 19  | 20  | 20  |
 * | Equal throughput, steady machine                  | 100    | 1       | 0   | 0   | 0   |
 * | Equal throughput, each round up to 50 % slower    | 100    | 0       | 0   | 1   | 1   |
 * | Equal throughput, each file up to 50 % slower     | 100    | 47      | 10  | 2   | 1   |
 */
import test from 'ava';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import { createRandom, drawBetween, type RandomState } from '../../../src/raft/random.js';
import {
  benchCase,
  chance,
  regressions,
  resultWith,
  stressCase,
  templates,
  threadsCase,
  times,
  writesCase,
  type Planted,
} from './synthetic-results.js';

for (const [kind, trials, draw] of [
  ['elections', 300, (random) => resultWith(benchCase(random, {}))],
  [
    'runs of unequal length',
    300,
    (random) => resultWith(benchCase(random, {}, chance(random) < 0.5 ? 30 : 400)),
  ],
  ['a sweep of ten cases', 200, (random) => resultWith(...times(10, () => benchCase(random, {}, 30)))],
  ['elections on threads', 200, (random) => resultWith(threadsCase(random, {}))],
  ['throughput', 600, (random) => resultWith(writesCase(random, {}))],
  ['contention', 400, (random) => resultWith(stressCase(random, {}))],
] satisfies [string, number, (random: RandomState) => Result][]) {
  test(`equal sides fail at most one comparison in a hundred: ${kind}`, (t) => {
    const random = createRandom(1);
    const alarms = times(trials, () => regressions(draw(random), draw(random))).filter(
      ({ length }) => length > 0,
    );
    t.true(alarms.length <= trials / 100, `${alarms.length} of ${trials}: ${alarms.join('; ')}`);
  });
}

const rounds = [1, 2, 3, 6];

/** Measures six rounds, and returns the figures that regress in the first `count` of them, for each count. */
function regressionsOver(
  counts: readonly number[],
  draw: (isSecond: boolean, round: number) => CellResult,
): string[][] {
  const [a = [], b = []] = [false, true].map((isSecond) =>
    times(6, (round) => resultWith(draw(isSecond, round))),
  );
  return counts.map((count) =>
    compareCases(a.slice(0, count), b.slice(0, count), null)
      .cells.flatMap(({ figures }) => figures)
      .flatMap(({ figure, regressed }) => (regressed ? [figure] : [])),
  );
}

const shortBench = (random: RandomState, planted: Planted): CellResult => benchCase(random, planted, 30);
const shortThreads = (random: RandomState, planted: Planted): CellResult => ({
  ...shortBench(random, planted),
  cell: templates.threads.cell,
});

// One round finds each of these regressions only some of the time.
for (const [caseOf, factors] of [
  [shortBench, { elected: 1.2, committed: 1.2, outage: 1.25, unelected: 45, unanswered: 60 }],
  [shortThreads, { elected: 1.6, falseElections: 60 }],
  [
    writesCase,
    { writesPerSecond: 1.15, readsPerSecond: 1.15, writeP50: 1.15, writeP99: 1.15, readP50: 1.15 },
  ],
  [writesCase, { readP99: 1.15, longestGap: 1.15, refused: 1.15, newTerms: 10 }],
  [stressCase, { needless: 8, leaderless: 1.15, unserved: 1.15, longestWait: 1.15, recovered: 1.5 }],
] as const) {
  test(`more rounds find a regression more often: ${Object.keys(factors).join(', ')}`, (t) => {
    const random = createRandom(4);
    const trials = 20;
    const found = times(trials, () =>
      regressionsOver(rounds, (isSecond) => caseOf(random, isSecond ? factors : {})),
    );
    for (const figure of Object.keys(factors)) {
      const power = rounds.map((_, at) => found.filter((trial) => trial[at]?.includes(figure)).length);
      t.log(figure, power.join(' '));
      // With so few trials, a single one can go either way, but no count may fall below that of one round.
      t.true(
        power.every((count, at) => count >= Math.max(power[0] ?? 0, (power[at - 1] ?? 0) - 1)),
        figure,
      );
      t.true((power.at(-1) ?? 0) >= 0.95 * trials, figure);
    }
  });
}

const timings = ['elected', 'committed', 'outage', 'writesPerSecond', 'readsPerSecond', 'writeP50', 'writeP99', 'readP50', 'readP99', 'longestGap']; // prettier-ignore

// One round cannot tell drift between two results from a regression, and two rounds can only sometimes.
for (const [machine, percentages, slowdownsOf] of [
  ['is steady', [1, 1, 1, 1], () => [1, 1]],
  ['drifts between rounds', [1, 1, 1, 1], (random) => Array<number>(2).fill(drawBetween(random, 1, 1.5))],
  ['drifts between any two results', [50, 10, 3, 1], (random) => times(2, () => drawBetween(random, 1, 1.5))],
] satisfies [string, number[], (random: RandomState) => number[]][]) {
  for (const [kind, caseOf] of Object.entries({ elections: shortBench, throughput: writesCase })) {
    test(`equal sides fail rarely, or less with each round, on a machine that ${machine}: ${kind}`, (t) => {
      const random = createRandom(5);
      const trials = times(kind === 'elections' ? 50 : 100, () => {
        const slowdowns = times(6, () => slowdownsOf(random));
        return regressionsOver(rounds, (isSecond, round) => {
          const slowdown = slowdowns[round]?.[Number(isSecond)] ?? 1;
          return caseOf(random, Object.fromEntries(timings.map((figure) => [figure, slowdown])));
        });
      });
      for (const [at, percentage] of percentages.entries()) {
        const alarms = trials.filter((trial) => trial[at]?.length !== 0).length;
        t.log(`${alarms} of ${trials.length} in ${rounds[at]} rounds`);
        t.true(alarms <= Math.ceil((trials.length * percentage) / 100));
      }
    });
  }
}
