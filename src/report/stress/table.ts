/** The table of the `stress` report, with one row for each case. */
import { isSimulatedControl } from '../../lab/model/cell.js';
import { appliesTo, runFigures, valueInCase } from '../../lab/result/run-figures.js';
import { faultsHide } from '../../lab/verdict/words.js';
import { formatRate } from '../../base/text/format.js';
import type { Block } from '../blocks.js';
import { areSystems, eventOf, formatCount, hiddenGapMs, isTested, type Contended } from './cases.js';
import { formatShare, serviceOf } from './clients.js';
import { timeoutOption, type Grid } from './grid.js';
import { hadSharedPause } from './loads.js';
import { digits, formatValue, optionWords } from '../words.js';

/** A column of the table of figures. Without `isKept`, it is left out if it is 0 or empty in every case. */
interface Column {
  readonly head: string;
  readonly meaning: string;
  readonly of: (each: Contended) => string;
  readonly isKept?: true;
  /** Whether a terminal omits the column always, or only if the rows would not fit its width. */
  readonly omitted?: 'always' | 'ifTooWide';
}

/** How the columns of some figures differ from a plain number, by the name of the figure's column in a CSV. */
const layouts: Readonly<Record<string, Partial<Column>>> = {
  falseElections: { of: countOf, isKept: true },
  interruptions: { of: countOf, isKept: true },
  writeP50Ms: { omitted: 'ifTooWide' },
  writeMaxMs: { omitted: 'always' },
  longestWaitMs: { omitted: 'always' },
  writesAcknowledged: { of: acknowledgedShare },
  writesFailed: { isKept: true },
  saved: { omitted: 'always' },
  nearMisses: { omitted: 'always' },
  longestGapShare: { of: longestGap, meaning: 'A timeout need not cause an election.' },
  withoutLeaderMs: { omitted: 'always' },
  cpuPercent: { isKept: true, omitted: 'ifTooWide' },
  throttledPercent: { omitted: 'ifTooWide' },
};

const recoveryColumn: Column = {
  head: 'recovery p50, ms',
  meaning: 'Recovery p50: the election latency after the load had ended.',
  of: ({ of }) => digits(of.summary.recoveredMs?.p50),
};

function columnsOf(cells: readonly Contended[]): Column[] {
  return runFigures.flatMap((figure) => {
    if (figure.table === null || !cells.some(({ of }) => appliesTo(figure, of))) return [];
    const { head, meaning = '' } = figure.table;
    const format = head.endsWith('%') ? formatPercent : digits;
    return { head, meaning, of: ({ of }) => format(valueInCase(figure, of)), ...layouts[figure.column] };
  });
}

/** Formats a percentage without its unit. An unknown one gives an empty string. */
export function formatPercent(value: number | null): string {
  if (value === null) return '';
  return value > 0 && value < 0.1 ? '<0.1' : formatRate(value);
}

/** The signs that can stand in a cell, and what each means. */
const signs: readonly (readonly [sign: RegExp, meaning: string])[] = [
  [/^≥/u, '≥: a lower bound, because polling can miss an interruption.'],
  [/^–$/u, '–: not measured, or not fully tested.'],
  [/\*$/u, '*: a follower timed out.'],
];

