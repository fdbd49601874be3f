/** Finds the benchmarks on threads that keep their load on a follower. No side effects. */
import { loadsOf } from '../../load/loads.js';
import type { Cell } from '../../model/cell.js';
import { preferredLeader } from '../../model/network.js';

/** Whether a benchmark moves the leadership off the node of a load on `@follower`. Priorities and regions come first. */
export function keepsFollowerLoaded(cell: Cell): boolean {
  if (!isLoadedCluster(cell) || typeof cell.elections !== 'number') return false;
  return loadsOf(cell).some(({ selector }) => selector === 'follower') && preferredLeader(cell) === null;
}

function isLoadedCluster({ engine, system, contention }: Cell): boolean {
  return engine === 'threads' && system === undefined && (contention ?? 'none') !== 'none';
}
