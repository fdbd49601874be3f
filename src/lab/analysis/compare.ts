/** Compares two results and determines which differences are statistically significant. No side effects. */
import {
  countOrNull,
  isStalled,
  isFaultInduced,
  isWon,
  phaseNames,
  type Election,
  type Phases,
} from '../result/election.js';
import type { Cell } from '../result/cell.js';
import type { CellResult, Result } from '../result/result.js';
import {
  differenceOf,
  kolmogorovSmirnov,
  kolmogorovSmirnovP,
  minSamplesForP99,
  type Difference,
  type Statistic,
} from '../result/statistics.js';
import { ElectorateError } from '../../base/errors.js';

/**
 * The confidence level of every interval. A comparison has about a dozen, so at 95% every second comparison
 * would report a false difference.
 */
export const comparisonLevel = 0.99;

/** The comparison of one statistic of one metric between the baseline A and the candidate B. */
export interface ComparedFigure extends Difference {
  /**
   * The metric. `elected` is the election latency, `campaign` the part of it after failure detection, and
   * `unelected` the fraction of faults that no election followed. For contention runs, `needless` (false
   * elections), `nearMisses`, `leaderless` (ms) and `unserved` (client outage, ms) are per minute.
   */
  readonly figure:
    | 'unelected'
    | 'elected'
    | 'campaign'
    | 'known'
    | 'outage'
    | 'rounds'
    | 'splitVotes'
    | 'termSteps'
    | keyof Phases
    | RunFigure;
  /** The statistic that is compared. `p99` needs 300 samples per side. */
  readonly statistic: 'mean' | 'p50' | 'p99';
  /**
   * Whether B is significantly better or worse than A. Lower is better, except for throughput. `none` means
   * that the 99% confidence interval includes 0, or that there are too few samples.
   */
  readonly shown: 'none' | 'better' | 'worse';
  /**
   * Whether this metric can count as a regression. The other metrics only show where a difference comes from.
   */
  readonly decides: boolean;
  /** Whether this is a deciding metric and B is significantly worse by more than `maxRegression`. */
  readonly regressed: boolean;
}

/** The comparison of the benchmark cases at the same position in two results. */
export interface ComparedCells {
  /** The baseline side. */
  readonly a: ComparedSide;
  /** The candidate side. */
  readonly b: ComparedSide;
  /** Whether each sample is an election or a run. */
  readonly sampled: 'election' | 'run';
  /** The number of result pairs that were compared; 1 for `compare`. */
  readonly turns: number;
  /** One entry per metric and statistic. */
  readonly figures: readonly ComparedFigure[];
  /**
   * The p-value of the Kolmogorov–Smirnov test on the two latency distributions. Null for runs and for
   * `compareTurns`.
   */
  readonly distanceP: number | null;
  /**
   * The difference in mean election latency, using only elections that no machine stall affected. Null for
   * runs, if no election was affected, or if all elections of one side were.
   */
  readonly undisturbed: Difference | null;
}

/** One side of a comparison. */
interface ComparedSide {
  /** The resolved options of the benchmark case. */
  readonly cell: Cell;
  /** The number of runs, or of elections after an injected fault. */
  readonly samples: number;
  /** The number of those elections that a machine stall affected. */
  readonly disturbed: number;
}

/**
 * Compares two results case by case, with 99% confidence intervals. It covers elections after a fault,
 * throughput runs and contention runs. Cases that have none of these on both sides are omitted.
 *
 * @param a The baseline result.
 * @param b The result to compare with it.
 * @param maxRegression The tolerated regression, as a fraction of A's value: 0.05 allows 5%. With the default
 * 0, any significant regression sets `regressed`.
 * @throws {ElectorateError} `invalidOption` if the results have different numbers of cases, or no case has
 * comparable measurements.
 * @example
 * ```js
 * import { compare, readResult } from 'electorate/lab';
 *
 * const cases = compare(await readResult('before.json'), await readResult('after.json'), 0.05);
 * if (cases.some(({ figures }) => figures.some(({ regressed }) => regressed))) process.exitCode = 1;
 * ```
 */
