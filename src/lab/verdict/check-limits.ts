/** Checks a result against the limits of `--fail-above`, and words the verdict. */
import { inMs, latencyInMs, listed } from '../../base/text/format.js';
import { isStressCase } from '../model/cell.js';
import { isTimed, type Election } from '../result/format/election.js';
import { asksForStability, falseElectionsOf } from '../result/figures/false-elections.js';
import { withLabels } from '../result/cases/labels.js';
import { measuredFaults } from '../result/figures/latency.js';
import { isSkipped } from '../result/figures/loads.js';
import { disturbedFaults, expectsIdleMachine } from '../result/figures/machine-stalls.js';
import type { CellResult, Result } from '../result/format/result.js';
import type { CaseFindingType, Check } from './finding-types.js';
import { caseFindings, hasFinding, resultFindings, type Finding } from './findings.js';
import { limitedValue } from './limited-values.js';
import type { Limit } from './limits.js';
import { reservationOf } from './reservations.js';
import { sampleShortage } from './sample-sizes.js';
import { caseNoun, describeLimitation, lossNoun } from './words.js';
import { inObservedTime, rateUnitOf } from '../result/figures/observed-time.js';

/** One sentence of a verdict. */
export interface Sentence {
  readonly text: string;
  readonly tone: 'good' | 'warning' | 'bad';
  /** The reason of the finding that `text` names. A command leaves it to its report. */
  readonly reason?: string | null;
  /** The findings that a caveat describes for all cases. */
  readonly covers?: readonly Finding['type'][];
}

/** Returns whether all cases are within all limits, and the sentences that say so. No limits give no sentences. */
export function checkLimits(
  result: Result,
  limits: readonly Limit[],
): { passed: boolean; sentences: Sentence[] } {
  if (limits.length === 0) return { passed: true, sentences: [] };
  const { cells: all, complete } = withLabels(result);
  // A default load that was skipped has no figures, and fails nothing.
  const cells = all.filter((measured) => measured.cell.isDefaultLoad !== true || !isSkipped(measured));
  const limitsCount = limits.some(({ figure }) => figure === 'falseElections');
  const checks: Check[] = ['limits'];
  for (const { figure } of limits) checks.push(figure === 'falseElections' ? 'countLimits' : 'latencyLimits');
  const sentences: Sentence[] = [];
  const sound: CellResult[] = [];
  for (const measured of cells) {
    // A load may have had no time to take effect in a run that ended early, which is the reason to name then.
    const finding = caseFindings(measured, ...checks).find(({ type }) => complete || type !== 'noEffect');
    if (finding === undefined) sound.push(measured);
    else
      sentences.push({
        ...failureSentence(`The limits are not met, because the ${caseNoun(measured)} ${finding.what}.`),
        reason: finding.reason,
      });
  }
  const [ofResult] = resultFindings(result, ...checks);
  const canPass = ofResult === undefined && sound.length === cells.length;
  for (const limit of limits) {
    const exceeded = sound.flatMap((measured) => whyNotMet(limit, measured) ?? []);
    sentences.push(...(exceeded.length === 0 && canPass ? [withinLimit(limit, cells)] : exceeded));
  }
  if (sentences.some(({ tone }) => tone === 'bad')) return { passed: false, sentences };
  if (ofResult !== undefined)
    return {
      passed: false,
      sentences: [failureSentence(`The run ${ofResult.what}, so it does not meet the limits.`)],
    };
  return { passed: true, sentences: [...sentences, ...loadCaveats(cells, limitsCount)] };
}

/** Marks a reason why a verdict fails. */
export function failureSentence(text: string): Sentence {
  return { text: `✗ ${text}`, tone: 'bad' };
}

/** Words a limit that a case exceeds or has too few samples for, or returns null if the case meets it. */
function whyNotMet(limit: Limit, measured: CellResult): Sentence | null {
  const value = limitedValue(measured, limit);
  // More samples can outweigh one slow outlier, but they do not excuse a fault or a write that never ended.
  const shortage = value === Infinity ? null : sampleShortage(measured, limit);
  if (value <= limit.max && shortage === null) return null;
  const subject = nameOf(limit, [measured]);
  const where = measured.cell.name === '' ? '' : ` (${measured.cell.name})`;
  if (Number.isNaN(value)) return failureSentence(`${subject} was not measured${where}.`);
  const [shown, max] = formatApart(limit, value, measured);
  if (value <= limit.max)
    return failureSentence(
      `${subject} of ${shown} does not confirm the limit of ${max}${where}. ${shortage}`,
    );
  const caveat = shortage === null ? '' : ` ${shortage}`;
  return failureSentence(
    `${subject} of ${shown} exceeds the limit of ${max}${where}.${caveat}${stallNote(limit, measured)}`,
  );
}

