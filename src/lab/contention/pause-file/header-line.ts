/** Tells the header of a table of pauses from the titles and comments around it. */
import { columnNameOf } from './column-name.js';
import { commentPattern, isComment, isValue, resemblesRow, split, widthOf, type Line } from './fields.js';
import { namesBothColumns } from './header.js';
import { nameUnitOf, withoutSelectors } from './name-unit.js';
import { unitMsOf } from './values.js';

/** A line that names the columns. */
export interface Header {
  readonly line: Line;
  readonly names: readonly string[];
}

const aboutStartsPattern = /\b(?:starts?|timestamps?|since)\b/iu;
/** Matches the space between two names such as `start (s) duration (ms)`. */
const spaceAfterBracketsPattern = /(?<=[)\]}]) (?![([{])/u;

/**
 * Returns the last line that names both columns with the delimiter of the rows, or else the last with two names above a
 * row of two values.
 */
export function headerAmong(above: readonly Line[], row: Line, delimiter: string): Header | undefined {
  const width = widthOf(row, delimiter);
  const headers = possibleHeaders(above, row, delimiter);
  const last = headers.findLast((header) => isUncommented(header, width));
  if (last !== undefined && namesBothColumns(last.names)) {
    if (delimiter !== ' ' || fitsRow(last, width)) return last;
  }
  const named = headers.findLast((header) => fitsRow(header, width) && namesBothColumns(header.names));
  if (named !== undefined) return named;
  if (width !== 2 || last === undefined) return undefined;
  if (!fitsRow(last, width) || isTitle(last, row, delimiter)) return undefined;
  return last;
}

function possibleHeaders(above: readonly Line[], row: Line, delimiter: string): Header[] {
  const headers: Header[] = [];
  for (const line of above) {
    if (resemblesRow(line, delimiter)) continue;
    const names = namesOf(line, row, delimiter);
    if (!names.some(isSetting)) headers.push({ line, names });
  }
  return headers;
}

function namesOf(line: Line, row: Line, delimiter: string): readonly string[] {
  if (delimiter !== ' ') return withoutForeignComment(split(line, delimiter));
  const names = split(line, ' ');
  const values = split(row, ' ');
  const aligned = alignedNamesOf(line, values);
  const spansGap = names.some((name) => !line.text.includes(name));
  const differs = spansGap || aligned.length !== names.length || aligned.includes('#');
  if (differs && aligned.length === values.length && namesBothColumns(aligned)) return aligned;
  // The line has another delimiter than the rows.
  const otherDelimiter = /[;|,]\S/u;
  if (otherDelimiter.test(line.text) && otherDelimiter.test(withoutSelectors(line.text))) return [line.text];
  return names;
}

/** A comment after the last name gives that column its unit, unless it is only about another column. */
function withoutForeignComment(names: readonly string[]): readonly string[] {
  const lastField = names.at(-1) ?? '';
  const [name = '', comment] = lastField.split(/\s#/u);
  if (comment === undefined) return names;
  const others = names.slice(0, -1);
  const { words } = nameUnitOf(comment);
  const isMentioned = (text: string): boolean => nameUnitOf(text).words.some((word) => words.includes(word));
  if (isMentioned(name)) return names;
  const isAboutStarts = columnNameOf(name).role !== 'start' && aboutStartsPattern.test(comment);
  if (isAboutStarts || others.some(isMentioned)) return [...others, name.trim()];
  return names;
}

/** Between aligned names, a gap tells the columns apart, so a name may have several words. */
function alignedNamesOf(line: Line, values: readonly string[]): string[] {
  const text = line.text.replace(commentPattern, '').trim();
  const names = text.split(/\s{2,}|\t/u);
  const hasRowNumbers = /^\s*#\s\s/u.test(line.text) && /^[01]$/u.test(values[0] ?? '');
  if (hasRowNumbers && names.length === values.length - 1) names.unshift('#');
  return names;
}

/** Whether a name is rather a fact about the recording, such as `Duration: 24 h`. */
function isSetting(name: string): boolean {
  const key = /^([\p{L} ]+): +\d/u.exec(name)?.[1];
  return key !== undefined && columnNameOf(key).role !== undefined;
}

/** Whether a line has names that are not part of a comment. */
function isUncommented({ line, names }: Header, width: number): boolean {
  if (names.length === 0) return false;
  if (!isComment(line)) return true;
  // In `#,start,duration`, the number sign is the name of a column.
  return width > 2 && names[0] === '' && namesBothColumns(names);
}

/** A title or a comment may mention time and duration too, so it counts only with as many fields as the row. */
function fitsRow({ names }: Header, width: number): boolean {
  const filledNames = names.filter((name) => name !== '');
  return filledNames.length === width && !names.some(isValue);
}

/** Whether two unknown names are rather the words of a title. */
function isTitle({ line, names }: Header, row: Line, delimiter: string): boolean {
  if (delimiter === ' ') {
    const words = withoutSelectors(line.text).split(/[\W_]+/u);
    const hasUnit = words.some((word) => unitMsOf(word) !== undefined);
    return !hasUnit && !/\bend\b/iu.test(line.text);
  }
  const isProse = delimiter === ',' && line.text.includes(', ') && !row.text.includes(', ');
  if (!isProse) return false;
  const columnNames = names.map(columnNameOf);
  return columnNames.every(({ role, unitMs }) => role === undefined && unitMs === undefined);
}

/** Returns the last line that is nothing but the names of both columns, whatever separates them. */
export function pairOfNamesAmong(above: readonly Line[]): Header | undefined {
  for (const line of above.toReversed()) {
    const names = pairOfNames(line);
    if (names !== undefined) return { line, names };
  }
  return undefined;
}

function pairOfNames(line: Line): readonly string[] | undefined {
  const text = line.text.replace(commentPattern, '').trim();
  if (/: +\d/u.test(text)) return undefined;
  const splits: (readonly string[])[] = [];
  for (const delimiter of ['\t', ';', '|', ',']) {
    const names = split(line, delimiter).filter((name) => name !== '');
    splits.push(names);
  }
  splits.push(text.split(/\s{2,}/u));
  splits.push(text.split(spaceAfterBracketsPattern));
  // Words such as "Stall time" are one name, unless each is exact or has a unit.
  const words = split(line, ' ');
  if (words.length === 2 && words.every(isExactOrHasUnit)) splits.push(words);
  return splits.find(isPlainPair);
}

function isExactOrHasUnit(name: string): boolean {
  const { isExact, unitMs } = columnNameOf(name);
  return isExact || unitMs !== undefined;
}

function isPlainPair(names: readonly string[]): boolean {
  if (names.length !== 2 || !namesBothColumns(names)) return false;
  return names.every((name) => columnNameOf(name).isPlain);
}
