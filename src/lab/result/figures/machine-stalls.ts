/** Finds the elections that a stall of the machine may have delayed. No side effects. */
import { hasPlainLinks } from '../../model/network.js';
import type { Cell } from '../../model/cell.js';
import { isStalled, stallMs, type Election } from '../format/election.js';
import { measuredFaults } from './latency.js';
import type { CellResult } from '../format/result.js';
import { faults } from '../../model/faults.js';

/** Simulations do not depend on the machine's load, and cases with contention load the machine on purpose. */
export function expectsIdleMachine({ cell }: Pick<CellResult, 'cell'>): boolean {
  return cell.engine === 'threads' && (cell.contention ?? 'none') === 'none';
}

/**
 * Whether a machine stall affected the election: the one definition for everything that people read. The measuring
 * thread counts only for a system, which is timed by its polls. Nodes time their own events.
 */
export function isDisturbed(election: Election, cell: Cell): boolean {
  if (cell.system !== undefined) return isStalled(election);
  if (election.blame?.byHost) return true;
  const { timer = 0, survivor = 0, host = 0, disk = 0, router = 0 } = election.lateMs;
  return Math.max(timer, survivor, host, disk) > stallMs || (router > stallMs && usesRouter(cell));
}

/** Whether the messages of an election, or the exit notice that starts it, pass through the supervisor's thread. */
function usesRouter(cell: Cell): boolean {
  // An edited result may lack the cluster.
  const { routing, hosts, rules } = { ...cell.cluster };
  const isNoticed = rules?.exitNotice && cell.fault !== null && faults[cell.fault].leader === 'ended';
  return (
    routing === 'supervisor' ||
    Array.isArray(hosts) ||
    Boolean(cell.linkDelay) ||
    !hasPlainLinks(cell) ||
    isNoticed
  );
}

/** Returns the elections of a case whose latency a stall may have raised. */
export function disturbedFaults(measured: CellResult): Election[] {
  return measuredFaults(measured).filter((election) => isDisturbed(election, measured.cell));
}

/**
 * Returns the share of disturbed elections above which a result is unreliable. On virtual machines, quiet runs reached
 * 13 %, and runs whose median had moved began at 22 %. A late poll of a system adds to its latency in full.
 */
export function maxDisturbedShare({ system }: Cell): number {
  return system === undefined ? 0.2 : 0.1;
}
