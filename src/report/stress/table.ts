/** The table of the `stress` report, with one row for each case. */
import { appliesTo, runFigures, valueInCase } from '../../lab/result/run-figures.js';
import { formatRate } from '../../base/text/format.js';
import type { Block } from '../blocks.js';
import { areSystems, formatCount, hiddenGapMs, isTested, type Contended } from './cases.js';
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
  /** Whether the column is left to the page's details, so that the table fits a terminal. */
  readonly isDetail?: (contents: Contents) => boolean;
}

/** What a result has, and so which columns compete for the width of a terminal. */
interface Contents {
  readonly isSweep: boolean;
  readonly hasFaults: boolean;
  readonly areExternal: boolean;
  readonly hasFailedWrites: boolean;
}

/** How the columns of some figures differ from a plain number, by the name of the figure's column in a CSV. */
const layouts: Readonly<Record<string, Partial<Column>>> = {
  falseElections: { of: countOf, isKept: true },
  interruptions: { of: countOf, isKept: true },
  writeMaxMs: { isDetail: ({ areExternal }) => areExternal },
  longestWaitMs: { isDetail: () => true },
  writesAcknowledged: { of: acknowledgedShare, isDetail: ({ hasFailedWrites }) => !hasFailedWrites },
  writesFailed: { isKept: true },
  saved: { isDetail: ({ isSweep }) => isSweep },
  nearMisses: { isDetail: () => true },
  longestGapShare: { of: longestGap },
  withoutLeaderMs: { isDetail: ({ isSweep, hasFaults }) => isSweep && !hasFaults },
  cpuPercent: { isKept: true },
};

function columnsOf(cells: readonly Contended[]): Column[] {
  return runFigures.flatMap((figure) => {
    if (figure.table === null || !cells.some(({ of }) => appliesTo(figure, of))) return [];
    const { head, meaning = '' } = figure.table;
    const format = head.endsWith('%') ? formatPercent : digits;
    return {
      head,
      meaning,
      of: ({ of }) => format(valueInCase(figure, of)),
      ...layouts[figure.column],
    };
  });
}

/** Formats a percentage without its unit. An unknown one gives an empty string. */
export function formatPercent(value: number | null): string {
  if (value === null) return '';
  return value > 0 && value < 0.1 ? '<0.1' : formatRate(value);
}

/** Tabulates the figures of each case: the main ones, and the others in a fold of the page. */
export function figureTables(
  cells: readonly Contended[],
  grid: Grid | null,
): { readonly main: Block[]; readonly details: Block[] } {
  if (cells.length === 0) return { main: [], details: [] };
  const hasFaults = cells.some(({ of }) => of.cell.fault !== null);
  const shown = columnsOf(cells).filter(
    ({ of, isKept }) => isKept ?? cells.some((each) => !['', '0'].includes(of(each))),
  );
  const contents: Contents = {
    isSweep: grid !== null,
    hasFaults,
    areExternal: areSystems(cells),
    hasFailedWrites: (serviceOf(cells)?.share ?? 1) < 1,
  };
  const further = shown.filter(({ isDetail }) => isDetail?.(contents));
  const main = shown.filter((column) => !further.includes(column));
  const remarks = areSystems(cells)
    ? [hasFaults ? 'The injected faults count in the figures of the writes.' : []].flat()
    : [
        ...hiddenGapNote(cells),
        ...(hasFaults
          ? [
              'The injected faults count in the client figures and the time without a leader, but not in the gaps.',
            ]
          : []),
      ];
  return {
    main: [tableOf(cells, grid, main, remarks)],
    details:
      further.length === 0
        ? []
        : [{ type: 'fold', label: 'Further figures', blocks: [tableOf(cells, grid, further, [])] }],
  };
}

/** The signs that can stand in a cell, and what each means. */
const signs: readonly (readonly [sign: RegExp, meaning: string])[] = [
  [/^≥/u, '≥: a lower bound, because polling can miss an interruption.'],
  [/^–$/u, '–: not measured, or not fully tested.'],
  [/\*$/u, '*: a follower timed out.'],
];

function tableOf(
  cells: readonly Contended[],
  grid: Grid | null,
  shown: readonly Column[],
  remarks: readonly string[],
): Block {
  const unknown = areSystems(cells) ? '–' : '';
  const figuresOf = (each: Contended): string[] => shown.map(({ of }) => of(each) || unknown);
  const texts = cells.flatMap(figuresOf);
  const notes = signs.flatMap(([sign, meaning]) => (texts.some((text) => sign.test(text)) ? meaning : []));
  const swept = grid === null ? [] : [headOf(grid.option)];
  return {
    type: 'table',
    head: ['Contention', ...swept, ...shown.map(({ head }) => head)],
    rows:
      grid?.rows.flatMap(({ label, cases }) =>
        cases.flatMap((each, at) =>
          each !== undefined && cells.includes(each)
            ? [[label, formatValue(grid.values[at] ?? null), ...figuresOf(each)]]
            : [],
        ),
      ) ?? cells.map((each) => [each.name, ...figuresOf(each)]),
    glossary: [...shown.map(({ meaning }) => meaning).filter((text) => text !== ''), ...remarks].join(' '),
    ...(notes.length > 0 && { note: notes.join(' ') }),
  };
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
  return isTested(each) ? formatCount([each]) : '–';
}

/** An external system has a column of failed writes instead. */
function acknowledgedShare(each: Contended): string {
  const service = serviceOf([each]);
  return service === null || each.system !== null ? '' : `${formatShare(service)} %`;
}
