/** Decides the kind of a run, which selects its report, its CSV and the limits that apply. No side effects. */
import { isStressCase, type Cell } from '../../model/cell.js';
import { raftFigure16, wideAreaSettings } from '../prediction/published.js';
import type { CellResult, Result } from '../format/result.js';

type Labelled = Pick<Result, 'experiment' | 'cells'> & Partial<Pick<Result, 'advice'>>;

/** The reports of these experiments find their cases by name. */
const adviceSteps = new Set(['messages and writes', 'stalls', 'predicted', 'tried', 'left alone']);
const dynatuneCases = new Set(['like etcd', 'fixed', 'adaptive']);

/** A script may give any label to any cases. The label counts if it fits them, and otherwise the cases decide. */
export function layoutOf(result: Labelled): Result['experiment'] {
  if (fitsLabel(result)) return result.experiment;
  return result.cells.every(isLoaded) && result.cells.some(({ cell }) => isStressCase(cell))
    ? 'stress'
    : 'bench';
}

/**
 * Returns the cases that the layout of their result cannot show, because a script has mixed stress runs with
 * benchmarks. They all have one layout of their own.
 */
export function casesOutsideLayout(result: Labelled): CellResult[] {
  const layout = layoutOf(result);
  if (layout === 'stress') return result.cells.filter((each) => !isLoaded(each));
  return layout === 'bench'
    ? result.cells.filter(({ cell }) => isStressCase(cell) && cell.fault === null)
    : [];
}

function fitsLabel({ experiment, cells, advice = null }: Labelled): boolean {
  const areElections = cells.every(({ cell }) => !isStressCase(cell) && !cell.writes);
  switch (experiment) {
    case 'stress':
      return cells.length === 0 || cells.some(({ cell }) => isStressCase(cell));
    case 'advise':
      return advice !== null || cells.every(({ cell }) => adviceSteps.has(cell.name));
    case 'ablate':
      return areElections && cells.length > 1;
    case 'figure-16':
      return areElections && cells.every(({ cell }) => isOfFigure16(cell));
    case 'wide-area':
      return areElections && cells.every(({ cell }) => isOfWideArea(cell));
    case 'dynatune':
      return areElections && cells.every(({ cell }) => dynatuneCases.has(cell.name));
    // The label `bench` says no more than a label of the script's own.
    case 'bench':
    default:
      return false;
  }
}

/** Whether a case has runs under a contention, which a simulated benchmark never has. */
function isLoaded({ cell }: CellResult): boolean {
  return isStressCase(cell) || (typeof cell.contention === 'string' && cell.engine !== 'simulation');
}

/** A result file may lack any part of a case. */
function isOfFigure16({ cluster, logs }: Partial<Cell>): boolean {
  if (cluster?.voters?.length !== 5 || logs !== 'different') return false;
  const { electionTimeoutMs, electionJitterMs } = cluster;
  return raftFigure16().has(`${electionTimeoutMs}-${electionTimeoutMs + electionJitterMs}`);
}

function isOfWideArea({ cluster, linkDelay }: Partial<Cell>): boolean {
  return (
    linkDelay?.type === 'uniform' &&
    cluster?.electionTimeoutMs === 300 &&
    wideAreaSettings.some(({ nodes }) => nodes === cluster.voters?.length)
  );
}
