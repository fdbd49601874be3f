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

/**
 * Returns the last line that names both columns with the delimiter of the rows, or else the last with two names above a
 * row of two values.
 */
export function headerAmong(above: readonly Line[], row: Line, delimiter: string): Header | undefined {
  const width = widthOf(row, delimiter);
  const headers = above
    .filter((line) => !resemblesRow(line, delimiter))
    .map((line) => ({ line, names: namesOf(line, row, delimiter) }))
    .filter(({ names }) => !names.some(isSetting));
  // A title or a comment may mention time and duration too, so it counts only with as many fields as the row.
  const fits = ({ names }: Header): boolean =>
    names.filter((name) => name !== '').length === width && !names.some(isValue);
  // In `#,start,duration`, the number sign is the name of a column.
  const isNumbered = ({ names }: Header): boolean => width > 2 && names[0] === '' && namesBothColumns(names);
  const last = headers.findLast(
    (each) => each.names.length > 0 && (!isComment(each.line) || isNumbered(each)),
  );
  if (last !== undefined && namesBothColumns(last.names) && (delimiter !== ' ' || fits(last))) return last;
  const named = headers.findLast((each) => fits(each) && namesBothColumns(each.names));
  if (named !== undefined || width !== 2 || last === undefined || !fits(last)) return named;
  return isTitle(last, row, delimiter) ? undefined : last;
}

/** Whether a name is rather a fact about the recording, such as `Duration: 24 h`. */
function isSetting(name: string): boolean {
  const key = /^([\p{L} ]+): +\d/u.exec(name)?.[1];
  return key !== undefined && columnNameOf(key).role !== undefined;
}

function namesOf(line: Line, row: Line, delimiter: string): readonly string[] {
  if (delimiter !== ' ') return withoutForeignComment(split(line, delimiter));
  const names = split(line, ' ');
  const values = split(row, ' ');
  // Between aligned names, a gap tells the columns apart, so a name may have several words.
  const aligned = line.text
    .replace(commentPattern, '')
    .trim()
    .split(/\s{2,}|\t/u);
  const hasRowNumbers = /^\s*#\s\s/u.test(line.text) && /^[01]$/u.test(values[0] ?? '');
  if (hasRowNumbers && aligned.length === values.length - 1) aligned.unshift('#');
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
  const [name = '', comment] = (names.at(-1) ?? '').split(/\s#/u);
  if (comment === undefined) return names;
  const others = names.slice(0, -1);
  const { words } = nameUnitOf(comment);
  const isMentioned = (text: string): boolean => nameUnitOf(text).words.some((word) => words.includes(word));
  if (isMentioned(name)) return names;
  const isAboutStarts =
    columnNameOf(name).role !== 'start' && /\b(?:starts?|timestamps?|since)\b/iu.test(comment);
  return isAboutStarts || others.some(isMentioned) ? [...others, name.trim()] : names;
}

/** Whether two unknown names are rather the words of a title. */
function isTitle({ line, names }: Header, row: Line, delimiter: string): boolean {
  if (delimiter === ' ') {
    const words = withoutSelectors(line.text).split(/[\W_]+/u);
    return !words.some((word) => unitMsOf(word) !== undefined) && !/\bend\b/iu.test(line.text);
  }
  const isProse = delimiter === ',' && line.text.includes(', ') && !row.text.includes(', ');
  return (
    isProse && names.map(columnNameOf).every(({ role, unitMs }) => role === undefined && unitMs === undefined)
  );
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
  const splits: (readonly string[])[] = ['\t', ';', '|', ','].map((delimiter) =>
    split(line, delimiter).filter((name) => name !== ''),
  );
  splits.push(text.split(/\s{2,}/u), text.split(/(?<=[)\]}]) (?![([{])/u));
  // Words such as "Stall time" are one name, unless each is exact or has a unit.
  const words = split(line, ' ');
  if (
    words.length === 2 &&
    words.map(columnNameOf).every(({ isExact, unitMs }) => isExact || unitMs !== undefined)
  )
    splits.push(words);
  return splits.find(
    (names) =>
      names.length === 2 && namesBothColumns(names) && names.every((name) => columnNameOf(name).isPlain),
  );
}
