/** Finds the cases whose failover depends on what a fault does to the heartbeats that a follower has not read. */
import type { Cell } from './cell.js';
import type { FaultName } from './faults.js';

const silencingFaults: readonly (FaultName | null)[] = ['crash', 'isolate', 'cut-out'];

/** Whether the fault closes the leader's direct channels while a load can delay a follower. A result may lack any option. */
export function meetsUnreadHeartbeats({ engine, system, fault, contention, cluster }: Cell): boolean {
  if (engine !== 'threads' || system !== undefined || (contention ?? 'none') === 'none') return false;
  return silencingFaults.includes(fault) && cluster?.placement === 'threads' && cluster.routing === 'direct';
}
