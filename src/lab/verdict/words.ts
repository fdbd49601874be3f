/** The phrases that the verdict of a script shares with the reports. */
import type { CellResult } from '../result/format/result.js';
import { caseRules } from './finding-table.js';
import type { CaseFindingType } from './finding-types.js';

/** Returns what follows "the" in a sentence about a case. After `withLabels`, only a single case can lack a name. */
export function caseNoun({ cell }: CellResult): string {
  return cell.name === '' ? 'benchmark' : `case "${cell.name}"`;
}

/** Returns the reason of a finding after a colon and without its period, or nothing. */
export function reasonSuffix(reason: string | null): string {
  return reason === null ? '' : `: ${reason.replace(/\.$/u, '')}`;
}

/** Ends a sentence with its reason. A reason of several lines gets no period, because it ends in a path or a trace. */
export function withReason(clause: string, reason: string | null): string {
  return reason?.includes('\n') === true ? `${clause}: ${reason}` : `${clause}${reasonSuffix(reason)}.`;
}

/** Names what these cases count. From outside, a false election looks like any other loss of leadership. */
export function lossNoun(cells: readonly CellResult[]): string {
  return cells.some(({ cell }) => cell.system !== undefined) ? 'interruption' : 'false election';
}

/** Says in a clause why the contentions that `subject` names confirm no election timeout. */
export function describeLimitation(type: CaseFindingType, subject: string): string {
  const clauses: Partial<Record<CaseFindingType, string>> = {
    sharedPause: `${subject} paused all nodes together`,
    commandQuota: "the command's CPU quota paused all nodes together",
    leftLeader: `${subject} left the leader`,
    followersOnly: `${subject} spared the leader`,
    missedLongestPause: `the longest pause of ${subject} hit no leader`,
    unrecordedLoad: `the result has no record of which nodes ${subject} hit`,
  };
  return clauses[type] ?? `a case under ${subject} ${caseRules[type].what}`;
}

/** Says why a count of false elections or interruptions shows no stability if faults were injected. It follows the word "injected". */
export function faultsHide(event: string): string {
  return `faults can hide ${event}s. To count those, run \`stress\` without \`--fault\``;
}
