/**
 * `electorate/lab`: measures elections. Loads what `electorate` does not need to run a cluster.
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
export { ablate } from './ablate.js';
export { adviseTimeouts } from './advise.js';
export type { CellOptions } from './cell.js';
export { compare, compareTurns } from './compare.js';
export type { Election } from './election.js';
export { runExperiment, type ExperimentRun } from './experiment.js';
export { explain } from './explain.js';
export { measureFigure16 } from './figure-16.js';
export { measureDynatune, measureWideArea } from './long-links.js';
export { readResult } from './read.js';
export type { CellResult, Result } from './result.js';
export { stress } from './stress.js';
