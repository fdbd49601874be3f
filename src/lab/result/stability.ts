/** Decides whether a benchmark case lost leaders that no fault had hit. No side effects. */
import type { CellResult } from './result.js';

/** Whether the case had a false election. Such a case is never ranked, however fast it is. */
export function isUnstable(measured: CellResult): boolean {
  return measured.summary.falseElections > 0 || unplannedTerms(measured).length > 0;
}

/** Counts the terms that neither the fault nor a handover explains, for each throughput run that has any. */
export function unplannedTerms({ cell, throughput }: CellResult): number[] {
  return throughput
    .map(({ newTerms = 0, handovers = 0 }) => newTerms - handovers - (cell.fault === null ? 0 : 1))
    .filter((terms) => terms > 0);
}
