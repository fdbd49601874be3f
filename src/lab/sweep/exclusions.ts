/** Decides which cases a sweep compares. */
import { latencySummary } from '../result/figures/latency.js';
import type { CellResult } from '../result/format/result.js';
import { caseFindings, type MatchedRule } from '../verdict/findings.js';

/** Whether a finding keeps a case out of the comparison. False elections do not, because any busy machine has some. */
export function isExcluded(measured: CellResult): boolean {
  return caseFindings(measured, 'ranking').some(({ type }) => type !== 'unstable');
}

/** Whether a case has samples, and no finding excludes it. */
export function isComparable(measured: CellResult): boolean {
  return (measured.throughput.length > 0 || latencySummary(measured) !== null) && !isExcluded(measured);
}

/** Names what the cases with these findings are not. */
export function missingQuality(findings: readonly MatchedRule[]): 'stable' | 'sound' {
  return findings.every(({ type }) => type === 'unstable') ? 'stable' : 'sound';
}
