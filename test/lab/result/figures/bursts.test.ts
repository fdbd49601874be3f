/** Intervals and comparisons of false elections that come in bursts. */
import test from 'ava';
import { compareCases, verdictOn } from '../../../../src/lab/comparison/compare.js';
import { burstyCountInterval } from '../../../../src/lab/result/figures/bursts.js';
import { burstsIn } from '../../../../src/lab/result/figures/case-bursts.js';
import { loadsThatLeftLeader } from '../../../../src/lab/result/figures/loads.js';
import type { CellResult } from '../../../../src/lab/result/format/result.js';
import { countInterval } from '../../../../src/lab/result/statistics/statistics.js';
import { cellOf, needlessOf, runOf } from '../../../report/fixture.js';
import { resultWith, simulatedUnder, withLoad } from '../../verdict/kinds.js';

const durationMs = 1_000_000;

/** Builds a run whose false elections fill the first `busyParts` of 20 evenly. */
function runWith(count: number, busyParts: number, contention = 'hog:~80/~1000@all'): CellResult {
  const measured = simulatedUnder(contention, count, durationMs);
  const falseElectionsByPart = Array.from({ length: 20 }, (_, at) =>
    at < busyParts ? count / busyParts : 0,
  );
  return {
    ...measured,
    stability: { durationMs, falseElections: count, ...measured.stability, falseElectionsByPart },
  };
}

/** The same, if a node without the load led for the rest of the run. */
function partial(count: number, busyParts: number, leaderMoves = Number(busyParts < 20)): CellResult {
  const ledMs = (durationMs * busyParts) / 20;
  const reach = { nodes: ['n1', 'n2'], ledMs, othersLedMs: durationMs - ledMs, leaderMoves };
  return withLoad(runWith(count, busyParts, 'hog:~80/~1000@n1:n2'), reach);
}

const intervalOf = (measured: CellResult) =>
  burstyCountInterval(measured.summary.falseElections, burstsIn(measured));

const hasRegressed = (a: CellResult, b: CellResult): boolean =>
  verdictOn(compareCases([resultWith(a)], [resultWith(b)], null)) === 'regressed';

test('evenly spread false elections keep the Poisson interval, and bursts only widen it', (t) => {
  t.deepEqual(intervalOf(runWith(100, 20)), countInterval(100));
  t.deepEqual(intervalOf(partial(0, 20)), countInterval(0));
  for (const bursty of [runWith(100, 2), partial(100, 10), partial(100, 10, 400)]) {
    const [low, high] = intervalOf(bursty);
    const [poissonLow, poissonHigh] = countInterval(100);
    t.true(low < poissonLow && high > poissonHigh, `${low} to ${high}`);
  }
});

test('regression: under a load on some nodes, the interval covers the mean whoever happened to lead', (t) => {
  // Under this load, 80 seeds had a mean of about 60.
  for (const measured of [partial(5, 1), partial(171, 20), partial(136, 18), partial(65, 7, 2)]) {
    const [low, high] = intervalOf(measured);
    t.true(low < 60 && high > 60, `${low} to ${high}`);
  }
  t.true(intervalOf(partial(4000, 10, 400))[0] > 1500);
});

for (const [what, a, b, regresses] of [
  ['a loaded leader that lasts longer', partial(9, 1), partial(171, 20), false],
  ['one more burst', runWith(40, 1), runWith(80, 2), false],
  ['twice the rate throughout', runWith(100, 20), runWith(200, 20), true],
  ['a higher rate under each loaded leader', partial(20, 10), partial(200, 10), true],
  ['a rise from 0 to 218', runWith(0, 20), runWith(218, 20), true],
  ['a rise from 0 to one burst', partial(0, 20), partial(218, 1), true],
] as const)
  test(`${what} is ${regresses ? 'a' : 'no'} regression`, (t) => {
    t.is(hasRegressed(a, b), regresses);
  });

const onThreads = (...timesMs: number[]): CellResult =>
  cellOf(
    { contention: 'none' },
    timesMs.map((atMs) => needlessOf('runQueue', { atMs })),
    [runOf({ durationMs: 60_000 })],
  );

test('a single burst of a stress run on threads is no regression, but a lasting rise is', (t) => {
  const spaced = (stepMs: number) => onThreads(...Array.from({ length: 30 }, (_, at) => at * stepMs));
  t.false(hasRegressed(onThreads(100, 40_000), spaced(50)));
  t.true(hasRegressed(onThreads(100, 40_000), spaced(2000)));
});

test('regression: loads that cover all voters together have not left the leader', (t) => {
  t.is(casesThatLeft('hog:80/1000@n1:n2+stop:80/1000@n3:n4:n5', ['n1', 'n2'], ['n3', 'n4', 'n5']), 0);
  t.is(casesThatLeft('hog:80/1000@n1:n2+stop:80/1000@n3', ['n1', 'n2'], ['n3']), 2);
  t.is(casesThatLeft('hog:80/1000@n1+stop:1/1000@all', ['n1'], ['n1', 'n2', 'n3', 'n4', 'n5']), 1);
});

function casesThatLeft(contention: string, ...targets: string[][]): number {
  const measured = simulatedUnder(contention);
  const loads = measured.stability?.loads?.map((load, at) => ({
    ...load,
    nodes: targets[at] ?? [],
    othersLedMs: targets[at]?.length === 5 ? 0 : 500,
  }));
  return loadsThatLeftLeader({ ...measured, stability: { durationMs, falseElections: 0, loads } }).length;
}
