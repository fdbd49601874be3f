/**
 * The ablation report: compares election latency with all protocol features against runs with one feature
 * toggled.
 */
import { situations } from '../../lab/core-simulator/situations.js';
import { isFaultInduced } from '../../lab/result/format/election.js';
import { hasKeptLeader } from '../../lab/result/figures/kept-leader.js';
import type { CellResult, JudgedSituation, Result } from '../../lab/result/format/result.js';
import { differenceOf, type Difference } from '../../lab/result/statistics/difference.js';
import { caseFindings } from '../../lab/verdict/findings.js';
import { inMs, listed } from '../../base/text/format.js';
import { resultAlerts } from '../findings/alerts.js';
import { onPage, say, type Block, type Report } from '../blocks.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, describeFault, unelectedAlert } from '../setup/conditions.js';
import { missingQuality } from '../../lab/sweep/exclusions.js';
import { byTime, unstableCases } from '../shared.js';
import { counted, formatDifference, digits } from '../words.js';

export function ablationReport(result: Result): Report {
  const { cells, complete } = result;
  const title = 'Ablation: effect of each protocol feature on election latency';
  const [full, ...others] = cells;
  const incomplete = complete ? [] : cells.filter((each) => isIncomplete(each) && !hasKeptLeader(each));
  const finished = others.filter((side) => !incomplete.includes(side));
  const parts = incomplete.length === 0 ? '' : `Incomplete: ${namesOf(incomplete)}. `;
  const missing = resultAlerts(
    result,
    ['endedEarly'],
    `${parts}Not every feature was tested in the failure scenarios.`,
  );
  if (full === undefined || incomplete.includes(full) || finished.length === 0)
    return {
      title,
      cells,
      blocks: [...missing, say('Ended before any feature was fully measured.', 'answer')],
    };
  const sides = finished.flatMap((side) => variantOf(full, side) ?? []);
  const isKept = hasKeptLeader(full);
  const open = isKept ? [] : finished.filter((each) => !sides.some(({ side }) => side === each));
  const rows = isKept
    ? finished.filter((each) => !hasKeptLeader(each)).map((each) => rowOf(each, ''))
    : sides.filter(isSignificant).map((each) => rowOf(each.side, formatDifference(each)));
  const head = ['Election latency, ms', 'p50', 'max', 'mean', 'difference (95 % CI)'];
  return {
    title,
    cells,
    blocks: [
      ...missing,
      ...unelectedAlert(result),
      say(
        isKept
          ? 'With all features, the leader stayed. The table lists the variants that lost it.'
          : headline(sides, complete),
        'answer',
      ),
      say(describeFault(cells), 'quiet'),
      ...noteOmittedFaults(
        [{ type: 'table', head, rows: [rowOf(full, ''), ...rows], ...notesOf(sides, open) }],
        cells,
      ),
      ...unstableCases(cells),
      ...situationsTable(full, others),
      ...conditions(result),
    ],
  };
}

/** Whether a case of an interrupted experiment has, or may have, fewer elections than were requested. */
function isIncomplete({ cell, elections }: CellResult): boolean {
  return elections.filter(isFaultInduced).length < (cell.elections ?? Infinity);
}

/** A case, and the difference between its mean latency and the baseline's. */
interface Variant extends Difference {
  readonly side: CellResult;
  readonly interval: NonNullable<Difference['interval']>;
}

/** Returns null if there are too few elections. */
function variantOf(full: CellResult, side: CellResult): Variant | null {
  const [a = [], b = []] = [full, side].map((each) => byTime(each.elections).map((won) => won.electedMs));
  if (a.length === 0 || b.length === 0) return null;
  const { interval, ...difference } = differenceOf(a, b, 'mean', 0.95);
  return interval && { ...difference, interval, side };
}

function isSignificant({ interval: [from, to] }: Variant): boolean {
  return from * to > 0;
}

function headline(sides: readonly Variant[], complete: boolean): string {
  if (sides.length === 0) return 'There are too few elections to measure the effect of any feature.';
  const largest = sides
    .filter(isSignificant)
    .toSorted((a, b) => Math.abs(b.difference) - Math.abs(a.difference))
    .map(describeEffect);
  if (largest.length === 0)
    return `No feature${complete ? '' : ' that was fully measured'} changed election latency significantly.`;
  return `Mean election latency is ${listed(largest.slice(0, 3))}.`;
}