/** Tabulates the figures of each case. A terminal gets those that the verdict rests on. */
export function figureTable(cells: readonly Contended[], grid: Grid | null): Block {
  const shown = [...columnsOf(cells), recoveryColumn].filter(
    ({ of, isKept }) => isKept ?? cells.some((each) => !['', '0'].includes(of(each))),
  );
  // A narrow page shows the first columns without scrolling.
  shown.sort((a, b) => Number(a.omitted === 'always') - Number(b.omitted === 'always'));
  const remarks = areSystems(cells) ? [] : hiddenGapNote(cells);
  const hasFaults = cells.some(({ of }) => of.cell.fault !== null);
  if (hasFaults)
    remarks.push(
      `The injected faults count in the client figures${areSystems(cells) ? '' : ' and the time without a leader, but not in the gaps'}.`,
    );
  const unknown = areSystems(cells) ? '–' : '';
  const figuresOf = (each: Contended): string[] => shown.map(({ of }) => of(each) || unknown);
  const texts = cells.flatMap(figuresOf);
  const notes = signs.flatMap(([sign, meaning]) => (texts.some((text) => sign.test(text)) ? meaning : []));
  if (shown.some(({ of }) => of === longestGap))
    notes.unshift('Gap: between heartbeats, in % of the timeout.');
  if (hasFaults) notes.push(`Injected ${faultsHide(eventOf(cells))}.`);
  const swept = grid === null ? [] : [headOf(grid.option)];
  const head = ['Contention', ...swept, ...shown.map((column) => column.head)];
  const rows =
    grid?.rows.flatMap(({ label, cases }) => {
      const own = cases.flatMap((each, at) =>
        each !== undefined && cells.includes(each)
          ? [[label, formatValue(grid.values[at] ?? null), ...figuresOf(each)]]
          : [],
      );
      return cases.every((each) => each && isSimulatedControl(each.of.cell)) ? mergedIfEqual(own) : own;
    }) ?? cells.map((each) => [each.name, ...figuresOf(each)]);
  // The share of acknowledged writes says nothing unless a write failed.
  const pageOnlyParts = shown
    .filter(({ of, omitted }) => omitted === 'always' || cells.every((each) => of(each) === '100 %'))
    .map((column) => column.head);
  for (const column of shown)
    if (column.omitted === 'ifTooWide' && widthOf(head, rows, pageOnlyParts) > 80)
      pageOnlyParts.push(column.head);
  return {
    type: 'table',
    head,
    rows,
    pageOnlyParts,
    glossary: [...shown.map(({ meaning }) => meaning).filter((text) => text !== ''), ...remarks].join(' '),
    ...(notes.length > 0 && { note: notes.join(' ') }),
  };
}

/** Simulated controls often have the same figures for every value of an option, and then share one row. */
function mergedIfEqual(rows: readonly string[][]): string[][] {
  const [[label, , ...figures] = []] = rows;
  const areEqual = rows.length > 1 && rows.every((row) => String(row.slice(2)) === String(figures));
  return areEqual ? [[`${label} (${rows.length} cases)`, '', ...figures]] : [...rows];
}

/** Returns the width that a table needs if only its head wraps. */
function widthOf(head: readonly string[], rows: readonly string[][], omitted: readonly string[]): number {
  return head.reduce((sum, name, at) => {
    const texts = [...name.split(' '), ...rows.map((row) => row[at] ?? '')];
    return omitted.includes(name) ? sum : sum + 2 + Math.max(...texts.map(({ length }) => length));
  }, -2);
}

/** The timeout has a short head, so that a load such as `stop:90/100@current-leader` fits one line of a terminal. */
function headOf(option: string): string {
  if (option === timeoutOption) return 'timeout in ms';
  return `${optionWords(option).words}${option.endsWith('Ms') ? ', ms' : ''}`;
}

/** Names the longest gap that a stalled follower did not count. A shared pause has a note of its own. */
function hiddenGapNote(cells: readonly Contended[]): string[] {
  const [longest] = cells
    .filter((each) => each.verdict === 'held' && hiddenGapMs(each) > 0 && !hadSharedPause(each))
    .toSorted((a, b) => hiddenGapMs(b) - hiddenGapMs(a));
  if (longest === undefined) return [];
  return [
    `A follower's own stalls do not count toward its timeout; with them, a gap lasted ${digits(hiddenGapMs(longest))} ms (${longest.name}).`,
  ];
}

function longestGap({ runs, gapShare }: Contended): string {
  if (gapShare === null) return '';
  return `${Math.round(100 * gapShare)}${runs.some(({ timedOutGaps = 0 }) => timedOutGaps > 0) ? '*' : ''}`;
}

function countOf(each: Contended): string {
  return isTested(each) ? formatCount(each) : '–';
}

/** An external system has a column of failed writes instead. */
function acknowledgedShare(each: Contended): string {
  const service = serviceOf([each]);
  return service === null || each.system !== null ? '' : `${formatShare(service)} %`;
}
