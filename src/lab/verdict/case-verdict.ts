/** Decides the outcome of one case of a stress test. No side effects. */
import { isNearMiss } from '../result/cases/timeout-margin.js';
import { worstGapShare } from '../result/figures/margin.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import type { CellResult } from '../result/format/result.js';
import type { CaseVerdict, Outcome } from '../result/format/stress-verdict.js';
import { summarizeCell } from '../result/figures/summary.js';
import type { CaseFindingType } from './finding-types.js';
import { caseFindings } from './findings.js';

/** A case with its verdict. */
export interface JudgedCase extends CaseVerdict {
  readonly reason: CaseFindingType | 'longGap' | 'avertedElection' | null;
  readonly limitation: CaseFindingType | null;
  readonly measured: CellResult;
  /** The contention, which is `none` for a control. */
  readonly load: string;
}

/** The outcomes from the best to the worst. */
const outcomes: readonly Outcome[] = ['held', 'noMargin', 'notTested', 'failed'];

/** The first finding that has an outcome decides. A case without one has held, and its gaps decide about its margin. */
export function judgeCase(measured: CellResult): JudgedCase {
  const findings = caseFindings(measured);
  const limitation = findings.find(({ fails }) => fails.includes('timeout'))?.type ?? null;
  const gapShare = decisiveGapShare(measured);
  const judged = { measured, load: measured.cell.contention ?? 'none', gapShare, limitation };

  const deciding = findings.find(({ outcome }) => outcome !== undefined);
  if (deciding?.outcome !== undefined) return { ...judged, outcome: deciding.outcome, reason: deciding.type };
  if (measured.runs.length === 0 && measured.stability === undefined)
    return { ...judged, outcome: 'notTested', reason: 'notMeasured' };
  if (gapShare !== null && isNearMiss(gapShare, measured.cell.cluster))
    return { ...judged, outcome: 'noMargin', reason: 'longGap' };
  if (hasMargin(measured) && measured.summary.saved > 0)
    return { ...judged, outcome: 'noMargin', reason: 'avertedElection' };
  return { ...judged, outcome: 'held', reason: null };
}

/** Whether an outcome counts as holding. */
export function holds({ outcome }: { readonly outcome: Outcome }): boolean {
  return outcome === 'held' || outcome === 'noMargin';
}

/** Returns a number that is higher for a worse outcome. */
export function severityOf({ outcome }: { readonly outcome: Outcome }): number {
  return outcomes.indexOf(outcome);
}

/** Returns the run without a fault of a simulated benchmark, which is judged like a case of a stress test. */
export function withoutTrials(measured: CellResult): CellResult {
  const run = { ...measured, cell: { ...measured.cell, fault: null }, elections: [] };
  return { ...run, summary: summarizeCell(run) };
}

function decisiveGapShare(measured: CellResult): number | null {
  if (!hasMargin(measured)) return null;
  const { longestGapShare } = falseElectionsOf(measured);
  return Math.max(longestGapShare ?? 0, worstGapShare(measured)) || null;
}

/** The gaps of a system are not visible, and an injected fault replaces a leader before its load can. */
function hasMargin({ cell }: CellResult): boolean {
  return cell.system === undefined && cell.fault === null;
}