export function compare(a: Result, b: Result, maxRegression = 0): ComparedCells[] {
  if (a.cells.length !== b.cells.length) {
    refuse(`to have the same number of benchmark cases, got ${a.cells.length} and ${b.cells.length}`);
  }
  const cells = a.cells.flatMap((first, at): ComparedCells[] => {
    const second = b.cells[at] ?? first;
    return [...compareElections(first, second, maxRegression), ...compareRuns(first, second, maxRegression)];
  });
  if (cells.length === 0)
    refuse(
      'to contain comparable measurements (elections after a fault, or runs) in the same benchmark case',
    );
  return cells;
}

/**
 * Compares results that were measured alternately: `a[0]`, `b[0]`, `a[1]`, `b[1]` and so on. Machine noise
 * that affects both results of a pair cancels out, so this detects smaller differences than {@link compare}.
 * A significant difference needs at least three pairs.
 *
 * @param a The baseline results, one per turn.
 * @param b The results to compare with them, one per turn.
 * @param maxRegression The tolerated regression, as for {@link compare}.
 * @throws {ElectorateError} `invalidOption` if {@link compare} rejects a pair, if the lists are empty or
 * differ in length, or if the results of one side differ in their options or kinds of measurement.
 * @example
 * ```js
 * import { compareTurns, runExperiment } from 'electorate/lab';
 *
 * const [a, b] = [[], []];
 * for (let turn = 0; turn < 3; turn += 1) {
 *   a.push(await runExperiment('bench', [{ elections: 10 }]));
 *   b.push(await runExperiment('bench', [{ elections: 10, cluster: { profile: 'vanilla' } }]));
 * }
 * console.table(compareTurns(a, b)[0].figures, ['figure', 'statistic', 'difference', 'shown']);
 * ```
 */
export function compareTurns(a: readonly Result[], b: readonly Result[], maxRegression = 0): ComparedCells[] {
  if (a.length === 0 || a.length !== b.length) {
    refuse(`to have the same number of repetitions (at least one), got ${a.length} and ${b.length}`);
  }
  // This catches files that were listed in measurement order, which would mix both sides into each list.
  for (const [side, results] of Object.entries({ first: a, second: b })) {
    const odd = results.map(optionsOf).findIndex((options, _, [first]) => options !== first);
    if (odd === -1) continue;
    refuse(
      `to keep their options across repetitions, got different options in repetition ${odd + 1} of the ${side} side: list all baseline results first, then all results to compare with them`,
    );
  }
  const turns = a.map((first, at) => compare(first, b[at] ?? first));
  const [cells = []] = turns;
  if (turns.some(({ length }) => length !== cells.length))
    refuse('to contain the same kinds of measurement in every repetition');
  return cells.map((cell, at): ComparedCells => {
    const all = turns.flatMap((each) => each[at] ?? []);
    const undisturbed = all.flatMap((each) => each.undisturbed ?? []);
    return {
      a: sumOf(all.map((each) => each.a)),
      b: sumOf(all.map((each) => each.b)),
      sampled: cell.sampled,
      turns: all.length,
      figures: cell.figures.flatMap(({ figure, statistic }) => {
        const found = all.flatMap(({ figures }) =>
          figures.filter((each) => each.figure === figure && each.statistic === statistic),
        );
        return found.length < all.length ? [] : judge([figure, statistic], meanOf(found), maxRegression);
      }),
      distanceP: null,
      undisturbed: undisturbed.length < all.length ? null : meanOf(undisturbed),
    };
  });
}

/** Options that may differ between turns, because they do not affect latency. */
const ofTurn: ReadonlySet<string> = new Set([
  'name',
  'varied',
  'seed',
  'elections',
  'runs',
  'durationMs',
  'dataDir',
]);

function optionsOf({ cells }: Result): string {
  return JSON.stringify(
    cells.map(({ cell }) => cell),
    (name, value: unknown) => (ofTurn.has(name) ? undefined : value),
  );
}

/** Adds up the sample counts of one side over all turns. */
function sumOf(sides: readonly ComparedSide[]): ComparedSide {
  const sum = (of: 'samples' | 'disturbed'): number => sides.reduce((total, side) => total + side[of], 0);
  const [{ cell }] = sides as [ComparedSide];
  return { cell, samples: sum('samples'), disturbed: sum('disturbed') };
}