function describeEffect({ side, difference: ms }: Variant): string {
  const findings = caseFindings(side, 'ranking');
  const mark = findings.length === 0 ? '' : ` (un${missingQuality(findings)})`;
  return `${inMs(Math.abs(ms))} ${ms < 0 ? 'lower' : 'higher'} ${side.cell.name}${mark}`;
}

/** Accounts for the variants that have no row. Only the page names those without a significant effect. */
function notesOf(sides: readonly Variant[], open: readonly CellResult[]): { note: string; glossary: string } {
  const same = sides.filter((side) => !isSignificant(side));
  const maxMs = Math.max(...same.flatMap(({ interval }) => interval.map(Math.abs)));
  const note = [
    ...(same.length === 0 ? [] : [`No significant difference (likely under ${inMs(maxMs)}): ${counted(same.length, 'variant')}.`]), // prettier-ignore
    ...(open.length === 0 ? [] : [`Too few elections to tell: ${namesOf(open)}.`]),
  ].join(' ');
  const unlisted = same.length === 0 ? '' : ` Not listed: ${namesOf(same.map(({ side }) => side))}.`;
  return { note, glossary: `Differences are between means.${unlisted}` };
}

function namesOf(cells: readonly CellResult[]): string {
  return listed(cells.map(({ cell }) => cell.name));
}

function rowOf({ cell, summary: { electedMs } }: CellResult, difference: string): string[] {
  return [cell.name, ...[electedMs?.p50, electedMs?.max, electedMs?.mean].map(digits), difference];
}

/**
 * Lists the failure scenarios whose outcome differs from the baseline. Most features matter in only one or two.
 */
function situationsTable(full: CellResult, others: readonly CellResult[]): Block[] {
  const baseline = new Map(full.summary.situations.map((situation) => [situation.name, situation]));
  const open = others.filter(({ summary }) => summary.situations.length === 0);
  const rows = others.flatMap(({ cell, summary }) =>
    summary.situations.flatMap((situation) => {
      const change = describeChange(situation, baseline.get(situation.name));
      return change === null ? [] : [[cell.name, situation.name, change, situation.termSteps.toFixed(0)]];
    }),
  );
  if (rows.length === 0) return [];
  const kept = full.summary.situations.filter(({ outcome }) => outcome === 'recover').length;
  const where = `${kept} of ${counted(baseline.size, 'scenario')}`;
  const untested = open.length === 0 ? '' : ` Not tested: ${namesOf(open)}.`;
  const note = `With all features, the cluster reaches a stable leader in ${where}.${untested}`;
  const shapes = situations
    .filter(({ name }) => baseline.has(name))
    .map(({ name, shape }) => [name, shape] as const);
  const head = ['Variant', 'scenario', 'outcome', 'new terms'];
  const facts = [...new Set(rows.map(([, , outcome = '']) => outcome))].map((outcome) => {
    const names = rows.flatMap(([name = '', , own]) => (own === outcome ? name : []));
    return [outcome, [...new Set(names)].join(', ')] as const;
  });
  return [
    {
      type: 'heading',
      text: `What changes in ${counted(baseline.size, 'failure scenario')}, such as a flapping link or a lost vote`,
    },
    { type: 'facts', facts },
    say(note, 'quiet'),
    ...onPage({ type: 'table', head, rows }, { type: 'facts', facts: shapes }),
  ];
}

/** A scenario has few runs, so only a recovery that takes this many times as long counts as slower. */
const slowerFactor = 1.5;

/** Describes how a scenario ends differently from the baseline, or returns null if it does not. */
function describeChange(situation: JudgedSituation, baseline: JudgedSituation | undefined): string | null {
  const outcome = describeOutcome(situation);
  if (baseline === undefined || outcome !== describeOutcome(baseline)) return outcome;
  const ms = situation.stableAfterMs ?? 0;
  const baselineMs = baseline.stableAfterMs ?? 0;
  const isSlower = baseline.elections >= 1 && ms > slowerFactor * baselineMs;
  return isSlower ? `new leader ${inMs(ms - baselineMs)} later` : null;
}

function describeOutcome({ outcome, elections }: JudgedSituation): string {
  if (outcome === 'deadlock') return 'no node can commit';
  if (outcome === 'livelock') return 'leaders keep changing';
  return elections < 0.5 ? 'the leader stays' : 'one leader change';
}
