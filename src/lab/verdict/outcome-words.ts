/** The sentence for each outcome of a stress test, which opens its report and which `checkResult` repeats. */
import { basename } from 'node:path';
import { counted, inMs } from '../../base/text/format.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import { inObservedTime } from '../result/figures/observed-time.js';
import type { CellResult, Result } from '../result/format/result.js';
import type { Outcome, StressVerdict, SweptValues } from '../result/format/stress-verdict.js';
import { toleratedShare } from '../result/cases/tolerance.js';
import { holds, judgeCase, type JudgedCase } from './case-verdict.js';
import { caseRules } from './finding-table.js';
import { caseFindings, resultFindings } from './findings.js';
import { settingsOf } from './settings.js';
import { describeLimitation, lossNoun } from './words.js';

/** The term for each outcome, in sentences and tables alike. */
export const outcomeTerms: Readonly<Record<Outcome, string>> = {
  held: 'held',
  noMargin: 'no margin',
  failed: 'failed',
  notTested: 'not tested',
};

/** Words the outcome of a whole test, with the case that decides it. */
export function describeOutcome(result: Result, { outcome, cellIndex }: StressVerdict): string {
  const measured = result.cells[cellIndex ?? -1];
  if (measured === undefined)
    return `Not tested: the run ${resultFindings(result, 'command')[0]?.what ?? 'tested no setting under all loads'}.`;
  const judged = judgeCase(measured);
  const { system } = measured.cell;
  const rivals = settingsOf(result.cells.map(judgeCase)).filter(
    ({ cases }) => cases[0]?.measured.cell.system?.name === system?.name,
  );
  const failures = rivals.map(({ cases }) => cases.filter((each) => each.outcome === 'failed'));
  const isDefective = caseFindings(measured, 'command').length > 0;
  if (rivals.length > 1 && !isDefective && failures.every((cases) => cases.length > 0))
    return describeFailures(failures);
  // A long load comes last, so that it pushes the advice down by as little as possible.
  const setting = describeSetting(measured);
  const subject = system?.name ?? 'the cluster';
  const load = describeLoad(measured);
  switch (outcome) {
    case 'held':
      return `Held: ${setting}, ${subject} held ${load} (${describeFigures(measured)})${caveatOf(judged)}.`;
    case 'noMargin':
      return `No margin: ${setting}, ${subject} held ${load} (${describeCount(measured)}), but ${whyNoMargin(judged)}.`;
    case 'failed':
      return `Failed: ${setting}, ${subject} did not hold ${load} (${whyFailed(judged)}).`;
    case 'notTested':
      return `Not tested: ${setting}, the case ${load} ${caseFindings(measured, 'command')[0]?.what ?? predicateOf(judged)}.`;
  }
}

/** Words the outcome of one case with its reason and its count, such as `failed, 2 false elections in 20 s`. */
export function describeCase(measured: CellResult): string {
  const judged = judgeCase(measured);
  const term = outcomeTerms[judged.outcome];
  if (holds(judged) || judged.reason === 'unstable') return `${term}, ${describeCount(measured)}`;
  const count = falseElectionsOf(measured).count > 0 ? `; ${describeCount(measured)}` : '';
  return `${term}, ${predicateOf(judged)}${count}`;
}

/** Words the count of a case, such as `2 false elections in 20 s` or `at least 1 interruption in 10 s`. */
export function describeCount(measured: CellResult): string {
  const { count, counting } = falseElectionsOf(measured);
  const time = inObservedTime([measured]);
  const text = `${counted(count, lossNoun([measured]))}${time}`;
  if (counting === 'exact') return text;
  if (count > 0) return `at least ${text}`;
  return counting === 'polled' ? `no interruption seen${time}` : `${lossNoun([measured])}s unknown`;
}