/** The mean difference and its confidence interval, treating each turn as one sample. */
function meanOf(turns: readonly Difference[]): Difference {
  const mean = (of: 'a' | 'b'): number => turns.reduce((sum, turn) => sum + turn[of], 0) / turns.length;
  const differences = turns.map(({ difference }) => difference);
  const none = differences.map(() => 0);
  return { ...differenceOf(none, differences, 'mean', comparisonLevel), a: mean('a'), b: mean('b') };
}

function compareElections(a: CellResult, b: CellResult, maxRegression: number): ComparedCells[] {
  const [ofA, ofB] = [a.elections.filter(isFaultInduced), b.elections.filter(isFaultInduced)];
  const drifts = [a, b].some(({ cell }) => cell.engine !== 'simulation');
  if (ofA.length === 0 || ofB.length === 0) return [];
  const disturbed = [ofA, ofB].map((elections) => elections.filter(isStalled).length);
  const touched = disturbed.some((count) => count > 0) ? [ofA, ofB] : [];
  const [quietA = [], quietB = []] = touched.map((elections) =>
    elections.filter((election) => !isStalled(election)).flatMap(({ electedMs }) => electedMs ?? []),
  );
  const isTouched = quietA.length > 0 && quietB.length > 0;
  const [samplesA, samplesB] = [samplesByFigure(ofA), samplesByFigure(ofB)];
  const distance = kolmogorovSmirnov(ofA.map(timeOf), ofB.map(timeOf));
  return [
    {
      a: { cell: a.cell, samples: ofA.length, disturbed: disturbed[0] ?? 0 },
      b: { cell: b.cell, samples: ofB.length, disturbed: disturbed[1] ?? 0 },
      sampled: 'election',
      turns: 1,
      figures: compared.flatMap(([figure, statistic]) => {
        // Machine drift changes timings slightly, but cannot explain a failure to elect a leader.
        const mayDrift = drifts && figure !== 'unelected';
        return compareFigure(
          samplesA.get(figure) ?? [],
          samplesB.get(figure) ?? [],
          [figure, statistic],
          maxRegression,
          mayDrift,
        );
      }),
      distanceP: kolmogorovSmirnovP(distance, ofA.length, ofB.length),
      undisturbed: isTouched ? differenceOf(quietA, quietB, 'mean', comparisonLevel, drifts) : null,
    },
  ];
}

/** Each run gives one value per metric. Runs are few, so only their means are compared. */
function compareRuns(a: CellResult, b: CellResult, maxRegression: number): ComparedCells[] {
  const [ofA, ofB] = [runsOf(a), runsOf(b)];
  const names = Object.keys(ofA[0] ?? {}).filter((name) => name in (ofB[0] ?? {})) as RunFigure[];
  if (names.length === 0) return [];
  return [
    {
      a: { cell: a.cell, samples: ofA.length, disturbed: 0 },
      b: { cell: b.cell, samples: ofB.length, disturbed: 0 },
      sampled: 'run',
      turns: 1,
      figures: names.flatMap((figure) => {
        const samplesOf = (runs: typeof ofA): number[] => runs.flatMap((run) => run[figure] ?? []);
        return compareFigure(samplesOf(ofA), samplesOf(ofB), [figure, 'mean'], maxRegression);
      }),
      distanceP: null,
      undisturbed: null,
    },
  ];
}

/** The metrics of a run. Those of contention runs are per minute, because runs can differ in length. */
type RunFigure =
  | 'writesPerSecond'
  | 'writeP50'
  | 'writeP99'
  | 'longestGap'
  | 'readsPerSecond'
  | 'readP50'
  | 'readP99'
  | 'needless'
  | 'nearMisses'
  | 'leaderless'
  | 'unserved';

function runsOf({ throughput, runs, elections }: CellResult): Partial<Record<RunFigure, number>>[] {
  const written = throughput.map(({ writes, reads }) => ({
    writesPerSecond: writes.perSecond,
    writeP50: writes.ms.p50,
    writeP99: writes.ms.p99,
    longestGap: writes.longestGapMs,
    readsPerSecond: reads.perSecond,
    readP50: reads.ms.p50,
    readP99: reads.ms.p99,
  }));
  const contended = runs
    .filter(({ missing, durationMs }) => missing === null && durationMs > 0)
    .map(({ run, durationMs, nearMisses, withoutLeaderMs, clients }) => {
      const perMinute = (count: number): number => (60_000 * count) / durationMs;
      const isFalseElection = (election: Election): boolean =>
        election.run === run &&
        election.atMs <= durationMs &&
        election.fault === null &&
        election.outcome !== 'saved';
      return {
        needless: perMinute(elections.filter(isFalseElection).length),
        nearMisses: perMinute(nearMisses),
        leaderless: perMinute(withoutLeaderMs),
        ...(clients === null ? {} : { unserved: perMinute(clients.outageMs) }),
      };
    });
  return [...written, ...contended];
}