/** Says so if a case would meet the limit without the elections that a stall of the machine affected. */
function stallNote(limit: Limit, measured: CellResult): string {
  if (!expectsIdleMachine(measured)) return '';
  // No stall excuses a fault without a leader.
  const stalled = new Set<Election>(disturbedFaults(measured).filter(isTimed));
  const quiet = { ...measured, elections: measured.elections.filter((election) => !stalled.has(election)) };
  const value = limitedValue(quiet, limit);
  return measuredFaults(quiet).length > 0 && value <= limit.max
    ? ` Only stalled elections exceed it: without the ${stalled.size} that a machine stall affected, it is ${inMs(value)}.`
    : '';
}

/** Words a limit that all cases meet, with what their samples leave open. */
function withinLimit(limit: Limit, cells: readonly CellResult[]): Sentence {
  const values = cells.map((measured) => limitedValue(measured, limit));
  const worst = Math.max(...values);
  const [shown, max] = formatApart(limit, worst, cells[values.indexOf(worst)] as CellResult);
  const where = cells.length > 1 ? ', in the worst case,' : '';
  const text = `✓ ${nameOf(limit, cells)} of ${shown}${where} is within the limit of ${max}`;
  const unit = rateUnitOf(cells);
  const reservations = cells.map((measured) => reservationOf(measured, limit, unit));
  const [weakest] = reservations.filter((each) => each !== null).toSorted((a, b) => b.doubt - a.doubt);
  if (weakest === undefined) return { text: `${text}.`, tone: 'good' };
  // The reservation may concern another case than the one with the worst value.
  const isShared = reservations.every((each) => each?.text === weakest.text);
  const which = isShared ? '' : `in the case "${cells[reservations.indexOf(weakest)]?.cell.name}", `;
  return { text: `${text}, but ${which}${weakest.text}.`, tone: 'warning' };
}

/** Qualifies limits that were met. The report has the reasons and the remedies, so these sentences are short. */
function loadCaveats(cells: readonly CellResult[], limitsCount: boolean): Sentence[] {
  const loaded = cells.filter(({ cell }) => (cell.contention ?? 'none') !== 'none');
  const idle = loaded.filter(({ runs }) => runs.some(({ exerted }) => !exerted)).map(({ cell }) => cell.name);
  const caveats: Omit<Sentence, 'tone'>[] = [];
  if (idle.length > 0)
    caveats.push({
      text: `The contention did not take effect in every run of ${listed(idle)}, so the limits prove less there.`,
      covers: ['idleRun', 'unusedQuota'],
    });
  // A shared pause hides false elections, but clients feel it in full.
  const types: CaseFindingType[] = limitsCount
    ? ['unrecordedLoad', 'leftLeader', 'missedLongestPause', 'sharedPause', 'commandQuota']
    : ['unrecordedLoad', 'leftLeader', 'missedLongestPause'];
  // The report of `stress` says itself what a load on followers leaves open.
  if (limitsCount && loaded.some((each) => asksForStability(each) && !isStressCase(each.cell)))
    types.push('followersOnly');
  for (const type of types) {
    const affected = (loaded.length > 0 ? loaded : cells).filter((each) => hasFinding(each, type));
    const loads = [...new Set(affected.map(({ cell }) => cell.contention ?? 'none'))];
    if (loads.length > 0)
      caveats.push({
        text: `The limits prove less, because ${describeLimitation(type, listed(loads))}.`,
        covers: [type],
      });
  }
  return caveats.map((caveat) => ({ ...caveat, tone: 'warning' }));
}

function nameOf(limit: Limit, cells: readonly CellResult[]): string {
  if (limit.figure === 'latency')
    return `${limit.isCampaign ? 'Campaign' : 'Election latency'} ${limit.name}`;
  if (limit.figure === 'ofRuns') return limit.subject;
  return `The ${lossNoun(cells)} ${limit.per !== null ? 'rate' : 'count'}`;
}

/** Formats a value and its limit, with more digits if a value above the limit would look equal to it. */
function formatApart(limit: Limit, value: number, measured: CellResult): [value: string, max: string] {
  if (limit.figure === 'falseElections') {
    const unit = limit.per === null ? '' : ` per ${limit.per}`;
    const factor = limit.per === 'hour' ? 60 : 1;
    const shown = factor * value;
    const basis =
      limit.per === null
        ? inObservedTime([measured], 'all')
        : `${unit} (${falseElectionsOf(measured).count}${inObservedTime([measured])})`;
    return [
      `${Number(shown < 0.1 ? shown.toPrecision(2) : shown.toFixed(2))}${basis}`,
      `${Number((factor * limit.max).toPrecision(6))}${unit}`,
    ];
  }
  const isClose = value > limit.max && inMs(value) === inMs(limit.max);
  return [
    isClose ? `${Number(value.toFixed(3))} ms` : latencyInMs(value),
    `${Number(limit.max.toFixed(3))} ms`,
  ];
}
