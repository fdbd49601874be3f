/** Decides whether a simulation may delay the pauses of a case. No side effects. */
import { chosenNodes } from '../../load/selector.js';
import type { Load } from '../../load/load.js';
import type { NodeId } from '../../../raft/brands.js';

/** A delay of up to one heartbeat interval changes a rest of this many by at most a tenth. */
export const minRestHeartbeats = 10;

/**
 * Whether the simulation may delay the pauses with an exact period by up to a heartbeat interval, so that they meet
 * every phase of the heartbeats. In a short rest that would add or remove a heartbeat, and between close pauses of two
 * nodes it would cause an overlap.
 */
export function mayDelayPauses(
  loads: readonly Load[],
  voters: readonly NodeId[],
  heartbeatMs: number,
): boolean {
  return loads.every(({ cycle, nodes }) => {
    if (cycle === null || cycle.random) return true;
    const { forMs, everyMs } = cycle;
    const turns = nodes === null ? 1 : chosenNodes(nodes, voters[0] as NodeId, voters).length;
    return everyMs - forMs >= minRestHeartbeats * heartbeatMs && everyMs / turns - forMs >= heartbeatMs;
  });
}
