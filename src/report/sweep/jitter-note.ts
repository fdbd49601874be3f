/** Says why a sweep of the election jitter shows no effect with the default rules. */
import { faults } from '../../lab/model/faults.js';
import type { CellResult } from '../../lab/result/result.js';
import { say, type Block } from '../blocks.js';
import { sweptOptions } from './swept-options.js';

/** Returns nothing unless cases with ranked successors differ in their jitter. */
export function jitterNote(cells: readonly CellResult[]): Block[] {
  // A new cluster has no ranks yet, and a transfer waits for no timeout.
  const timed = cells.filter(
    ({ cell: { system, fault } }) =>
      system === undefined && (fault === null || !['none', 'givesWay'].includes(faults[fault].leader)),
  );
  const ranked = timed.filter(({ cell }) => cell.cluster.rules.rankedSuccessors);
  if (!sweptOptions(ranked).some(({ name }) => name.startsWith('electionJitter'))) return [];
  const decided =
    ranked.length === cells.length && ranked.every(({ cell }) => cell.fault !== null)
      ? 'Ranked successors decided these elections: they'
      : 'Ranked successors, which the design standard has,';
  const hint = ranked.length === timed.length ? " To see the jitter's effect, use `--design vanilla`." : '';
  return [say(`${decided} time out in turn, without jitter.${hint}`)];
}
