/** Finds the delimiter, the header and the rows of a table, among its titles and comments. */
import { isKnownName, namesTwoTimes } from './column-name.js';
import { commentLine, emptyRow, parseRow, type Layout } from './rows.js';
import { headerAdvice, quoted, refuse } from './unreadable.js';
import { isDate, parseAmount } from './values.js';

/** A comma can be a decimal mark, and a space can be padding, so those come last. */
const delimiters = ['\t', ';', '|', ',', ' '];
const maxTitleLines = 1000;
const trailingComment = /(?<=\S\s+)#(?![,;\t|"]|$).*/u;

/** @throws {UnreadablePauses} */
export function findLayout(allLines: Iterable<string>): Layout {
  const lines = Iterator.from(allLines).take(maxTitleLines).toArray();
  if (lines.some((line) => line.includes('\0')))
    refuse('the file is not text in UTF-8, or is compressed; unpack it, or save it as UTF-8');
  for (const [at, line] of lines.entries()) {
    if (emptyRow.test(line)) continue;
    const nextRow = lines.find((other, index) => index > at && isContent(other)) ?? '';
    const below = lines.slice(at + 1).find((other) => !emptyRow.test(other)) ?? '';
    const header = readHeader(line, nextRow);
    // A title can have as many words as a row has values, and the comment below it may be the header.
    if (header !== null && (isContent(below) || header.names.some(isKnownName)))
      return { ...header, lines: allLines, firstLine: at + 2 };
    const firstRow = readFirstRow(line);
    if (firstRow === null) continue;
    checkTitles(lines.slice(0, at));
    return { ...firstRow, lines: allLines, firstLine: at + 1 };
  }
  const at = lines.findIndex((line) => isContent(line) && /\d/u.test(line));
  if (at < 0) refuse('the file lists no pause; each row needs a start and a length, such as 12.5s,80ms');
  const shown = `${quoted(lines[at] ?? '')} is not a start and a length, such as 12.5s,80ms`;
  return refuse(`line ${at + 1}: ${shown}; for other columns, ${headerAdvice}`);
}

type Head = Pick<Layout, 'delimiter' | 'names' | 'positions' | 'firstRow'>;

/** A header has a name for each value of the next row. A comment is a header only if it has a known name. */
function readHeader(line: string, nextRow: string): Head | null {
  const text = line.replace(trailingComment, '');
  for (const delimiter of delimiters) {
    if (delimiter === ' ' && /[,;|]/u.test(text)) continue;
    for (const spelling of new Set([text.replace(/^\s*(?:#+|\/\/) */u, ''), text])) {
      const names = splitNames(spelling, delimiter);
      const isKnown = names.some(isKnownName);
      if (filled(names).length < 2 || (!isKnown && (!isContent(line) || names.some(isValue)))) continue;
      const { fields } = parseRow(nextRow, delimiter, names);
      const isProse = delimiter === ' ' || !isContent(line) || !isKnown;
      if (isProse && fields.length !== names.length) continue;
      // A start beside a length makes a header even above a faulty row, which then gets the error.
      const hasValues = fields.filter(isValue).length >= (isKnown ? 1 : 2);
      if (hasValues || (!isProse && namesTwoTimes(names)))
        return { delimiter, names, positions: null, firstRow: fields };
    }
  }
  return null;
}

/** The first row of a table without a header has two values and nothing else. */
function readFirstRow(line: string): Head | null {
  for (const delimiter of delimiters) {
    const { fields } = parseRow(line.replace(trailingComment, ''), delimiter);
    const positions = [...fields.keys()].filter((index) => fields[index] !== '');
    if (positions.length === 2 && filled(fields).every(isValue))
      return { delimiter, names: fields.map(() => ''), positions, firstRow: fields };
  }
  return null;
}

/** Above rows without a header, a line must be neither a damaged row nor a header that may put the length first. */
function checkTitles(titles: readonly string[]): void {
  for (const [at, title] of titles.entries()) {
    const fields = filled(title.split(/[,;|\t]| {2}/u));
    const hasRowFields = fields.length === 2 || fields.some((field) => parseAmount(field)?.unitMs);
    const isRow = isContent(title) && (hasRowFields || /^\W*\d|^\s*\S+\s+[\d.,]+ ?\p{L}*\s*$/u.test(title));
    if (isRow || /(?:duration|length|pause).*start|duration.*time/iu.test(title))
      refuse(`line ${at + 1}: ${quoted(title)} is neither a row nor a header that fits; ${headerAdvice}`);
  }
}

/** Where spaces align the columns, a single space belongs to a name. So does one in `time (s)` or `time in s`. */
function splitNames(line: string, delimiter: string): string[] {
  if (delimiter !== ' ') return parseRow(line, delimiter).fields;
  const text = line.trim();
  const aligned = parseRow(text.replaceAll(/\s{2,}/gu, '\t'), '\t').fields;
  const words = parseRow(text.replaceAll(/(?<!\sin)\s+(?![\s([]|in )/gu, '\t'), '\t').fields;
  const joinsNames = aligned.some((name) => name.split(' ').filter(isKnownName).length > 1);
  return aligned.length > 1 && !joinsNames ? aligned : words;
}

function filled(fields: readonly string[]): string[] {
  return fields.filter((field) => field !== '');
}

function isContent(line: string): boolean {
  return !emptyRow.test(line) && !commentLine.test(line);
}

function isValue(text: string): boolean {
  return parseAmount(text) !== null || (isDate(text) && !/[,;|\t]\D|\p{L}{4}/u.test(text));
}
