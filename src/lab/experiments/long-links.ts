/**
 * Reproduces two published experiments on high-latency links: the wide-area network of Ongaro's dissertation,
 * and Dynatune.
 */
import { fixedDelay } from '../../base/options/delay.js';
import { resolveOptions, type OptionsOf, type OptionTable } from '../../base/options/option-table.js';
import { clusterTable } from '../../base/options/cluster-table.js';
import type { CellOptions } from '../run/options/cell-options.js';
import { runExperiment } from '../run/experiment.js';
import type { ExperimentRun } from '../run/experiment-run.js';
import { wideAreaSettings } from '../result/prediction/published.js';
import type { Result } from '../result/format/result.js';

const table = {
  /**
   * Where the nodes run. The simulation takes seconds, and threads take minutes.
   *
   * @default 'simulation'
   */
  engine: {
    type: 'choice',
    of: ['simulation', 'threads'],
    default: 'simulation',
    flag: '--engine <name>',
    about: 'simulation takes seconds, threads minutes',
  },
  /**
   * The number of elections per benchmark case.
   *
   * @default 1000, or 30 on threads
   */
  elections: {
    type: 'count',
    min: 1,
    max: 1_000_000,
    defaultText: '1000; 30 on threads',
    flag: '--elections <count>',
    about: 'number of elections per benchmark case',
  },
  /**
   * The seed for all random choices.
   *
   * @default random
   */
  seed: clusterTable.seed as typeof clusterTable.seed,
} as const;

export const longLinksOptionTable: OptionTable = table;

/** The options of {@link measureWideArea} and {@link measureDynatune}. */
interface LongLinksOptions extends OptionsOf<typeof table> {}

/**
 * Reproduces the wide-area elections of §9.4 and §9.5 of Ongaro's dissertation, with a one-way delay of 30 to
 * 40 ms. The result has one case per setting and profile, named like `2 failed (vanilla)`.
 *
 * @throws {ElectorateError} Any error of {@link runExperiment}.
 * @example
 * ```js
 * import { measureWideArea } from 'electorate/lab';
 *
 * const { cells } = await measureWideArea({ elections: 100 });
 * for (const { cell, summary } of cells) console.log(cell.name, summary.electedMs.mean);
 * ```
 */
export async function measureWideArea(
  options: LongLinksOptions = {},
  run: ExperimentRun = {},
): Promise<Result> {
  const cells = wideAreaSettings.flatMap(({ name, nodes, logs }) =>
    (['vanilla', 'standard'] as const).map((profile): CellOptions => ({
      name: `${name} (${profile})`,
      logs,
      linkDelay: { type: 'uniform', minMs: 30, maxMs: 40 },
      // The dissertation starts all timers at the crash. With one heartbeat per round trip, the last
      // heartbeat arrives at that time on average.
      cluster: { nodes, profile, electionTimeoutMs: 300, electionJitterMs: 300, heartbeatMs: 70 },
    })),
  );
  return await runExperiment('wide-area', withOptions(cells, options), run);
}

/**
 * Reproduces the experiment of the Dynatune paper on adaptive timeouts, with a round trip of 100 ms. The
 * result has the cases `like etcd`, `fixed` and `adaptive`. `fixed` separates the gain of the standard rules
 * from the gain of adaptive timeouts.
 *
 * @throws {ElectorateError} Any error of {@link runExperiment}.
 * @example
 * ```js
 * import { measureDynatune } from 'electorate/lab';
 *
 * const { cells } = await measureDynatune({ elections: 100 });
 * for (const { cell, summary } of cells) console.log(cell.name, summary.electedMs.mean);
 * ```
 */
export async function measureDynatune(
  options: LongLinksOptions = {},
  run: ExperimentRun = {},
): Promise<Result> {
  const linkDelay = fixedDelay(50);
  const fixed = { nodes: 5, electionTimeoutMs: 1000, electionJitterMs: 1000, heartbeatMs: 100 };
  const rules = { preVote: true, lease: true, quorumCheck: true };
  // A minimum timeout below the round trip would only disturb the first election, which is not measured.
  const adaptiveTimeout = { minMs: 150 };
  const cells: CellOptions[] = [
    { name: 'like etcd', linkDelay, cluster: { ...fixed, profile: 'vanilla', rules } },
    { name: 'fixed', linkDelay, cluster: fixed },
    {
      name: 'adaptive',
      linkDelay,
      cluster: { nodes: 5, electionTimeoutMs: 'adaptive', adaptiveTimeout, heartbeatMs: 30 },
    },
  ];
  return await runExperiment('dynatune', withOptions(cells, options), run);
}

/** Applies the caller's options to each case. Both engines run without a disk delay. */
function withOptions(cells: readonly CellOptions[], options: LongLinksOptions): CellOptions[] {
  const { engine, elections, seed } = resolveOptions(table, options);
  const isReal = engine === 'threads';
  return cells.map((cell) => ({
    ...cell,
    engine,
    elections: elections ?? (isReal ? 30 : 1000),
    ...(isReal ? {} : { storeDelay: fixedDelay(0) }),
    cluster: { ...cell.cluster, ...(isReal ? { store: 'memory' } : {}), seed },
  }));
}
