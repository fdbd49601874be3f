/** Builds the tables of a sweep: one row for each case, and for the page every difference in full. */
import { formatRate } from '../../base/text/format.js';
import { falseElectionsOf } from '../../lab/result/figures/false-elections.js';
import { inObservedTime } from '../../lab/result/figures/observed-time.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { lossNoun } from '../../lab/verdict/words.js';
import { onPage, type Block } from '../blocks.js';
import { digits, formatDifference, percent } from '../words.js';
import { keyColumnsOf, type Column } from './option-columns.js';
import {
  effectOf,
  isOfCampaign,
  isOutweighed,
  pairsLevel,
  type ComparedSweep,
  type Pair,
} from '../../lab/sweep/pairs.js';
import { formatSlowShares } from './tail-figures.js';
import { hasRate, isWatched, rateOf } from '../false-election-rate.js';

type Table = Extract<Block, { type: 'table' }>;

const terminalWidth = 80;

/** A longer phrase does not fit in the head of a column. */
const maxReferenceLength = 24;

/**
 * Tabulates these figures of each case, followed by its difference from its reference and its false elections.
 * @param expendable The heads of the columns that move to the page, in this order, until a row fits in one line.
 */
export function sweepTable(
  sweep: ComparedSweep,
  figures: readonly Column[],
  expendable: readonly string[],
  parts: Pick<Table, 'caption' | 'note' | 'glossary' | 'pageOnlyParts' | 'minorColumns'>,
): Table {
  const hasRates = sweep.cells.some(hasRate);
  const table = tableOf(sweep, sweep.cells, [
    ...figures,
    differenceColumn(sweep),
    hasRates
      ? ['false elections', formatHourly]
      : [`${lossNoun(sweep.cells)}s`, (each) => String(falseElectionsOf(each).count || '')],
  ]);
  const pageOnlyParts = [...(parts.pageOnlyParts ?? [])];
  for (const head of expendable) if (widthOf(table, pageOnlyParts) > terminalWidth) pageOnlyParts.push(head);
  return { ...table, ...parts, pageOnlyParts };
}

/** Formats a count with its rate. A case on threads has no run of its own for a rate, and shows its time. */
function formatHourly(measured: CellResult): string {
  const { count, counting } = falseElectionsOf(measured);
  if (isWatched(measured)) return count === 0 ? '0' : `${count} (${formatRate(rateOf(measured))}/h)`;
  return counting === 'unknown' ? '–' : `${count}${inObservedTime([measured])}`;
}

/** Leaves out the columns that are empty. */
function tableOf(sweep: ComparedSweep, cells: readonly CellResult[], figures: readonly Column[]): Table {
  const keys = keyColumnsOf(sweep.cells, sweep);
  const columns = [...keys, ...figures.filter(([, textOf]) => cells.some((each) => textOf(each) !== ''))];
  const rows = cells.map((each) => columns.map(([, textOf]) => textOf(each)));
  return { type: 'table', keyColumns: keys.length, head: columns.map(([head]) => head), rows };
}

/** The head of a column may wrap at its first space. */
function widthOf({ head, rows }: Table, omitted: readonly string[]): number {
  return head.reduce((width, name, at) => {
    const texts = [...name.split(/(?<=^[a-z]+) /u), ...rows.map((row) => row[at] ?? '')];
    return omitted.includes(name) ? width : width + 2 + Math.max(...texts.map(({ length }) => length));
  }, -2);
}

function differenceColumn({ comparisons, figure }: ComparedSweep): Column {
  const { pairs = [], reference = '' } = comparisons[0] ?? {};
  const isNamed = reference.length <= maxReferenceLength;
  const textOf = (each: CellResult): string => {
    const pair = pairs.find(({ measured }) => measured === each);
    if (pair === undefined)
      return !isNamed && pairs.some((other) => other.reference === each) ? 'reference' : '';
    const effect = effectOf(pair);
    if (pair.tail !== null) {
      const tail = `${pair.tail.longer === each ? 'longer' : 'shorter'} tail`;
      if (effect === null) return tail;
      return `${isOfCampaign(effect) ? 'campaign' : 'p50'} ${signed(effect.shown.difference)}, ${tail}`;
    }
    if (effect === null && pair.whole.verdict !== 'tie') return 'too few samples';
    if (effect === null) return pair.isMedianTieOnly ? 'p50 tie' : 'tie';
    const text = formatDifference(effect.shown, figure.digits);
    if (!isOfCampaign(effect)) return text;
    if (!isOutweighed(effect)) return `campaign ${text}`;
    return `campaign ${signed(effect.shown.difference)}, but p50 ${signed(pair.whole.difference)}`;
  };
  return [isNamed ? `against ${reference}` : 'difference', textOf];
}

/** Tabulates, for the page, every difference along the first option. */
export function differencesTable(sweep: ComparedSweep): Block[] {
  const { options, figure, intervals, comparisons } = sweep;
  const { pairs = [], reference = '' } = comparisons[0] ?? {};
  if (pairs.every(({ whole }) => whole.interval === null)) return [];
  const byCase = new Map(pairs.map((pair) => [pair.measured, pair]));
  const column = (head: string, textOf: (pair: Pair) => string | null): Column => [
    head,
    (each) => textOf(byCase.get(each) as Pair) ?? '',
  ];
  const columns = [
    column(`${figure.label} (CI)`, ({ whole }) => formatDifference(whole, figure.digits)),
    column('campaign p50 (CI)', ({ campaign }) => campaign && formatDifference(campaign)),
    column('slow elections', ({ tail, measured }) => tail && formatSlowShares(tail, measured)),
  ];
  const note =
    `Against ${reference}${options.length > 1 ? ' at equal settings' : ''}. ` +
    `CI: the ${percent(pairsLevel)} confidence interval${intervals > 1 ? `, corrected for ${intervals} comparisons` : ''}.` +
    (pairs.some(({ whole }) => whole.isRough) ? ' With so few samples, it comes from geometric means.' : '');
  return onPage({
    ...tableOf(sweep, [...byCase.keys()], columns),
    caption: `Difference, ${figure.unit}`,
    note,
  });
}

function signed(ms: number): string {
  return `${ms < 0 ? '−' : '+'}${digits(Math.abs(ms))}`;
}
