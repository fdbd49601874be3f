/** The table of the `stress` report, with one row for each case. */
import { isSimulatedControl } from '../../lab/model/cell.js';
import { appliesTo, runFigures, valueInCase } from '../../lab/result/figures/run-figures.js';
import { holds } from '../../lab/verdict/case-verdict.js';
import { outcomeTerms } from '../../lab/verdict/outcome-words.js';
import { faultsHide } from '../../lab/verdict/words.js';
import { formatRate } from '../../base/text/format.js';
import type { Block } from '../blocks.js';
import { areSystems, eventOf, formatCount, hiddenGapMs, isTested, type Contended } from './cases.js';
import { acknowledgedShare, formatShare } from './clients.js';
import { timeoutOption, type Grid } from './grid.js';
import { hadSharedPause } from './loads.js';
import { digits, formatValue, optionWords } from '../words.js';

/** A column of the table of figures. Without `isKept`, it is left out if it is 0 or empty in every case. */
interface Column {
  readonly head: string;
  readonly meaning: string;
  readonly textOf: (judged: Contended) => string;
  readonly isKept?: true;
  /** Whether a terminal omits the column always, or only if the rows would not fit its width. */
  readonly omitted?: 'always' | 'ifTooWide';
}

/** How the columns of some figures differ from a plain number, by the name of the figure's column in a CSV. */
const layouts: Readonly<Record<string, Partial<Column>>> = {
  falseElections: { textOf: countOf, isKept: true },
  interruptions: { textOf: countOf, isKept: true },
  writeP50Ms: { omitted: 'ifTooWide' },
  writeMaxMs: { omitted: 'always' },
  longestWaitMs: { omitted: 'always' },
  writesAcknowledged: { textOf: acknowledged },
  writesFailed: { isKept: true },
  saved: { omitted: 'always' },
  nearMisses: { omitted: 'always' },
  longestGapShare: { textOf: longestGap, meaning: 'A timeout need not cause an election.' },
  withoutLeaderMs: { omitted: 'always' },
  cpuPercent: { isKept: true, omitted: 'ifTooWide' },
  throttledPercent: { omitted: 'ifTooWide' },
};

const recoveryColumn: Column = {
  head: 'recovery p50, ms',
  meaning: 'Recovery p50: the election latency after the load had ended.',
  textOf: ({ of }) => digits(of.summary.recoveredMs?.p50),
};

const outcomeColumn: Column = {
  head: 'outcome',
  meaning: '',
  textOf: ({ outcome }) => outcomeTerms[outcome],
};

function columnsOf(cells: readonly Contended[]): Column[] {
  const columns: Column[] = [];
  for (const figure of runFigures) {
    if (figure.table === null || !cells.some(({ of }) => appliesTo(figure, of))) continue;
    const { head, meaning = '' } = figure.table;
    const format = head.endsWith('%') ? formatPercent : digits;
    const textOf = (judged: Contended): string => format(valueInCase(figure, judged.of));
    columns.push({ head, meaning, textOf, ...layouts[figure.column] });
  }
  return columns;
}

/** Formats a percentage without its unit. An unknown one gives an empty string. */
export function formatPercent(value: number | null): string {
  if (value === null) return '';
  return value > 0 && value < 0.1 ? '<0.1' : formatRate(value);
}

/** Tabulates the figures of each case. A terminal gets those that the verdict rests on. */
export function figureTable(cells: readonly Contended[], grid: Grid | null): Block {
  const columns = [...columnsOf(cells), recoveryColumn, outcomeColumn].filter((column) =>
    isShown(column, cells),
  );
  // A narrow page shows the first columns without scrolling.
  columns.sort((a, b) => Number(a.omitted === 'always') - Number(b.omitted === 'always'));
  const unknown = areSystems(cells) ? '–' : '';
  const figuresOf = (judged: Contended): string[] => columns.map(({ textOf }) => textOf(judged) || unknown);

  const head = ['Contention'];
  if (grid !== null) head.push(headOf(grid.option));
  head.push(...columns.map((column) => column.head));
  const rows = rowsOf(cells, grid, figuresOf);
  const pageOnlyParts = pageOnlyHeads(columns, cells, head, rows);
  const glossary = glossaryOf(columns, cells);
  const isMajor = (column: Column): boolean => column === outcomeColumn || column.textOf === countOf;
  const minorColumns = columns.filter((column) => !isMajor(column)).map((column) => column.head);
  const table: Block = { type: 'table', head, rows, pageOnlyParts, minorColumns, glossary };
  const notes = notesOf(columns, cells);
  return notes.length === 0 ? table : { ...table, note: notes.join(' ') };
}

function isShown({ textOf, isKept }: Column, cases: readonly Contended[]): boolean {
  if (isKept) return true;
  return cases.map(textOf).some((text) => text !== '' && text !== '0');
}

