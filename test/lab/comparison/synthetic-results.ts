/** Seeded synthetic results, with or without a planted regression, for the tests of `compare` as an instrument. */
import { compare } from '../../../src/lab/comparison/compare.js';
import type { Election } from '../../../src/lab/result/format/election.js';
import type { Calls, CellResult, Result } from '../../../src/lab/result/format/result.js';
import { summarize } from '../../../src/lab/result/statistics/statistics.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { drawBetween, type RandomState } from '../../../src/raft/random.js';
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
export type Planted = Readonly<Record<string, number>>;

export const chance = (random: RandomState): number => drawBetween(random, 0, 1);
/** A skewed factor around 1, as the figures of repeated runs have. */
const noise = (random: RandomState): number => 0.95 - 0.05 * Math.log(1 - chance(random));
export const times = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));
/** A count with the given mean that is nearly Poisson-distributed. */
const events = (random: RandomState, mean: number): number =>
  times(200, () => chance(random) < mean / 200).filter(Boolean).length;

export const templates: Readonly<Record<'bench' | 'threads' | 'writes' | 'stress', CellResult>> = {
  bench: cellOf({ engine: 'simulation', clients: 1 }, []),
  threads: cellOf({ clients: 1 }, []),
  writes: cellOf({ writes: true, rate: 1000 }, []),
  stress: cellOf({ contention: 'burners:4x', fault: 'crash', recovery: true }, []),
};

function electionFrom(random: RandomState, planted: Planted, changes: Partial<Election> = {}): Election {
  const drawn = population[Math.floor(chance(random) * population.length)] as Election;
  const { elected = 1, committed = 1, outage = 1, unelected = 1, unanswered = 1 } = planted;
  if (chance(random) < 0.005 * unelected) return { ...drawn, ...unwon, outcome: 'nobody', ...changes };
  const electedMs = drawn.electedMs ?? 0;
  const readyMs = drawn.readyMs ?? 0;
  const outageMs = chance(random) < 0.005 * unanswered ? null : outage * (readyMs + 10 * chance(random));
  return { ...drawn, electedMs: elected * electedMs, readyMs: committed * readyMs, outageMs, ...changes };
}

export function benchCase(random: RandomState, planted: Planted, count = 300): CellResult {
  const elections = times(count, () => [
    electionFrom(random, planted),
    ...(chance(random) < 0.005 * (planted['falseElections'] ?? 1) ? [needlessOf('unknown')] : []),
  ]).flat();
  return { ...templates.bench, elections };
}

/** Only a case on threads has false elections. Its intervals are also widened for drift. */
export function threadsCase(random: RandomState, planted: Planted): CellResult {
  return { ...benchCase(random, planted), cell: templates.threads.cell };
}

export function writesCase(random: RandomState, planted: Planted): CellResult {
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

export function stressCase(random: RandomState, planted: Planted): CellResult {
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

export const resultWith = (...cells: CellResult[]): Result => resultOf('bench', cells);

export function regressions(a: Result, b: Result): string[] {
  const figures = compare(a, b).flatMap((cells) => cells.figures);
  return [...new Set(figures.filter(({ regressed }) => regressed).map(({ figure }) => figure))];
}
