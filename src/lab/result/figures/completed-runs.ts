/** Selects the runs of a case that have figures. No side effects. */
import { isLoadedBench } from '../../model/cell.js';
import type { CellResult } from '../format/result.js';
import type { Run } from '../format/run.js';

/** Returns the runs that are the samples of a case. Those of a benchmark only verify its load. */
export function stressRunsOf({ cell, runs }: Pick<CellResult, 'cell' | 'runs'>): readonly Run[] {
  return isLoadedBench(cell) ? [] : runs;
}

/** Returns the runs that were neither skipped nor failed. */
export function completedRuns(runs: readonly Run[]): Run[] {
  return runs.filter(({ missing }) => missing === null);
}