function rowsOf(
  cases: readonly Contended[],
  grid: Grid | null,
  figuresOf: (judged: Contended) => string[],
): string[][] {
  if (grid === null) return cases.map((judged) => [judged.name, ...figuresOf(judged)]);
  const rows: string[][] = [];
  for (const gridRow of grid.rows) {
    const group: string[][] = [];
    for (const [at, judged] of gridRow.cases.entries()) {
      if (judged === undefined || !cases.includes(judged)) continue;
      const value = formatValue(grid.values[at] ?? null);
      group.push([gridRow.label, value, ...figuresOf(judged)]);
    }
    const areControls = gridRow.cases.every((each) => each && isSimulatedControl(each.of.cell));
    if (areControls) rows.push(...mergedIfEqual(group));
    else rows.push(...group);
  }
  return rows;
}

/** Simulated controls often have the same figures for every value of an option, and then share one row. */
function mergedIfEqual(rows: readonly string[][]): string[][] {
  const [firstRow = []] = rows;
  const [label] = firstRow;
  const figures = firstRow.slice(2);
  const areEqual = rows.length > 1 && rows.every((row) => String(row.slice(2)) === String(figures));
  if (!areEqual) return [...rows];
  return [[`${label} (${rows.length} cases)`, '', ...figures]];
}

/** Returns the heads of the columns that a terminal omits. */
function pageOnlyHeads(
  columns: readonly Column[],
  cases: readonly Contended[],
  head: readonly string[],
  rows: readonly string[][],
): string[] {
  const omitted: string[] = [];
  for (const column of columns) {
    // The share of acknowledged writes says nothing unless a write failed.
    const saysNothing =
      column.textOf === acknowledged && cases.every(({ runs }) => acknowledgedShare(runs) === 1);
    if (column.omitted === 'always' || saysNothing) omitted.push(column.head);
  }
  for (const column of columns) {
    if (column.omitted === 'ifTooWide' && widthOf(head, rows, omitted) > 80) omitted.push(column.head);
  }
  return omitted;
}

/** Returns the width that a table needs if only its head wraps. */
function widthOf(head: readonly string[], rows: readonly string[][], omitted: readonly string[]): number {
  const spacing = 2;
  let width = 0;
  for (const [at, name] of head.entries()) {
    if (omitted.includes(name)) continue;
    const texts = [...name.split(' '), ...rows.map((row) => row[at] ?? '')];
    width += spacing + Math.max(...texts.map(({ length }) => length));
  }
  return width - spacing;
}

function glossaryOf(columns: readonly Column[], cases: readonly Contended[]): string {
  const sentences = columns.map(({ meaning }) => meaning).filter((text) => text !== '');
  if (!areSystems(cases)) sentences.push(...hiddenGapNote(cases));
  if (hasFaults(cases)) {
    const clusterFigures = areSystems(cases) ? '' : ' and the time without a leader, but not in the gaps';
    sentences.push(`The injected faults count in the client figures${clusterFigures}.`);
  }
  return sentences.join(' ');
}

/** Explains the signs that the table shows. */
function notesOf(columns: readonly Column[], cases: readonly Contended[]): string[] {
  const notes: string[] = [];
  if (columns.some(({ textOf }) => textOf === longestGap))
    notes.push('Gap: between heartbeats, in % of the timeout.');
  if (cases.filter(isTested).some(isLowerBound))
    notes.push('≥: a lower bound, because polling can miss an interruption.');
  if (cases.some(hasTimedOut)) notes.push('*: a follower timed out.');
  if (hasFaults(cases)) notes.push(`Injected ${faultsHide(eventOf(cases))}.`);
  return notes;
}

function isLowerBound({ counting, falseElections }: Contended): boolean {
  return counting === 'polled' || (counting === 'unknown' && falseElections > 0);
}

function hasFaults(cases: readonly Contended[]): boolean {
  return cases.some(({ of }) => of.cell.fault !== null);
}

/** The timeout has a short head, so that a load such as `stop:90/100@current-leader` fits one line of a terminal. */
function headOf(option: string): string {
  if (option === timeoutOption) return 'timeout in ms';
  return `${optionWords(option).words}${option.endsWith('Ms') ? ', ms' : ''}`;
}

/** Names the longest gap that a stalled follower did not count. A shared pause has a note of its own. */
function hiddenGapNote(cells: readonly Contended[]): string[] {
  const [longest] = cells
    .filter((each) => holds(each) && hiddenGapMs(each) > 0 && !hadSharedPause(each))
    .toSorted((a, b) => hiddenGapMs(b) - hiddenGapMs(a));
  if (longest === undefined) return [];
  return [
    `A follower's own stalls do not count toward its timeout; with them, a gap lasted ${digits(hiddenGapMs(longest))} ms (${longest.name}).`,
  ];
}

function longestGap(judged: Contended): string {
  if (judged.gapShare === null) return '';
  return `${Math.round(100 * judged.gapShare)}${hasTimedOut(judged) ? '*' : ''}`;
}

function hasTimedOut({ runs, gapShare }: Contended): boolean {
  return gapShare !== null && runs.some(({ timedOutGaps = 0 }) => timedOutGaps > 0);
}

function countOf(judged: Contended): string {
  return isTested(judged) ? formatCount(judged) : '–';
}

/** An external system has a column of failed writes instead. */
function acknowledged({ runs, system }: Contended): string {
  const share = acknowledgedShare(runs);
  return share === null || system !== null ? '' : formatShare(share);
}
