/** Decides which report, CSV and exit code a result gets. No side effects. */
import { isLoadedBench } from './cell.js';
import type { Result } from './result.js';

/** A script may label any cases `bench` or `stress`, so under a contention the cases decide between those two. */
export function layoutOf({ experiment, cells }: Pick<Result, 'experiment' | 'cells'>): Result['experiment'] {
  const areLoaded = cells.length > 0 && cells.every(({ cell }) => typeof cell.contention === 'string');
  if (!areLoaded || (experiment !== 'bench' && experiment !== 'stress')) return experiment;
  return cells.every(({ cell }) => isLoadedBench(cell)) ? 'bench' : 'stress';
}
