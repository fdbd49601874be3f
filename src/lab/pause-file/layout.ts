/** Finds the delimiter, the header and the rows of a table, among its titles and comments. */
import { isKnownName, parseName } from './column-name.js';
import { cutComment, emptyRow, split, type Layout } from './rows.js';
import { headerAdvice, quoted, refuse } from './unreadable.js';
import { isDate, mentionsUnit, parseAmount } from './values.js';

/** A comma can be a decimal mark, and a space can be padding, so those come last. */
const delimiters = ['\t', ';', '|', ',', ' '];
const maxTitleLines = 1000;
/** The error of a spreadsheet, such as `#VALUE!` or `####`, is no comment. */
const commentLine = /^[^\S\n]*(?:\/\/|```|#(?![A-Z/0]+[!?]|N\/A|#*[,;\t]\d)).*/gmu;
const trailingComment = /(?<=\S\s+)#(?![,;\t|"]|$).*/u;

/** @throws {UnreadablePauses} */
export function findLayout(text: string): Layout {
  if (text.includes('\0'))
    refuse('the file is not text in UTF-8, or is compressed; unpack it, or save it as UTF-8');
  // The fields of a much longer line could exhaust the heap.
  if (/^.{20000}/mu.test(text)) refuse('a line has 20,000 characters or more, so the file is no table');
  const lines = text.split('\n', maxTitleLines);
  for (const [at, line] of lines.entries()) {
    if (emptyRow.test(line)) continue;
    const nextRow = lines.find((other, index) => index > at && isContent(other)) ?? '';
    const below = lines.slice(at + 1).find((other) => !emptyRow.test(other)) ?? '';
    const candidate = readHeader(line, nextRow);
    // A title can have as many words as a row has values, and the comment below it may be the header.
    const header = isContent(below) || candidate?.names.some(isKnownName) === true ? candidate : null;
    const head = header ?? readFirstRow(line);
    if (head === null) continue;
    if (header === null) checkTitles(lines.slice(0, at));
    const bodyAt = header === null ? at : at + 1;
    let unitNote = [...lines.slice(0, at), trailingComment.exec(line)?.[0] ?? ''].find(mentionsUnit);
    const offset = lines.slice(0, bodyAt).reduce((sum, above) => sum + above.length + 1, 0);
    const rows = text.slice(offset).replaceAll(commentLine, (comment) => {
      if (comment !== line && mentionsUnit(comment)) unitNote ??= comment;
      return '';
    });
    return { ...head, body: tidy(rows, head.delimiter, head.names), firstLine: bodyAt + 1, unitNote };
  }
  const at = lines.findIndex((line) => isContent(line) && /\d/u.test(line));
  if (at < 0) refuse('the file lists no pause; each row needs a start and a length, such as 12.5,80');
  const shown = `${quoted(lines[at] ?? '')} is not a start and a length, such as 12.5,80`;
  return refuse(`line ${at + 1}: ${shown}; for other columns, ${headerAdvice}`);
}

type Head = Pick<Layout, 'delimiter' | 'names' | 'positions'>;

/** A header has a name for each value of the next row. A comment is a header only if it has a known name. */
function readHeader(line: string, nextRow: string): Head | null {
  const text = line.replace(trailingComment, '');
  for (const delimiter of delimiters) {
    if (delimiter === ' ' && /[,;|]/u.test(text)) continue;
    for (const spelling of new Set([text.replace(/^\s*(?:#+|\/\/) */u, ''), text])) {
      const names = splitNames(spelling, delimiter);
      const isKnown = names.some(isKnownName);
      if (filled(names).length < 2 || (!isKnown && (!isContent(line) || names.some(isValue)))) continue;
      const fields = split(tidy(nextRow, delimiter, names), delimiter);
      cutComment(fields, names.length - 1, delimiter);
      const isProse = delimiter === ' ' || !isContent(line) || !isKnown;
      if (isProse && fields.length !== names.length) continue;
      // A start beside a length makes a header even above a faulty row, which then gets the error.
      const stated = names.filter((name) => isKnownName(name) || parseName(name).unitMs !== undefined);
      const hasValues = fields.filter(isValue).length >= (isKnown ? 1 : 2);
      if (hasValues || (!isProse && stated.length > 1)) return { delimiter, names, positions: null };
    }
  }
  return null;
}

/** The first row of a table without a header has two values and nothing else. */
function readFirstRow(line: string): Head | null {
  for (const delimiter of delimiters) {
    const fields = split(tidy(line.replace(trailingComment, ''), delimiter, []), delimiter);
    const positions = [...fields.keys()].filter((index) => fields[index] !== '');
    if (positions.length === 2 && filled(fields).every(isValue))
      return { delimiter, names: fields.map(() => ''), positions };
  }
  return null;
}

/** Above rows without a header, a line must be neither a damaged row nor a header in another notation. */
function checkTitles(titles: readonly string[]): void {
  const lastLines = new Set([titles.findLast((title) => !emptyRow.test(title)), titles.findLast(isContent)]);
  for (const [at, title] of titles.entries()) {
    const rows = delimiters.slice(0, -1).map((delimiter) => filled(split(title, delimiter)));
    const words = title.trim().split(/\s+/u);
    const isRow = isContent(title) && /^\W*\d|^\s*\S+\s+[\d.,]+\s*$/u.test(title);
    const hasNames = [...rows, words].some((row) => row.length === 2 && row.some(isKnownName));
    // In a comment, a comma or a semicolon before a space is prose.
    const hasGap = /[^#\s](?:[,;][^\s\d,;]| \||(?:\t|  )\s*\S)/u.test(title);
    const hasFields = hasGap || (isContent(title) && rows.some((fields) => fields.length === 2));
    const putsLengthFirst = /(?:duration|length|pause)\b.*\bstart\b|duration\W+time/iu.test(title);
    if (isRow || hasNames || (lastLines.has(title) && (hasFields || putsLengthFirst)))
      refuse(`line ${at + 1}: ${quoted(title)} is neither a row nor a header that fits; ${headerAdvice}`);
  }
}

/** Removes the padding that the parser would take for a field or a part of one. */
function tidy(rows: string, delimiter: string, names: readonly string[]): string {
  if (delimiter !== ' ')
    return rows.includes('"') ? rows.replaceAll(/(^|[,;|\t])[^\S\n\t]+"/gmu, '$1"') : rows;
  const spaced = rows
    .replaceAll(/[^\S\n]{2,}|[^\S\n ]/gu, ' ')
    .replaceAll(/^ | $/gmu, '')
    .replaceAll(/(-\d\d) (?=\d\d?:\d\d)/gu, '$1T');
  if (names.some((name) => /units?$/iu.test(name))) return spaced;
  return spaced.replaceAll(/(\d) (?=(?:[nuµμm]?s(?:ecs?)?|\w*seconds?|millis|min(?:ute)?s?)\b)/gu, '$1');
}

/** Where spaces align the columns, a single space belongs to a name. So does one in `time (s)` or `time in s`. */
function splitNames(line: string, delimiter: string): string[] {
  if (delimiter !== ' ') return split(tidy(line, delimiter, []), delimiter);
  const text = line.trim();
  const aligned = split(text.replaceAll(/\s{2,}/gu, '\t'), '\t');
  const words = split(text.replaceAll(/(?<!\sin)\s+(?![\s([]|in )/gu, '\t'), '\t');
  const joinsNames = aligned.some((name) => name.split(' ').filter(isKnownName).length > 1);
  return aligned.length > 1 && !joinsNames ? aligned : words;
}

function filled(fields: readonly string[]): string[] {
  return fields.filter((field) => field !== '');
}

function isContent(line: string): boolean {
  return !emptyRow.test(line) && line.search(commentLine) < 0;
}

function isValue(text: string): boolean {
  return parseAmount(text) !== null || (isDate(text) && !/[,;|\t]\D|\p{L}{4}/u.test(text));
}
