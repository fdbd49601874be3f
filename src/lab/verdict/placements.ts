/** Detects a sweep of loads in which a load has also changed where the nodes run. No side effects. */
import { listed } from '../../base/text/format.js';
import type { Result } from '../result/format/result.js';

const places = { threads: 'on threads', processes: 'in processes' } as const;

/** Names the loads whose placement no case with the reference load has, with the remedy. Returns null if there is none. */
export function describeMixedPlacements(result: Result): string | null {
  const cases = result.cells
    .filter(({ cell }) => cell.engine === 'threads' && cell.system === undefined)
    .map(({ cell }) => ({ load: cell.contention ?? 'none', placement: cell.cluster.placement }));
  const reference = cases.find(({ load }) => load === 'none') ?? cases[0];
  const covered = new Set(
    cases.filter(({ load }) => load === reference?.load).map(({ placement }) => placement),
  );
  const others = cases.filter(({ placement }) => !covered.has(placement));
  if (reference === undefined || others[0] === undefined) return null;
  const loads = listed([...new Set(others.map(({ load }) => load))]);
  return (
    `the nodes ran ${places[others[0].placement]} under ${loads}, but ${places[reference.placement]} ${reference.load === 'none' ? 'without a load' : `under ${reference.load}`}, so the difference is not that of the load alone. ` +
    "Set `cluster.placement` to 'processes' in every case"
  );
}
