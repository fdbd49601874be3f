/** Adds the findings for which a report has no words of its own, so that none can go unmentioned. */
import { listed } from '../base/text/format.js';
import type { Result } from '../lab/result/result.js';
import { findingsOf, type Finding } from '../lab/verdict/findings.js';
import { findingAlert } from './alerts.js';
import type { Block } from './blocks.js';

/** The headlines and tables show these wherever they matter. */
const shownByFigures: ReadonlySet<Finding['type']> = new Set([
  'noLeader',
  'unelected',
  'unstable',
  'missedFault',
  'partial',
  'noEffect',
  'uncounted',
  'sharedPause',
  'commandQuota',
  'followersOnly',
  'endedEarly',
  'noCases',
  'noLatency',
]);

/** The failure of a case says the same as these. */
const impliedByFailure: ReadonlySet<Finding['type']> = new Set([
  'notMeasured',
  'severalLeaders',
  'stoppedServing',
]);

/** These qualify a detail, so they follow the headline. All others say how far to trust it, and precede it. */
const details: ReadonlySet<Finding['type']> = new Set([
  'drifted',
  'retriedWrites',
  'lateClient',
  'interrupted',
  'memberExited',
  'leftLeader',
  'idleRun',
  'unusedQuota',
]);

/** Returns the blocks of a report, with a sentence for each finding that they leave out. */
export function withOtherFindings(result: Result, blocks: readonly Block[]): Block[] {
  const worded = new Set(
    blocks.flatMap((block) => (block.type === 'sentence' ? (block.findings ?? []) : [])),
  );
  // The state of the machine does not matter to a report that ended before its figures.
  const hasFigures = blocks.some(({ type }) => type !== 'sentence');
  const isNeedless = ({ type, cellIndex, fails }: Finding): boolean =>
    (!hasFigures && cellIndex === null && fails.length === 0) ||
    (type === 'notMeasured' && !result.complete) ||
    (impliedByFailure.has(type) && result.cells[cellIndex ?? -1]?.failure !== undefined);
  const others = findingsOf(result).filter(
    (each) => !worded.has(each.type) && !shownByFigures.has(each.type) && !isNeedless(each),
  );
  const alertsOf = (isWanted: (type: Finding['type']) => boolean): Block[] =>
    mergedAlerts(
      result,
      others.filter(({ type }) => isWanted(type)),
    );
  const headline = Math.max(
    0,
    blocks.findIndex((block) => block.type === 'sentence' && block.tone === 'answer'),
  );
  const after = blocks.findIndex((block, at) => at > headline && block.type !== 'sentence');
  const end = after === -1 ? blocks.length : after;
  return [
    ...alertsOf((type) => type === 'unsafe'),
    ...blocks.slice(0, headline),
    ...alertsOf((type) => type !== 'unsafe' && !details.has(type)),
    ...blocks.slice(headline, end),
    ...alertsOf((type) => details.has(type)),
    ...blocks.slice(end),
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
