/** Decides which cases the headline of a sweep leaves out, and words that. */
import { isStressCase } from '../../lab/result/cell.js';
import type { CellResult } from '../../lab/result/result.js';
import { caseFindings, type MatchedRule } from '../../lab/verdict/findings.js';
import { counted } from '../../base/text/format.js';

/**
 * Returns the findings that keep a case out of a headline. An unstable setting must not win. A load is no choice,
 * though, and the heaviest would be missing. A stress test is always about its load.
 */
export function exclusionsOf(measured: CellResult, isAboutLoad: boolean): MatchedRule[] {
  const keepsUnstable = isAboutLoad || isStressCase(measured.cell);
  return caseFindings(measured, 'ranking').filter(({ type }) => !keepsUnstable || type !== 'unstable');
}

/** Names what the cases with these findings are not. */
export function missingQuality(findings: readonly MatchedRule[]): 'stable' | 'sound' {
  return findings.every(({ type }) => type === 'unstable') ? 'stable' : 'sound';
}

/** Returns a clause such as `; 1 unstable case is not compared` for the findings of each case, or an empty string. */
export function describeExcluded(findings: readonly (readonly MatchedRule[])[]): string {
  const count = findings.filter(({ length }) => length > 0).length;
  if (count === 0) return '';
  return `; ${counted(count, `un${missingQuality(findings.flat())} case`)} ${count === 1 ? 'is' : 'are'} not compared`;
}
