/**
 * Renders a report for a terminal. Lines fit the terminal width, and colour never carries information on its
 * own. Control codes become symbols, because a report quotes the names of files, cases and nodes.
 */
import { styleText } from 'node:util';
import { plainText } from '../../base/text/plain-text.js';
import { inMs } from '../../base/text/format.js';
import type { Block, Report } from '../blocks.js';
import { withLoadInCaption } from '../shared-load.js';
import { withUnits, wordsOf, wrap } from './wrap.js';

type Table = Extract<Block, { type: 'table' }>;
type Format = Parameters<typeof styleText>[0];

const formats: Readonly<Record<Extract<Block, { type: 'sentence' }>['tone'], Format | null>> = {
  answer: 'bold',
  plain: null,
  quiet: 'dim',
  warning: 'yellow',
  good: 'green',
  bad: ['bold', 'red'],
};

/**
 * Returns the report as text, without a trailing newline.
 *
 * @param options.columns the terminal width; 80 if undefined or 0
 * @param options.colour whether to use ANSI colours; default false
 */
export function renderText(
  { blocks }: Pick<Report, 'blocks'>,
  { columns, colour = false }: { readonly columns?: number | undefined; readonly colour?: boolean } = {},
): string {
  const paint = (format: Format | null, line: string): string =>
    colour && format !== null
      ? styleText(format, plainText(line), { validateStream: false })
      : plainText(line);
  let text = '';
  let before: Block | null = null;
  for (const block of blocks) {
    if (block.pageOnly === true) continue;
    const lines = linesOf(
      block.type === 'table' ? forTerminal(block, columns || 80) : block,
      columns || 80,
      paint,
    );
    if (lines.length === 0) continue;
    // A quiet sentence after the headline is its subtitle.
    const isSubtitle =
      before?.type === 'sentence' &&
      before.tone === 'answer' &&
      block.type === 'sentence' &&
      block.tone === 'quiet';
    const isAttached = isSubtitle || ('isAttached' in block && block.isAttached);
    if (before !== null) text += before.type === 'heading' || isAttached ? '\n' : '\n\n';
    text += lines.map((line) => line.trimEnd()).join('\n');
    before = block;
  }
  return text;
}

function linesOf(
  block: Block,
  columns: number,
  paint: (format: Format | null, line: string) => string,
): string[] {
  switch (block.type) {
    case 'heading':
      return wrap(block.text, columns).map((line) => paint('bold', line));
    case 'sentence':
      return block.text
        .split('\n')
        .flatMap((line) => wrap(line, columns))
        .map((line) => paint(formats[block.tone], line));
    case 'table': {
      const { caption = '', keyColumns = 1 } = block;
      const count = Math.max(keyColumns + 1, fittingColumns([block.head, ...block.rows], columns));
      if (count < block.head.length) {
        // The other columns continue below, and repeat the names of the rows.
        const left = (row: readonly string[]): string[] => row.slice(0, count);
        const right = (row: readonly string[]): string[] => row.toSpliced(keyColumns, count - keyColumns);
        return [
          ...linesOf(
            { type: 'table', caption, keyColumns, head: left(block.head), rows: block.rows.map(left) },
            columns,
            paint,
          ),
          '',
          ...linesOf({ ...block, head: right(block.head), rows: block.rows.map(right) }, columns, paint),
        ];
      }
      const [head = [], ...rows] = layTable([block.head, ...block.rows], columns);
      const rule = (head[0] ?? '').replaceAll(/./gu, '─');
      const note = block.note === undefined ? [] : wrap(block.note, columns);
      const quiet = (lines: readonly string[]): string[] => lines.map((line) => paint('dim', line));
      const title = caption === '' ? [] : wrap(caption, columns).map((line) => paint('bold', line));
      return [...title, ...quiet([...head, rule]), ...rows.flat().map(plainText), ...quiet(note)];
    }
    case 'histogram':
      return wrap(histogramOf(block.timesMs), columns);
    case 'facts':
      return layTable([['', ''], ...block.facts], columns)
        .slice(1)
        .flat()
        .map(plainText);
    case 'paste':
      return plainText(block.text).split('\n');
    default:
      return [];
  }
}

