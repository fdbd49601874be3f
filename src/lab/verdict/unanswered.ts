/** Finds the failovers after which the new leader acknowledged no write. No side effects. */
import { isFaultInduced, type Election } from '../result/format/election.js';
import { stressRunsOf } from '../result/figures/completed-runs.js';
import type { CellResult } from '../result/format/result.js';

/** A system gets at least this long to acknowledge its first write after a failover. */
const minWaitMs = 60_000;

/**
 * Whether a case waits for a write after each fault. A cluster in a stress run does not: its client runs on its own
 * schedule, and the figures of the run show its outages.
 */
export function awaitsWrites(measured: CellResult): boolean {
  const { system, clients } = measured.cell;
  if (system !== undefined) return system.writes !== 'none';
  return clients !== null && stressRunsOf(measured).length === 0;
}

/** Returns the elections whose winner acknowledged no write, although the case waited for one to the end. */
export function unansweredFailovers(measured: CellResult): Election[] {
  if (!awaitsWrites(measured)) return [];
  const faults = measured.elections.filter(isFaultInduced);
  const cutShort = new Set(
    stressRunsOf(measured).flatMap(({ run, durationMs }) => {
      const last = faults.findLast((election) => election.run === run);
      return last !== undefined && durationMs - last.atMs < minWaitMs ? last : [];
    }),
  );
  return faults.filter((each) => each.electedMs !== null && each.outageMs === null && !cutShort.has(each));
}
