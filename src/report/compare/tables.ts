/** The tables of a comparison: all figures of one case, and the main figures of several. */
import { isUndecided } from '../../lab/comparison/judge.js';
import type { Comparison } from '../../lab/comparison/compare.js';
import type { ComparedCells, ComparedFigure } from '../../lab/comparison/compared.js';
import { specOf } from '../../lab/comparison/figures.js';
import type { Table } from '../../lab/comparison/sample-table.js';
import type { RateUnit } from '../../lab/result/figures/observed-time.js';
import { say, type Block } from '../blocks.js';
import { counted, formatDifference, formatSigned, digits, phaseWords } from '../words.js';
import { countsOf, inUnit, isRate, unitOf } from './rates.js';

const columns = ['first', 'second', 'difference', 'verdict'];

/** Lists the figures of a case. A terminal shows the campaign, and those that decide or have changed. */
export function caseTable(compared: ComparedCells, table: Table, unit: RateUnit): Block {
  const { a, b, sampled, figures, distanceP } = compared;
  return {
    type: 'table',
    head: [sampled === 'run' ? '' : 'ms', ...columns],
    rows: figures
      .filter((figure, at) => at === 0 || !isEmptyRow(figure))
      .map((figure) => [labelOf(figure, compared, unit), ...valuesOf(figure, table, unit)]),
    pageOnlyParts: figures
      .filter((figure) => !isMain(figure) && figure.shown === 'none')
      .map((figure) => labelOf(figure, compared, unit)),
    note: [
      describeSamples(compared),
      ...countNote(figures.filter(isMain)),
      ...undecidingNote(figures),
      ...omittedFaults(figures, a.samples, b.samples),
    ].join(' '),
    // On a real machine, drift alone makes the distributions of identical setups differ.
    glossary:
      distanceP === null || a.cell.engine !== 'simulation'
        ? ''
        : `The two latency distributions ${distanceP < 0.01 ? 'differ' : 'do not differ'} significantly.`,
  };
}

/** Lists the cases under each figure: all under their first one, and under another only those that need a look. */
export function overviewTable({ cells, tables }: Comparison): Block {
  const unit = unitOf({ tables });
  const groups = new Map<string, string[][]>();
  for (const [at, each] of cells.entries())
    for (const figure of shownOf(each)) {
      const label = labelOf(figure, each, unit);
      const row = [each.b.cell.name || each.a.cell.name, ...valuesOf(figure, tables[at] as Table, unit)];
      groups.getOrInsert(label, []).push(row);
    }
  return {
    type: 'table',
    head: [cells.every(({ sampled }) => sampled === 'run') ? '' : 'Times in ms', ...columns],
    rows: [...groups].flatMap(([label, rows]) => [[`${label}:`, ...columns.map(() => '')], ...rows]),
    note: [
      ...new Set(cells.map(describeSamples)),
      ...countNote(cells.flatMap(shownOf)),
      ...undecidingNote(cells.flatMap(({ figures }) => figures.filter(isMain))),
    ].join(' '),
  };
}

/** Whether a figure has regressed although its confidence interval includes 0. */
export function isOnlyDoubled({ regressed, shown }: ComparedFigure): boolean {
  return regressed && shown !== 'worse';
}

function countNote(figures: readonly ComparedFigure[]): string[] {
  return figures.some((each) => isRate(each) && each.a + each.b > 0)
    ? ['Each rate is followed by its count.']
    : [];
}

function undecidingNote(figures: readonly ComparedFigure[]): string[] {
  return figures.some(({ decides, shown }) => !decides && shown !== 'none')
    ? ['A verdict in parentheses decides nothing.']
    : [];
}

function isMain({ figure }: ComparedFigure): boolean {
  return figure === 'campaign' || specOf(figure).decides !== null;
}

function needsAttention(compared: ComparedFigure): boolean {
  const { figure, shown, regressed } = compared;
  if (!isMain(compared) || isEmptyRow(compared)) return false;
  return (
    shown !== 'none' || regressed || isUndecided(compared) || ['unelected', 'unanswered'].includes(figure)
  );
}

function describeSamples({ a, b, sampled, turns }: ComparedCells): string {
  return `${sampled === 'run' ? 'Means of ' : ''}${counted(a.samples, sampled)} vs. ${b.samples.toLocaleString('en')}${turns === 1 ? '' : `, in ${turns} alternating rounds`}.`;
}

/** Counts the faults that have no time to compare, from their share of all faults. */
function omittedFaults(figures: readonly ComparedFigure[], faultsA: number, faultsB: number): string[] {
  return figures.flatMap(({ figure, a, b }) => {
    if (a + b === 0) return [];
    const counts = `${Math.round(a * faultsA)} vs. ${counted(Math.round(b * faultsB), 'fault')}`;
    if (figure === 'unelected') return `Left out of the times: ${counts} without a leader.`;
    return figure === 'unanswered' ? `Left out of the write outage: ${counts} without a later write.` : [];
  });
}

/** A row says nothing if it is 0 on both sides, or if it does not decide and is the same constant on both. */
function isEmptyRow({ a, b, decides, interval }: ComparedFigure): boolean {
  return (a === 0 && b === 0) || (!decides && interval?.every((bound) => Math.abs(bound) < 1e-9) === true);
}

/** Says how much of the difference remains without the stalled elections. A terminal shows that after a regression. */
export function stallEffect({ a, b, undisturbed, figures }: ComparedCells): Block[] {
  if (a.disturbed + b.disturbed === 0) return [];
  const rest = undisturbed?.interval
    ? `Excluding those, the mean differs by ${formatDifference(undisturbed)} ms`
    : 'Too few other elections remain to separate out their effect';
  const text = `Machine stalls affected ${a.disturbed} of the first result's elections and ${b.disturbed} of the second's. ${rest}.`;
  return [{ ...say(text), pageOnly: !figures.some(({ regressed }) => regressed) }];
}

const phaseLabels: Partial<Record<ComparedFigure['figure'], string>> = phaseWords;

/** All figures of runs are means, which the note of the table says. */
function labelOf({ figure, statistic }: ComparedFigure, { sampled }: ComparedCells, unit: RateUnit): string {
  const words = phaseLabels[figure] ?? specOf(figure).label;
  if (isRate({ figure })) return `${words} per ${unit.name}`;
  return sampled === 'run' ? words : `${words}, ${statistic}`;
}

function valuesOf(compared: ComparedFigure, table: Table, unit: RateUnit): string[] {
  const figure = isRate(compared) ? inUnit(compared, unit) : compared;
  const counts = isRate(figure) ? countsOf(figure, table) : [];
  const isExcused = !figure.decides && specOf(figure.figure).decides !== null;
  const verdict = verdictOf(figure);
  return [
    ...[figure.a, figure.b].map(
      (value, side) => `${digits(value)}${counts[side] ? ` (${counts[side]})` : ''}`,
    ),
    table.isExact && table.sampled === 'run' ? formatSigned(figure.difference) : formatDifference(figure),
    verdict && !figure.decides ? `(${verdict})` : verdict || (isExcused ? 'not judged' : ''),
  ];
}

function verdictOf(figure: ComparedFigure): string {
  if (isOnlyDoubled(figure)) return 'doubled';
  if (figure.shown === 'worse' && figure.decides && !figure.regressed) return 'tolerated';
  return figure.shown === 'none' ? '' : figure.shown;
}

function shownOf({ figures }: ComparedCells): ComparedFigure[] {
  return figures.filter((one, at) => at === 0 || needsAttention(one));
}
