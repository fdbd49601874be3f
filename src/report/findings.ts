/** Puts the findings into words for which no report has words of its own, so that none can go unmentioned. */
import type { Result } from '../lab/result/result.js';
import { findingsOf, type Finding } from '../lab/verdict/findings.js';
import { say, type Block } from './blocks.js';

/** The reports explain these in their headlines, tables and warnings, with figures and remedies. */
const explainedElsewhere: ReadonlySet<Finding['type']> = new Set([
  'unsafe',
  'severalLeaders',
  'failed',
  'skipped',
  'runFailed',
  'stoppedServing',
  'notTested',
  'noLeader',
  'unelected',
  'unstable',
  'missedFault',
  'partial',
  'noEffect',
  'uncounted',
  'idleRun',
  'sharedPause',
  'commandQuota',
  'leftLeader',
  'followersOnly',
  'endedEarly',
  'noCases',
  'noLatency',
  'adviceRefuted',
]);

/** Returns one sentence for each other finding, to go above the headline. */
export function otherFindings(result: Result): Block[] {
  // A failure or an early end already says why a case has no data.
  const isImplied = ({ type, cellIndex }: Finding): boolean =>
    type === 'notMeasured' && (!result.complete || result.cells[cellIndex ?? -1]?.failure !== undefined);
  return findingsOf(result)
    .filter((finding) => !explainedElsewhere.has(finding.type) && !isImplied(finding))
    .map(({ message, fails }) => say(message, fails.includes('limits') ? 'bad' : 'warning'));
}
