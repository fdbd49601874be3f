/** Tests `compare` as an instrument: how often it raises a false alarm, and whether it finds a planted regression. */
import test from 'ava';
import { compare, compareCases } from '../../../src/lab/analysis/compare.js';
import type { Election } from '../../../src/lab/result/election.js';
import type { Calls, CellResult, Result } from '../../../src/lab/result/result.js';
import { summarize } from '../../../src/lab/result/statistics.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { createRandom, drawBetween, type RandomState } from '../../../src/raft/random.js';
import { cellOf, needlessOf, resultOf, runOf, unwon } from '../../report/fixture.js';

/** Simulated elections with the paper's rules, whose rare split votes give them a long tail. */
const simulated = await runExperiment('bench', [
  {
    engine: 'simulation',
    elections: 2500,
    linkDelay: { type: 'lognormal', medianMs: 2, sigma: 0.5 },
    cluster: { nodes: 3, profile: 'vanilla', seed: 1 },
  },
]);
const population = simulated.cells[0]?.elections ?? [];

/** The regression to plant: a figure and how many times worse it becomes. */
type Planted = Readonly<Record<string, number>>;

const chance = (random: RandomState): number => drawBetween(random, 0, 1);
/** A skewed factor around 1, as the figures of repeated runs have. */
const noise = (random: RandomState): number => 0.95 - 0.05 * Math.log(1 - chance(random));
const times = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));
/** A count with the given mean that is nearly Poisson-distributed. */
const events = (random: RandomState, mean: number): number =>
  times(200, () => chance(random) < mean / 200).filter(Boolean).length;

const templates = {
  bench: cellOf({ engine: 'simulation', clients: 1 }, []),
  threads: cellOf({ clients: 1 }, []),
  writes: cellOf({ writes: true, rate: 1000 }, []),
  stress: cellOf({ contention: 'burners:4x', fault: 'crash', recovery: true }, []),
};

function electionFrom(random: RandomState, planted: Planted, changes: Partial<Election> = {}): Election {
  const drawn = population[Math.floor(chance(random) * population.length)] as Election;
  const { elected = 1, committed = 1, outage = 1, unelected = 1, unanswered = 1 } = planted;
  if (chance(random) < 0.005 * unelected) return { ...drawn, ...unwon, outcome: 'nobody', ...changes };
  const [electedMs, readyMs] = [drawn.electedMs ?? 0, drawn.readyMs ?? 0];
  const outageMs = chance(random) < 0.005 * unanswered ? null : outage * (readyMs + 10 * chance(random));
  return { ...drawn, electedMs: elected * electedMs, readyMs: committed * readyMs, outageMs, ...changes };
}

function benchCase(random: RandomState, planted: Planted, count = 300): CellResult {
  const elections = times(count, () => [
    electionFrom(random, planted),
    ...(chance(random) < 0.005 * (planted['falseElections'] ?? 1) ? [needlessOf('unknown')] : []),
  ]).flat();
  return { ...templates.bench, elections };
}

/** Only a case on threads has false elections. Its intervals are also widened for drift. */
function threadsCase(random: RandomState, planted: Planted): CellResult {
  return { ...benchCase(random, planted), cell: templates.threads.cell };
}

function writesCase(random: RandomState, planted: Planted): CellResult {
  const of = (figure: string, usual: number): number => usual * (planted[figure] ?? 1) * noise(random);
  const calls = (kind: string): Calls => ({
    perSecond: 1e6 / of(`${kind}sPerSecond`, 1000),
    ms: { ...summarize([1]), count: 2000, p50: of(`${kind}P50`, 1), p99: of(`${kind}P99`, 5) },
    longestGapMs: of('longestGap', 150),
    refusedMs: { ...summarize([0.1]), count: of('refused', 100) },
  });
  const throughput = times(5, (at) => ({
    run: at + 1,
    writes: calls('write'),
    reads: calls('read'),
    newTerms: events(random, 0.3 * (planted['newTerms'] ?? 1)),
  }));
  return { ...templates.writes, throughput };
}

function stressCase(random: RandomState, planted: Planted): CellResult {
  const of = (figure: string, usual: number): number => usual * (planted[figure] ?? 1) * noise(random);
  const runs = times(5, (at) =>
    runOf({
      run: at + 1,
      withoutLeaderMs: of('leaderless', 300),
      clients: {
        sent: 1000,
        acknowledged: 990,
        outages: 2,
        outageMs: of('unserved', 400),
        longestOutageMs: 200,
        longestWaitMs: of('longestWait', 200),
      },
    }),
  );
  const elections = runs.flatMap(({ run, relievedMs }) => [
    ...times(events(random, 0.5 * (planted['needless'] ?? 1)), () => needlessOf('runQueue', { run })),
    ...times(20, () =>
      electionFrom(random, { elected: planted['recovered'] ?? 1 }, { run, atMs: relievedMs + 1 }),
    ),
  ]);
  return { ...templates.stress, runs, elections };
}

const resultWith = (...cells: CellResult[]): Result => resultOf('bench', cells);

function regressions(a: Result, b: Result): string[] {
  const figures = compare(a, b).flatMap((cells) => cells.figures);
  return [...new Set(figures.filter(({ regressed }) => regressed).map(({ figure }) => figure))];
}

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

const planting = [
  [benchCase, { elected: 2, committed: 2, outage: 2, unelected: 30, unanswered: 30 }],
  [threadsCase, { falseElections: 30 }],
  [
    writesCase,
    { writesPerSecond: 1.5, readsPerSecond: 1.5, writeP50: 1.5, writeP99: 1.5, readP50: 1.5, readP99: 1.5 },
  ],
  [writesCase, { longestGap: 1.5, refused: 1.5, newTerms: 50 }],
  [stressCase, { needless: 30, leaderless: 1.5, unserved: 1.5, longestWait: 1.5, recovered: 3 }],
] as const;

for (const [caseOf, factors] of planting) {
  for (const [figure, factor] of Object.entries(factors)) {
    test(`a regression that is planted in ${figure} is caught`, (t) => {
      const random = createRandom(2);
      for (let trial = 0; trial < 5; trial += 1) {
        const [usual, worse] = [{}, { [figure]: factor }].map((planted) =>
          resultWith(caseOf(random, planted)),
        ) as [Result, Result];
        t.deepEqual(regressions(usual, worse), [figure]);
        t.deepEqual(regressions(worse, usual), []);
      }
    });
  }
}

test('every figure that decides has a planted regression here', (t) => {
  const random = createRandom(3);
  const deciding = [threadsCase, writesCase, stressCase].flatMap((caseOf) => {
    const result = resultWith(caseOf(random, {}));
    return compare(result, result).flatMap(({ figures }) => figures.filter(({ decides }) => decides));
  });
  t.deepEqual(
    new Set(deciding.map(({ figure }): string => figure).toSorted()),
    new Set(planting.flatMap(([, factors]) => Object.keys(factors)).toSorted()),
  );
});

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
    compareCases(a.slice(0, count), b.slice(0, count), 0)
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
