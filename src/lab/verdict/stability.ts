/** Counts the leaders that a case lost although no fault had hit them. No side effects. */
import { stressRunsOf } from '../result/loads.js';
import type { CellResult } from '../result/result.js';

/** Counts the false elections or, of an external system, the losses that were seen. A recovery is left out. */
export function lostLeadersOf(measured: CellResult): number {
  if (measured.cell.system === undefined) return measured.summary.falseElections;
  return (
    measured.lostLeaders ??
    stressRunsOf(measured).reduce((sum, { system }) => sum + (system?.interruptions?.count ?? 0), 0)
  );
}

/** Counts the terms that neither the fault nor a handover explains, for each throughput run that has any. */
export function unplannedTerms({ cell, throughput }: CellResult): number[] {
  return throughput
    .map(({ newTerms = 0, handovers = 0 }) => newTerms - handovers - (cell.fault === null ? 0 : 1))
    .filter((terms) => terms > 0);
}