/** A load stays in its rows as long as each of them fits one line. */
function forTerminal(table: Table, columns: number): Table {
  const shown = withoutPageParts(table);
  if (shown.sharedLoad === undefined) return shown;
  const [, ...rows] = layTable([shown.head, ...shown.rows], columns);
  return rows.some((lines) => lines.length > 1) ? withLoadInCaption(shown) : shown;
}

function withoutPageParts(table: Table): Table {
  const { head, rows, pageOnlyParts = [] } = table;
  const shown = (row: readonly string[]): string[] =>
    row.filter((_, at) => !pageOnlyParts.includes(head[at] ?? ''));
  return {
    ...table,
    head: shown(head),
    rows: rows.filter(([name = '']) => head.includes(name) || !pageOnlyParts.includes(name)).map(shown),
  };
}

/** An empty bin is a dot, so that a single outlier stands out. */
function histogramOf(timesMs: readonly number[]): string {
  const min = timesMs[0] ?? 0;
  const max = timesMs.at(-1) ?? 0;
  const counts = Array.from({ length: Math.min(32, Math.ceil(2 * Math.sqrt(timesMs.length))) }, () => 0);
  for (const ms of timesMs) {
    const share = (ms - min) / (max - min || 1);
    const bin = Math.min(counts.length - 1, Math.floor(share * counts.length));
    counts[bin] = (counts[bin] ?? 0) + 1;
  }
  const bars = counts.map((count) => '·▁▂▃▄▅▆▇█'[Math.ceil((8 * count) / Math.max(...counts))]);
  return `${inMs(min)} ${bars.join('')} ${inMs(max)}`;
}

/** Counts the leading columns that fit without splitting a word. */
function fittingColumns(rows: readonly (readonly string[])[], columns: number): number {
  let width = -2;
  const fitting = (rows[0] ?? []).filter((_, column) => {
    width += 2 + longest(rows.flatMap((row) => wordsOf(row[column] ?? '')));
    return width <= columns;
  });
  return fitting.length;
}

/** Whether a column is numeric and should be right-aligned. */
export function holdsFigures(rows: readonly (readonly string[])[], column: number): boolean {
  return rows.every((row) => /^(?:–|∞|[-+−<≥]?\d[\d.,]*(?: %| \(.*\)|\*)?)?$/u.test(row[column] ?? ''));
}

/** Lays out a table and returns the lines of each row. If the table is too wide, the widest columns wrap. */
function layTable(rows: readonly (readonly string[])[], columns: number): string[][] {
  const [head = [], ...body] = rows;
  const cellsOf = (column: number): string[] => body.map((row) => row[column] ?? '');
  const widths = head.map((name, column) => longest([name, ...cellsOf(column)]));
  const availableWidth = columns - 2 * (widths.length - 1);
  const toRight = widths.map((_, column) => holdsFigures(body, column));
  const wholeCells = (name: string, column: number): number =>
    longest([...withUnits(name).split(' '), ...cellsOf(column)]);
  const wholeWords = (name: string, column: number): number =>
    longest([name, ...cellsOf(column)].flatMap((cell) => withUnits(cell).split(' ')));
  // Shrink in passes: wrap the headers, then text at spaces, then figures too, then at punctuation, and finally anywhere.
  const limits = [
    head.map(wholeCells),
    head.map((name, column) => (toRight[column] === true ? wholeCells : wholeWords)(name, column)),
    head.map(wholeWords),
    head.map((name, column) => longest([name, ...cellsOf(column)].flatMap(wordsOf))),
    head.map(() => 1),
  ];
  for (const limit of limits) {
    const isFree = (width: number, column: number): boolean => width > (limit[column] ?? 1);
    while (widths.reduce((sum, width) => sum + width, 0) > availableWidth && widths.some(isFree)) {
      const widest = Math.max(...widths.filter(isFree));
      const column = widths.findIndex((width, at) => width === widest && isFree(width, at));
      widths[column] = widest - 1;
    }
  }
  return rows.map((row) => {
    const cells = widths.map((width, column) => wrap(row[column] ?? '', width));
    return Array.from({ length: Math.max(...cells.map((lines) => lines.length)) }, (_, at) =>
      cells
        .map((lines, column) => {
          const line = lines[at] ?? '';
          const width = widths[column] ?? 0;
          return toRight[column] === true ? line.padStart(width) : line.padEnd(width);
        })
        .join('  '),
    );
  });
}

function longest(texts: readonly string[]): number {
  return texts.reduce((most, { length }) => Math.max(most, length), 1);
}
