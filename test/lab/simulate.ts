/** Simulated experiments for the quick tier. */
import type { Result } from '../../src/lab/result/result.js';
import type { CellOptions } from '../../src/lab/run/cell.js';
import { resolveCells, runWithPool, type ExperimentRun } from '../../src/lab/run/experiment.js';
import { SimulationPool } from '../../src/lab/run/simulation-pool.js';

/**
 * Runs a benchmark on the calling thread alone. `runExperiment` starts worker threads after a second of real time, so
 * one stall would make it fail the guard of the quick tier.
 */
export async function simulateBench(cells: readonly CellOptions[], run: ExperimentRun = {}): Promise<Result> {
  return await runWithPool('bench', resolveCells(cells), new SimulationPool(1), run);
}

/** Returns a function that computes a value on its first call, because a quick file cannot await at the top level. */
export function lazily<Value>(compute: () => Promise<Value>): () => Promise<Value> {
  let value: Promise<Value> | undefined;
  return () => (value ??= compute());
}
