/** Says how the rules of a case react to a silent leader. A result file may lack any option. No side effects. */
import type { CoreOptions } from '../../../raft/options.js';
import type { Cell } from '../../model/cell.js';

/** The options that decide which heartbeat gaps a cluster outlasts. */
export type Timing = Pick<CoreOptions, 'rules' | 'electionTimeoutMs' | 'heartbeatMs'> & Partial<CoreOptions>;

/**
 * Returns the shortest silence that can cost a leader its role, as a share of the election timeout. It is below 1 if
 * the leader's own quorum check acts before any follower times out.
 */
export function toleratedShare({ rules, quorumPatience = 1 }: Partial<CoreOptions> = {}): number {
  return rules?.quorumCheck ? Math.min(1, quorumPatience) : 1;
}

/** Returns how much of a slow write does not add to the leader's heartbeat gap. */
export function coveredWriteMs({ rules, electionTimeoutMs, heartbeatMs }: Timing): number {
  if (rules.heartbeatsIgnoreDisk) return Infinity;
  // A leader sends its entries before it writes them, so no heartbeat is due when the write begins.
  return rules.pauseWhileWriting ? heartbeatMs : electionTimeoutMs;
}

/** Whether a follower that was paused gives its leader more time. An external system may do so. */
export function discountsOwnPauses({ system, cluster }: Partial<Cell>): boolean {
  return system !== undefined || (cluster?.rules?.runningClock !== false && cluster?.stallGraceMs !== 0);
}

/** Whether a voter refuses candidates until its own election timer has fired. */
export function followsUntilTimeout({ cluster }: Partial<Cell> = {}): boolean {
  return cluster?.rules?.leaseUntilTimeout === true && cluster.rules.lease;
}

/** Whether each heartbeat restarts the election timers, and the first of them to fire can elect a leader. */
export function electsAtFirstTimeout(cell: Partial<Cell>): boolean {
  return cell.cluster?.rules?.repeatingTimer !== true && !followsUntilTimeout(cell);
}
