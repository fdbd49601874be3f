/**
 * Reproduces figure 16 of the Raft paper, with its ten election timeout ranges. There are five servers, and
 * the leader crashes after a broadcast. The four remaining logs all differ, so two of the servers cannot win.
 */
import { fixedDelay } from '../../base/options/delay.js';
import {
  resolveOptions,
  refuseOption,
  type OptionsOf,
  type OptionTable,
} from '../../base/options/option-table.js';
import { clusterTable } from '../../base/options/cluster-table.js';
import { figure16, figure16RetryMs, figure16Write } from '../core-simulator/figure-16.js';
import type { CellOptions } from '../run/options/cell-options.js';
import { runExperiment } from '../run/experiment.js';
import type { ExperimentRun } from '../run/experiment-run.js';
import type { Result } from '../result/format/result.js';

const table = {
  /**
   * Where the nodes run. The simulation takes seconds, and threads take about half an hour.
   *
   * @default 'simulation'
   */
  engine: {
    type: 'choice',
    of: ['simulation', 'threads'],
    default: 'simulation',
    flag: '--engine <name>',
    about: 'simulation takes seconds, threads about half an hour',
  },
  /**
   * The number of elections per timeout range and profile.
   *
   * @default 1000 (100 for the range 150-150) as in the paper, or 100 on threads
   */
  elections: {
    type: 'count',
    min: 1,
    max: 1_000_000,
    defaultText: '1000, or 100 for 150-150, as in the paper; 100 on threads',
    flag: '--elections <count>',
    about: 'number of elections per timeout range and profile',
  },
  /**
   * The paper's election timeout ranges to measure, in ms, such as `['150-300', '12-24']`.
   *
   * @default all, except 150-150 on threads
   */
  ranges: {
    type: 'list',
    default: null,
    defaultText: 'every range of the figure; without 150-150 if the engine is threads',
    flag: '--ranges <list>',
    about: 'election timeout ranges in ms, e.g. 150-300,12-24',
  },
  /**
   * The rule profiles to measure: `'vanilla'` follows the paper, and `'standard'` has all extensions.
   *
   * @default ['vanilla', 'standard']
   */
  profiles: {
    type: 'list',
    of: ['vanilla', 'standard'],
    default: ['vanilla', 'standard'],
    flag: '--profiles <list>',
    about: 'rule profiles to measure: vanilla (the Raft paper), standard (all extensions), or both',
  },
  /**
   * The seed for all random choices.
   *
   * @default random
   */
  seed: clusterTable.seed as typeof clusterTable.seed,
} as const;

export const figure16OptionTable: OptionTable = table;

/** The options of {@link measureFigure16}. */
interface Figure16Options extends OptionsOf<typeof table> {}

/**
 * Reproduces figure 16 of the Raft paper: election latency for different timeout ranges. The result has one
 * case per range and profile, named like `150-300 vanilla`.
 *
 * @throws {ElectorateError} `invalidOption` if a range is not in the paper, and any error of {@link
 * runExperiment}.
 * @example
 * ```js
 * import { measureFigure16 } from 'electorate/lab';
 *
 * const { cells } = await measureFigure16({ ranges: ['150-300'] });
 * for (const { cell, summary } of cells) console.log(cell.name, summary.electedMs.p50);
 * ```
 */
export async function measureFigure16(
  options: Figure16Options = {},
  run: ExperimentRun = {},
): Promise<Result> {
  const { engine, elections, ranges, profiles, seed } = resolveOptions(table, options);
  const isReal = engine === 'threads';
  const known = figure16.map(({ range }) => range);
  const unknownRange = ranges?.find((range) => !known.includes(range));
  if (unknownRange !== undefined) refuseOption('ranges', unknownRange, `to be among ${known.join(', ')}`);
  // On threads, skip the range 150-150 by default: without jitter, an election may never end.
  const wanted = ranges ?? (isReal ? known.slice(1) : known);
  const cells = figure16
    .filter(({ range }) => wanted.includes(range))
    .flatMap(({ range, electionTimeoutMs, electionJitterMs, elections: measured }) =>
      profiles.map((profile): CellOptions => ({
        name: `${range} ${profile}`,
        engine,
        elections: elections ?? (isReal ? 100 : measured),
        logs: 'different',
        // The paper's testbed is modelled well by two sequential writes and a network without delay.
        storeDelay: figure16Write,
        ...(isReal ? {} : { linkDelay: fixedDelay(0) }),
        cluster: {
          nodes: 5,
          electionTimeoutMs,
          electionJitterMs,
          heartbeatMs: electionTimeoutMs / 2,
          retryJitterMs: figure16RetryMs,
          successorSlotMs: figure16RetryMs,
          profile,
          ...(isReal ? { store: 'memory' } : {}),
          seed,
        },
      })),
    );
  return await runExperiment('figure-16', cells, run);
}
