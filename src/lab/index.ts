/**
 * `electorate/lab` benchmarks leader election latency and throughput. It is a separate entry point, so that
 * `electorate` does not load it.
 *
 * An experiment is a list of cells. A cell is one benchmark case: a cluster, a fault and a workload. {@link
 * runExperiment} measures the cells and returns a {@link Result}, which is also the format of the `--json`
 * files of the command line.
 *
 * ```js
 * import { runExperiment } from 'electorate/lab';
 *
 * const cells = [{ name: 'short', cluster: { electionTimeoutMs: 50 } }, { name: 'long' }];
 * const result = await runExperiment('bench', cells, { onElection: ({ electedMs }) => console.log(electedMs) });
 * for (const { cell, summary } of result.cells) console.log(cell.name, summary.electedMs?.p50);
 * ```
 */
export { burn } from '../contention/burners.js';
export { ablate } from './experiments/ablate.js';
export { adviseTimeouts } from './experiments/advise.js';
export type { CellOptions } from './run/cell.js';
export { compare, compareTurns } from './analysis/compare.js';
export type { Election } from './result/election.js';
export { runExperiment, type ExperimentRun } from './run/experiment.js';
export { explain } from './analysis/explain.js';
export { measureFigure16 } from './experiments/figure-16.js';
export { measureDynatune, measureWideArea } from './experiments/long-links.js';
export { readResult } from './result/read.js';
export type { CellResult, Result } from './result/result.js';
export { stress } from './experiments/stress.js';
export { record, type Recording } from '../live/record.js';
export type { RecordedElection } from './analysis/election-history.js';
