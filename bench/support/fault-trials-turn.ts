/** Runs one benchmark case on one build, and prints its `Trials`. Its arguments are the folder and the case as JSON. */
import { isFaultInduced } from '../../src/lab/result/format/election.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import type { Trials } from './fault-trials.js';
import { libraryOf } from './harness.js';

const [build, json] = process.argv.slice(2) as [string, string];
const { runExperiment } = (await import(
  libraryOf(build, 'electorate/lab')
)) as typeof import('../../src/lab/run/experiment.js');
for (const { elections, costs } of (await runExperiment('bench', [JSON.parse(json) as CellOptions])).cells) {
  const trials: Trials = {
    electedMs: elections.filter(isFaultInduced).map(({ electedMs }) => electedMs),
    costs,
  };
  console.log(JSON.stringify(trials));
}
