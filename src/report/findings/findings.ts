/** Adds the findings for which a report has no words of its own, so that none can go unmentioned. */
import { listed } from '../../base/text/format.js';
import type { Result } from '../../lab/result/result.js';
import { findingRules } from '../../lab/verdict/finding-table.js';
import { findingsOf, type Finding } from '../../lab/verdict/findings.js';
import { findingAlert } from './alerts.js';
import type { Block } from '../blocks.js';

/** Returns the blocks of a report, with a sentence for each finding that they leave out. */
export function withOtherFindings(result: Result, blocks: readonly Block[]): Block[] {
  const worded = new Set(
    blocks.flatMap((block) => (block.type === 'sentence' ? (block.findings ?? []) : [])),
  );
  // The state of the machine does not matter to a report that ended before its figures.
  const hasFigures = blocks.some(({ type }) => type !== 'sentence');
  const findings = findingsOf(result);
  const isNeedless = ({ type, cellIndex, fails }: Finding): boolean => {
    const { isShownByFigures = false, impliedBy = [] } = findingRules[type];
    return (
      isShownByFigures ||
      (!hasFigures && cellIndex === null && fails.length === 0) ||
      findings.some((other) => impliedBy.includes(other.type) && [null, cellIndex].includes(other.cellIndex))
    );
  };
  const others = findings.filter((each) => !worded.has(each.type) && !isNeedless(each));
  const alertsOf = (isWanted: (type: Finding['type']) => boolean): Block[] =>
    mergedAlerts(
      result,
      others.filter(({ type }) => isWanted(type)),
    );
  const headline = Math.max(
    0,
    blocks.findIndex((block) => block.type === 'sentence' && block.tone === 'answer'),
  );
  return [
    ...alertsOf((type) => type === 'unsafe'),
    ...blocks.slice(0, headline),
    ...alertsOf((type) => type !== 'unsafe'),
    ...blocks.slice(headline),
  ];
}

/** Gives one sentence to the findings that differ only in their cases, nodes and numbers. */
function mergedAlerts({ cells }: Result, findings: readonly Finding[]): Block[] {
  const nameOf = ({ cellIndex }: Finding): string => `"${cells[cellIndex ?? -1]?.cell.name}"`;
  const groups = new Map<string, [Finding, ...Finding[]]>();
  for (const finding of findings) {
    const key = finding.message
      .replace(nameOf(finding), '')
      .replaceAll(/ \([\d,]+ times, on [^)]*\)|\d[\d.,]*/gu, '');
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [finding]);
    else group.push(finding);
  }
  return [...groups.values()].map(([first, ...rest]) => {
    const names = [...new Set(rest.map(nameOf))].filter((name) => name !== nameOf(first));
    const also =
      names.length === 0
        ? ''
        : ` That also happened in ${names.length > 3 ? `${names.length} other cases` : listed(names)}.`;
    return findingAlert(
      first,
      `${first.type === 'unsafe' ? 'SAFETY VIOLATION. ' : ''}${first.message}${also}`,
    );
  });
}
