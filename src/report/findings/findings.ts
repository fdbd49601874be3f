/** Places the findings of a result in its report, including those for which it has no words of its own. */
import { counted, listed } from '../../base/text/format.js';
import type { Result } from '../../lab/result/format/result.js';
import { caseRules, findingRules } from '../../lab/verdict/finding-table.js';
import type { CaseFindingType } from '../../lab/verdict/finding-types.js';
import { findingsOf, type Finding } from '../../lab/verdict/findings.js';
import { findingAlert } from './alerts.js';
import { onPage, say, type Block } from '../blocks.js';

/** With more cases, a merged message only counts them. */
const maxNamedCases = 3;

/** Whether a block is a warning or an error. */
export function isAlert(block: Block): boolean {
  return block.type === 'sentence' && block.findings !== undefined;
}

/**
 * Returns the blocks of a report with an alert for each finding that they leave out. Warnings follow the answer. Errors
 * precede it, because they void its figures.
 */
export function withAlerts(result: Result, blocks: readonly Block[]): Block[] {
  const worded = new Set(
    blocks.flatMap((block) => (block.type === 'sentence' ? (block.findings ?? []) : [])),
  );
  // The state of the machine does not matter to a report that ended before its figures.
  const hasFigures = blocks.some(({ type }) => type !== 'sentence');
  const findings = findingsOf(result);
  const isNeedless = ({ type, cellIndex, fails }: Finding): boolean => {
    const { isShownByFigures = false, isNote = false, impliedBy = [] } = findingRules[type];
    return (
      isShownByFigures ||
      isNote ||
      (!hasFigures && cellIndex === null && fails.length === 0) ||
      findings.some((other) => impliedBy.includes(other.type) && [null, cellIndex].includes(other.cellIndex))
    );
  };
  const others = findings.filter((each) => !worded.has(each.type) && !isNeedless(each));
  const alertsOf = (wanted: Finding['type']): Block[] =>
    mergedMessages(
      result,
      others.filter(({ type }) => type === wanted),
    ).flatMap(({ finding, text, pageOnly }) => {
      const alert = findingAlert(finding, text);
      return pageOnly ? onPage(alert) : alert;
    });
  const types = [...new Set(others.map(({ type }) => type))].filter((type) => type !== 'unsafe');
  const alerts = [...alertsOf('unsafe'), ...blocks.filter(isAlert), ...types.flatMap(alertsOf)];
  const errors = alerts.filter(isError);
  const warnings = alerts.filter((block) => !isError(block));
  const rest = blocks.filter((block) => !isAlert(block));
  return [...errors, ...rest.toSpliced(endOfAnswer(rest), 0, ...warnings)];
}

function isError(block: Block): boolean {
  return block.type === 'sentence' && (block.findings ?? []).some((type) => findingRules[type].isError);
}

/** Returns the index after the answer and the sentences that directly follow it, or 0 if there is no answer. */
function endOfAnswer(blocks: readonly Block[]): number {
  const answer = blocks.findIndex((block) => block.type === 'sentence' && block.tone === 'answer');
  if (answer === -1) return 0;
  const end = blocks.findIndex(({ type }, at) => at > answer && type !== 'sentence');
  return end === -1 ? blocks.length : end;
}

/** Returns the findings that are notes as plain sentences. */
export function findingNotes(result: Result): Block[] {
  const notes = findingsOf(result).filter(({ type }) => findingRules[type].isNote);
  return mergedMessages(result, notes).map(({ text, pageOnly }) => ({ ...say(text), pageOnly }));
}

interface Message {
  readonly finding: Finding;
  readonly text: string;
  readonly pageOnly: boolean;
}

/** Shows the findings of one type in the worst case, and names the other cases. The page has their figures too. */
function mergedMessages({ cells }: Result, findings: readonly Finding[]): Message[] {
  const severityOf = ({ type, cellIndex }: Finding): number => {
    const measured = cells[cellIndex ?? -1];
    return (measured && caseRules[type as CaseFindingType].severity?.(measured)) ?? 0;
  };
  const [worst] = findings.toSorted((a, b) => severityOf(b) - severityOf(a));
  const shown = findings.filter(({ cellIndex }) => cellIndex === worst?.cellIndex);
  const rest = findings.filter((each) => !shown.includes(each));
  const names = [...new Set(rest.map(({ cellIndex }) => `"${cells[cellIndex ?? -1]?.cell.name}"`))];
  const others = names.length > maxNamedCases ? counted(names.length, 'other case') : listed(names);
  const also = rest.length === 0 ? '' : ` Also affected: ${others}.`;
  const prefix = worst?.type === 'unsafe' ? 'SAFETY VIOLATION. ' : '';
  return [
    ...shown.map((finding) => ({
      finding,
      text: `${prefix}${finding.message}${finding === shown.at(-1) ? also : ''}`,
      pageOnly: false,
    })),
    ...rest.map((finding) => ({ finding, text: finding.message, pageOnly: true })),
  ];
}