/** Says in a clause why a case has the outcome `noMargin`. */
export function whyNoMargin({ measured, reason, gapShare }: JudgedCase): string {
  if (reason === 'avertedElection' || gapShare === null) return 'a follower timed out';
  const verb = gapShare === falseElectionsOf(measured).longestGapShare ? 'reached' : 'can reach';
  const limit = toleratedShare(measured.cell.cluster);
  const check = limit < 1 ? `, and a leader can step down at ${Math.round(100 * limit)} %` : '';
  return `a heartbeat gap ${verb} ${Math.round(100 * gapShare)} % of the timeout${check}`;
}

/** Words swept options as the end of a phrase, such as ` with design=etcd, nodes=3`, or returns nothing. */
export function withOptions(options: SweptValues): string {
  const words = Object.entries(options).map(([name, value]) => {
    if (name === 'system') return String(value);
    return `${name === 'electionTimeoutMs' ? 'timeout' : name}=${value ?? 'none'}`;
  });
  return words.length === 0 ? '' : ` with ${words.join(', ')}`;
}

/**
 * Words a test in which every setting failed, and blames none of them.
 * @param failures The failed cases of each setting.
 */
function describeFailures(failures: readonly (readonly JudgedCase[])[]): string {
  const all = failures.flat();
  const common = all.findLast(({ load }) =>
    failures.every((cases) => cases.some((each) => each.load === load)),
  );
  const shown = all.filter(({ load }) => common === undefined || load === common.load);
  const loads = new Set(shown.map(({ measured }) => describeLoad(measured)));
  const mildest = shown.reduce((a, b) =>
    falseElectionsOf(b.measured).count < falseElectionsOf(a.measured).count ? b : a,
  );
  const best = new Set(shown.map(whyFailed)).size > 1 ? 'at best, ' : '';
  const subject = mildest.measured.cell.system?.name;
  return `Failed: every setting${subject === undefined ? '' : ` of ${subject}`} failed ${[...loads].join(' or ')} (${best}${whyFailed(mildest)}).`;
}

function describeLoad({ cell }: CellResult): string {
  let load = cell.contention ?? 'none';
  // With `none`, the user may have run a load of their own.
  if (load === 'none') return 'without an injected load';
  // The folders of a file of pauses would push the advice out of the first lines.
  for (const { name } of cell.pauseFiles ?? []) load = load.replaceAll(name, () => basename(name));
  return `under ${load}`;
}

/** Names the timeout and any other swept option of a case. */
function describeSetting({ cell }: CellResult): string {
  const { adaptiveTimeout, electionTimeoutMs } = cell.cluster;
  const timeout = adaptiveTimeout
    ? 'an adaptive timeout'
    : `a timeout of ${electionTimeoutMs.toLocaleString('en')} ms`;
  const named = new Set(['contention', 'electionTimeoutMs', 'system']);
  // The design determines the profile.
  if (cell.varied?.['design'] !== undefined) named.add('profile');
  const others = Object.entries(cell.varied ?? {}).filter(([name]) => !named.has(name));
  return `at ${timeout}${withOptions(Object.fromEntries(others))}`;
}

function describeFigures(measured: CellResult): string {
  const delaysMs = measured.runs.flatMap(({ clients }) => clients?.latency?.p99Ms ?? []);
  const count = describeCount(measured);
  return delaysMs.length === 0 ? count : `${count}, write p99 ${inMs(Math.max(...delaysMs))}`;
}

function caveatOf({ measured, limitation }: JudgedCase): string {
  if (limitation !== null) return `, but ${describeLimitation(limitation, 'the load')}`;
  return falseElectionsOf(measured).counting === 'polled' ? ', but polling can miss interruptions' : '';
}

function whyFailed(judged: JudgedCase): string {
  return judged.reason === 'unstable' ? describeCount(judged.measured) : `it ${predicateOf(judged)}`;
}

function predicateOf({ reason }: JudgedCase): string {
  if (reason === null || reason === 'longGap' || reason === 'avertedElection') return 'held';
  return caseRules[reason].what;
}
