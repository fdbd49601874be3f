/** The pauses of a simulated case, and whether the simulation may delay them. No side effects. */
import { readContention } from '../../contention/contentions.js';
import { comparableText, pausesOf } from '../../contention/loads.js';
import { chosenNodes } from '../../contention/level.js';
import type { SimulatedLoad } from '../../contention/load-generator.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Cell } from '../../model/cell.js';

/** Returns the loads of a simulated case, in the order of its contention. */
export function pauseLoadsOf(cell: Cell): SimulatedLoad[] {
  return pausesOf(cell).flatMap(({ text: written, cycle, file }) =>
    readContention(written).generators.flatMap(({ simulated, text: contention, nodes }): SimulatedLoad[] => {
      if (simulated === undefined) return [];
      const { pauses, isShared } = simulated;
      const text = comparableText({ contention, pauseFiles: cell.pauseFiles });
      const load = { text, nodes: nodes ?? 'all', pauses, isShared };
      if (file !== undefined) return [{ ...load, file }];
      return cycle === null ? [] : [{ ...load, cycle }];
    }),
  );
}

/** A delay of up to one heartbeat interval changes a rest of this many by at most a tenth. */
export const minRestHeartbeats = 10;

/**
 * Whether the simulation may delay the pauses with an exact period by up to a heartbeat interval, so that they meet
 * every phase of the heartbeats. In a short rest that would add or remove a heartbeat, and between close pauses of two
 * nodes it would cause an overlap.
 */
export function mayDelayPauses(
  loads: readonly SimulatedLoad[],
  voters: readonly NodeId[],
  heartbeatMs: number,
): boolean {
  return loads.every(({ cycle, nodes, isShared }) => {
    if (cycle === undefined || cycle.random) return true;
    const { forMs, everyMs } = cycle;
    const turns = isShared ? 1 : chosenNodes(nodes, voters[0] as NodeId, voters).length;
    return everyMs - forMs >= minRestHeartbeats * heartbeatMs && everyMs / turns - forMs >= heartbeatMs;
  });
}
