/** Finds the table in the text of a file of pauses: its delimiter, its header and its first row. */
import { columnNameOf } from './column-name.js';
import {
  isComment,
  isReadable,
  isValue,
  lineFrom,
  resemblesRow,
  rulePattern,
  split,
  widthOf,
  type Line,
} from './fields.js';
import { headerAmong, pairOfNamesAmong, type Header } from './header-line.js';
import { columnsOf, namesBothColumns, type Columns } from './header.js';
import { quoted, UnreadablePauses } from './unreadable.js';
import { parseAmount, parseTimestamp } from './values.js';

/** How the rows of a file are written. */
export interface Layout extends Columns {
  readonly delimiter: string;
  /** Where the rows begin in the text. */
  readonly offset: number;
  /** The most fields that a row may have. */
  readonly width: number;
  readonly header: readonly string[] | null;
  /** The titles and comments above the first row. */
  readonly titles: readonly Line[];
}

/** A comma can be a decimal mark, and a space can be padding, so those come last. */
const delimiters = ['\t', ';', '|', ',', ' '];
/** The table must begin within this many lines that are not empty. */
const maxLeadingLines = 1000;
/** This many lines show whether a column rises. */
const maxSampleLines = 100;

/** @throws {UnreadablePauses} */
export function layoutOf(text: string): Layout {
  const above: Line[] = [];
  let offset = 0;
  while (offset < text.length && above.length < maxLeadingLines) {
    const line = lineFrom(text, offset);
    offset = line.nextOffset;
    const hasContent = /[^\s,;|"]/u.test(line.text);
    if (!hasContent || rulePattern.test(line.text)) continue;
    const layout = isComment(line) ? null : layoutAt(text, line, above);
    if (layout !== null) return layout;
    above.push(line);
  }
  throw whyNoTable(above.filter((line) => !isComment(line)));
}

/** Returns the layout if the line is a row with two values. The lines above it are then titles, comments or a header. */
function layoutAt(text: string, row: Line, above: readonly Line[]): Layout | null {
  const fitting = delimiters.filter((delimiter) => hasTwoValues(row, delimiter));
  const pairDelimiter = pairDelimiterOf(row, fitting);
  const pair = pairDelimiter === undefined ? undefined : pairOfNamesAmong(above);
  for (const delimiter of fitting) {
    const header = headerAmong(above, row, delimiter);
    if (header === undefined) continue;
    const namesBoth = namesBothColumns(header.names);
    // A header that has another delimiter than the rows beats a title above it.
    const isAbovePair = pair !== undefined && pair.line.offset > header.line.offset;
    if (isAbovePair && !namesBoth) break;
    const isPairLine = pair?.line === header.line;
    if (isPairLine && (delimiter !== pairDelimiter || !namesBoth)) break;
    return layoutBelow(header, above, row, delimiter);
  }
  if (pairDelimiter !== undefined) {
    const isHeader = pair !== undefined && matchesOrderOfRows(pair, text, row, pairDelimiter);
    return layoutOfPairs(isHeader ? pair : undefined, above, row, pairDelimiter);
  }
  // A title such as "Pauses of 2 nodes in 2027" has two values too, but begins with a word.
  const [likeliest] = fitting;
  if (likeliest === undefined || !beginsWithNumber(row)) return null;
  if (likeliest === ' ' && !split(row, ' ').every(isValue)) return null;
  throw tooManyColumns(row, widthOf(row, likeliest));
}

/** Returns the delimiter that splits a row into just two fields. One that makes both readable is preferred. */
function pairDelimiterOf(row: Line, fitting: readonly string[]): string | undefined {
  const pairDelimiters = fitting.filter((delimiter) => widthOf(row, delimiter) === 2);
  const readable = pairDelimiters.find((delimiter) => split(row, delimiter).every(isReadable));
  return readable ?? pairDelimiters[0];
}

function layoutBelow({ line, names }: Header, above: readonly Line[], row: Line, delimiter: string): Layout {
  const columns = columnsOf(names, split(row, delimiter), line.offset);
  const titles = above.filter((other) => other !== line);
  // A line with unknown names may be a title after all, such as "Pauses in seconds, node A".
  if (!namesBothColumns(names)) titles.push(line);
  const commentAt = line.text.lastIndexOf(' # ');
  if (commentAt > 0) titles.push({ text: line.text.slice(commentAt), offset: line.offset });
  const offset = line.offset + line.text.length;
  return { ...columns, delimiter, offset, width: names.length, header: names, titles };
}

/**
 * Prose may name the lengths first although the rows do not. The starts are then the column that rises.
 * @throws {UnreadablePauses}
 */
function matchesOrderOfRows({ line, names }: Header, text: string, row: Line, delimiter: string): boolean {
  const mayBeProse = isComment(line) || line.text.includes(', ');
  if (!mayBeProse || columnNameOf(names[0] ?? '').role === 'start') return true;
  const pairs = samplePairs(text, row.offset, delimiter);
  const firstRises = rises(pairs.map(([first]) => first));
  const secondRises = rises(pairs.map(([, second]) => second));
  if (firstRises !== secondRises) return secondRises;
  throw new UnreadablePauses(
    `${quoted(line.text)} leaves open which column has the starts; add a header with the delimiter of the rows`,
    line.offset,
  );
}

function samplePairs(text: string, firstOffset: number, delimiter: string): [string, string][] {
  const pairs: [string, string][] = [];
  let offset = firstOffset;
  for (let count = 0; count < maxSampleLines && offset < text.length; count += 1) {
    const line = lineFrom(text, offset);
    offset = line.nextOffset;
    const [first, second] = split(line, delimiter).filter(isReadable);
    if (!isComment(line) && first !== undefined && second !== undefined) pairs.push([first, second]);
  }
  return pairs;
}

function rises(fields: readonly string[]): boolean {
  const values = fields.map(numberOf);
  const neverFalls = values.every((value, at) => value >= (values[at - 1] ?? value));
  return neverFalls && values[0] !== values.at(-1);
}

function numberOf(field: string): number {
  const timestamp = parseTimestamp(field);
  if (timestamp !== null) return timestamp.ms;
  return parseAmount(field)?.value ?? 0;
}

/** Returns the layout of rows with two values, above which no header has their delimiter. */
function layoutOfPairs(
  header: Header | undefined,
  above: readonly Line[],
  row: Line,
  delimiter: string,
): Layout {
  const fields = split(row, delimiter);
  const start = { index: fields.findIndex(isValue) };
  const length = { index: fields.findLastIndex(isValue) };
  const width = length.index + 1;
  // A mistyped row must not pass for a title.
  const firstRow = above.find((line) => resemblesRow(line, delimiter)) ?? row;
  const { offset } = firstRow;
  if (header === undefined) return { start, length, delimiter, offset, width, header: null, titles: above };
  const names = fields.map(() => '');
  names[start.index] = header.names[0] ?? '';
  names[length.index] = header.names[1] ?? '';
  const layout = layoutBelow({ line: header.line, names }, above, row, delimiter);
  return { ...layout, offset };
}

function whyNoTable(lines: readonly Line[]): UnreadablePauses {
  const row = lines.find(beginsWithNumber) ?? lines.find(({ text }) => /\d/u.test(text));
  if (row === undefined) return new UnreadablePauses('the file is empty, or lists no pause');
  const likeliest = delimiters.find((delimiter) => hasTwoValues(row, delimiter));
  if (likeliest !== undefined) return tooManyColumns(row, widthOf(row, likeliest));
  const hasOneColumn = delimiters.every((delimiter) => widthOf(row, delimiter) === 1);
  const problem = hasOneColumn ? 'has only one column' : 'is no such row';
  return new UnreadablePauses(
    `a row gives when a pause began, in seconds or ISO 8601, and how long it lasted, as in 12.5,80; ${quoted(row.text)} ${problem}`,
    row.offset,
  );
}

function tooManyColumns({ offset }: Line, width: number): UnreadablePauses {
  return new UnreadablePauses(
    `a file with ${width} columns needs a header that names "start" and "duration"`,
    offset,
  );
}

function beginsWithNumber({ text }: Line): boolean {
  return /^\W*\d/u.test(text);
}

function hasTwoValues(line: Line, delimiter: string): boolean {
  return split(line, delimiter).filter(isValue).length >= 2;
}
