/**
 * Runs many simulated histories on all cores, one per seed. A history that violates a rule is shrunk and
 * reported, and can be replayed.
 */
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { Piscina } from '../../base/libraries/piscina.cjs';
import { poolThreadOptions } from '../../base/process/launch.js';
import { planHistory, type HistorySettings } from './history-plan.js';
import { runHistory, type HistoryResult } from './history.js';
import { describeFaults, shrinkHistory, traceHistory } from './shrink.js';

interface HistoriesOptions extends HistorySettings {
  readonly firstSeed: number;
  /** The number of consecutive seeds to run, or Infinity to run until the time limit. */
  readonly seeds: number;
  /** No new seeds start after this time. Infinity means no limit. */
  readonly forMs: number;
  /** The number of worker threads. Defaults to one per core. */
  readonly threads?: number;
}

const summed = ['seeds', 'steps', 'virtualMs', 'faults', 'committed', 'operations'] as const;
type Sums = Readonly<Record<(typeof summed)[number], number>>;

/** Totals over a set of histories. */
interface Totals extends Sums {
  /** Every seed that violated a rule. */
  readonly failedSeeds: readonly number[];
}

/** The result of running many histories. All times are in milliseconds. */
export interface HistoriesResult extends Totals {
  readonly schema: 'electorate-histories/1';
  readonly options: Omit<HistoriesOptions, 'seeds' | 'forMs' | 'threads'>;
  readonly threads: number;
  readonly elapsedMs: number;
  /** Full reports for the first few histories that violated a rule. */
  readonly failures: readonly BrokenHistory[];
}

export interface BrokenHistory {
  readonly seed: number;
  readonly violation: NonNullable<HistoryResult['violation']>;
  /** The reduced list of faults that still violates the same rule. */
  readonly faults: readonly string[];
  /** The last events of the shrunk history. */
  readonly trace: readonly string[];
}

/** The number of seeds in one task for a worker thread, which takes a few tenths of a second. */
const chunkSeeds = 4;
/** The number of failures that are shrunk and reported in full. Each trace has at most `traceLines` lines. */
const maxReportedFailures = 3;
const traceLines = 60;

/**
 * Runs histories on a thread pool. A violation is part of the result and is never thrown. If the signal
 * aborts, the result contains what was found so far.
 */
export async function runHistories(
  { profile, nodes, firstSeed, seeds, forMs, threads = availableParallelism() }: HistoriesOptions,
  {
    onProgress,
    signal,
  }: { onProgress?: (totals: Totals, elapsedMs: number) => void; signal?: AbortSignal } = {},
): Promise<HistoriesResult> {
  const beganMs = performance.now();
  const elapsed = (): number => performance.now() - beganMs;
  const pool = new Piscina({
    filename: fileURLToPath(new URL('../../../workers/simulate.js', import.meta.url)),
    minThreads: threads,
    maxThreads: threads,
    ...poolThreadOptions(),
  });
  let totals = sumOf([]);
  let next = 0;
  const runChunks = async (): Promise<void> => {
    while (next < seeds && elapsed() < forMs) {
      const part = { profile, nodes, firstSeed: firstSeed + next, seeds: Math.min(chunkSeeds, seeds - next) };
      next += part.seeds;
      const done: Totals = await pool
        .run(part, signal === undefined ? {} : { signal })
        .catch((error: unknown) => {
          // A thread can run out of memory. The first seed may be random, and no report will name it.
          if (Error.isError(error))
            error.message = `Seeds ${part.firstSeed} to ${part.firstSeed + part.seeds - 1} did not finish: ${error.message}`;
          throw error;
        });
      totals = sumOf([totals, done]);
      onProgress?.(totals, elapsed());
    }
  };
  try {
    await Promise.all(Array.from({ length: threads }, runChunks));
  } catch (error) {
    if (signal?.aborted !== true) throw error;
  } finally {
    await pool.destroy();
  }
  const failedSeeds = totals.failedSeeds.toSorted((a, b) => a - b);
  return {
    schema: 'electorate-histories/1',
    options: { profile, nodes, firstSeed },
    threads,
    elapsedMs: elapsed(),
    ...totals,
    failedSeeds,
    failures: failedSeeds
      .slice(0, maxReportedFailures)
      .flatMap((seed) => reportFailure(seed, { profile, nodes })),
  };
}

/** Returns shard number `part` (starting at 1) of a seed range that is split into `parts` shards. */
export function shardOf(
  { firstSeed, seeds }: { readonly firstSeed: number; readonly seeds: number },
  { part, parts }: { readonly part: number; readonly parts: number },
): { readonly firstSeed: number; readonly seeds: number } {
  const [from, to] = [part - 1, part].map((shards) => Math.floor((seeds * shards) / parts)) as [
    number,
    number,
  ];
  return { firstSeed: firstSeed + from, seeds: to - from };
}

/** Merges the results of shards, given in any order. Elapsed times are summed too. */
export function mergeHistories(results: readonly [HistoriesResult, ...HistoriesResult[]]): HistoriesResult {
  const [first] = results;
  const inOrder = results.toSorted((a, b) => a.options.firstSeed - b.options.firstSeed);
  return {
    ...first,
    options: inOrder[0]?.options ?? first.options,
    ...sumOf(inOrder),
    threads: results.reduce((sum, { threads }) => sum + threads, 0),
    elapsedMs: results.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0),
    failures: inOrder.flatMap(({ failures }) => failures).slice(0, maxReportedFailures),
  };
}

/** Runs consecutive seeds. This is the task of one worker thread. */
export function runChunk({ firstSeed, seeds, ...settings }: Omit<HistoriesOptions, 'forMs'>): Totals {
  const done: Totals[] = [];
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const { violation, ...result } = runHistory(planHistory(seed, settings));
    done.push({ ...result, seeds: 1, failedSeeds: violation === null ? [] : [seed] });
  }
  return sumOf(done);
}

function sumOf(parts: readonly Totals[]): Totals {
  const sums = summed.map((name) => [name, parts.reduce((sum, part) => sum + part[name], 0)]);
  return {
    ...(Object.fromEntries(sums) as Sums),
    failedSeeds: parts.flatMap(({ failedSeeds }) => failedSeeds),
  };
}

/** Reruns a seed and returns a shrunk report of its violation, or an empty array if it has none. */
export function reportFailure(seed: number, settings: HistorySettings): BrokenHistory[] {
  const shrunk = shrinkHistory(planHistory(seed, settings));
  const { result, lines } = traceHistory(shrunk, traceLines, true);
  if (result.violation === null) return [];
  const faults = describeFaults(shrunk.faults.filter(({ atMs }) => atMs <= result.virtualMs));
  return [{ seed, violation: result.violation, faults, trace: lines }];
}