/** The metrics for which higher is better. */
const rates: ReadonlySet<string> = new Set(['writesPerSecond', 'readsPerSecond']);
const deciding: ReadonlySet<string> = new Set([...rates, 'elected', 'unelected', 'needless', 'leaderless']);

/** The election latency, or infinity if no leader was elected. */
function timeOf({ electedMs }: Election): number {
  return electedMs ?? Infinity;
}

/** Compares one metric. Returns nothing if a side has no samples, or too few for a p99. */
function compareFigure(
  samplesA: readonly number[],
  samplesB: readonly number[],
  [figure, statistic]: readonly [ComparedFigure['figure'], ComparedFigure['statistic']],
  maxRegression: number,
  drifts = false,
): ComparedFigure[] {
  const least = statistic === 'p99' ? minSamplesForP99 : 1;
  if (samplesA.length < least || samplesB.length < least) return [];
  const difference = differenceOf(samplesA, samplesB, shares[statistic], comparisonLevel, drifts);
  return [judge([figure, statistic], difference, maxRegression)];
}

function judge(
  [figure, statistic]: readonly [ComparedFigure['figure'], ComparedFigure['statistic']],
  difference: Difference,
  maxRegression: number,
): ComparedFigure {
  const [from, to] = difference.interval ?? [0, 0];
  // The lower and upper bound of how much worse B is.
  const [low, high] = rates.has(figure) ? [-to, -from] : [from, to];
  const decides = deciding.has(figure);
  return {
    figure,
    statistic,
    ...difference,
    shown: low > 0 ? 'worse' : high < 0 ? 'better' : 'none',
    decides,
    regressed: decides && low > 0 && low > difference.a * maxRegression,
  };
}

const shares = { mean: 'mean', p50: 0.5, p99: 0.99 } as const satisfies Record<string, Statistic>;

const compared = [
  ...(['elected', 'campaign'] as const).flatMap((figure) =>
    (['mean', 'p50', 'p99'] as const).map((statistic) => [figure, statistic] as const),
  ),
  ...([...phaseNames, 'known', 'outage', 'rounds', 'splitVotes', 'termSteps', 'unelected'] as const).map(
    (figure) => [figure, 'mean'] as const,
  ),
];

/** Collects all metrics in one pass, because a million elections do not fit in a CPU cache. */
function samplesByFigure(elections: readonly Election[]): ReadonlyMap<string, readonly number[]> {
  const samples = new Map(compared.map(([figure]) => [figure, [] as number[]]));
  const columns = [...samples].map(([figure, values]) => ({ figure, values }));
  for (const election of elections) {
    for (const { figure, values } of columns) {
      const value = valueOf(election, figure);
      if (value !== null) values.push(value);
    }
  }
  return samples;
}

/** Returns one metric of an election, or null if no leader was elected or the metric was not observed. */
function valueOf(election: Election, figure: (typeof compared)[number][0]): number | null {
  if (figure === 'unelected') return election.electedMs === null ? 1 : 0;
  if (figure === 'elected') return election.electedMs;
  if (figure === 'outage') return election.outageMs;
  if (!isWon(election)) return null;
  const { phases, readyMs, knownMs } = election;
  switch (figure) {
    case 'campaign':
      return phases.lostRounds + phases.preVote + phases.vote;
    case 'known':
      return knownMs ?? readyMs;
    case 'rounds':
    case 'splitVotes':
    case 'termSteps':
      return countOrNull(election[figure]);
    default:
      return phases[figure];
  }
}

function refuse(rule: string): never {
  throw new ElectorateError('invalidOption', `Expected both results ${rule}`, {
    details: { option: 'results', rule },
  });
}
