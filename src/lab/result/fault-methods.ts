/**
 * Finds the cases on threads whose faults are injected differently since 1.3.0, so that they agree with a simulation. A
 * result file may lack any option. No side effects.
 */
import { loadsOf } from '../contention/loads.js';
import { isLoadedBench, type Cell } from '../model/cell.js';
import type { FaultName } from '../model/faults.js';
import { preferredLeader } from '../model/network.js';

const silencingFaults = new Set<FaultName | null>(['crash', 'isolate', 'cut-out']);

/** Whether the fault closes the leader's direct channels while a load can keep a follower from reading them. */
export function meetsUnreadHeartbeats(cell: Cell): boolean {
  const { fault, cluster } = cell;
  if (!isLoadedCluster(cell) || !silencingFaults.has(fault)) return false;
  return cluster?.placement === 'threads' && cluster.routing === 'direct';
}

/** Whether a benchmark moves the leadership off the node of a load on `@follower`. Priorities and regions come first. */
export function keepsFollowerLoaded(cell: Cell): boolean {
  if (!isLoadedCluster(cell) || !isLoadedBench(cell)) return false;
  return loadsOf(cell).some(({ selector }) => selector === 'follower') && preferredLeader(cell) === null;
}

function isLoadedCluster({ engine, system, contention }: Cell): boolean {
  return engine === 'threads' && system === undefined && (contention ?? 'none') !== 'none';
}
