/** Splits the rows of a table into fields. */
import { maxLineLength } from '../../base/files/text-lines.js';
import { parse } from '../../base/libraries/papaparse.cjs';
import { isKnownName } from './column-name.js';
import { refuse, UnreadablePauses } from './unreadable.js';
import { unitMsOf } from './values.js';

/** The lines of a table, and how to read them. */
export interface Layout {
  readonly delimiter: string;
  /** A table without a header has an empty name for each column. */
  readonly names: readonly string[];
  /** The positions of the two columns that a table without a header fills, or null if it has a header. */
  readonly positions: readonly number[] | null;
  readonly firstRow: readonly string[];
  /** All lines of the file. Each pass reads them anew, so that padding and other columns need no memory. */
  readonly lines: Iterable<string>;
  /** The number of the first line below the header. */
  readonly firstLine: number;
}

type Row = { readonly fields: string[]; readonly hasOpenQuote: boolean };

const maxRows = 1_000_000;
const totalLabel = /^(?:(?:grand |sub)?totals?|sum):?$/iu;
/** An empty row, or a rule below the header. */
export const emptyRow: RegExp = /^[\s,;|:=+"-]*$/u;
/** The error of a spreadsheet, such as `#VALUE!` or `####`, is no comment. */
export const commentLine: RegExp = /^\s*(?:\/\/|```|#(?![A-Z/0]+[!?]|N\/A|#*[,;\t]\d))/u;

/**
 * Calls `visit` with the fields of each row, and adds the line number to an error.
 * @throws {UnreadablePauses}
 */
export function forEachRow(layout: Layout, visit: (fields: string[]) => void): void {
  const { lines, firstLine, delimiter, names } = layout;
  let lineNumber = 0;
  let rowLine = 0;
  let rowCount = 0;
  /** The lines so far of a row whose quoted field goes on. */
  let unfinished = '';
  try {
    for (const line of lines) {
      lineNumber += 1;
      if (unfinished === '') rowLine = lineNumber;
      if (lineNumber < firstLine) continue;
      if (unfinished === '' && commentLine.test(line)) {
        checkComment(line, layout);
        continue;
      }
      if (line.length >= maxLineLength) refuse('the row has 20,000 characters or more');
      const { fields, hasOpenQuote } = parseRow(unfinished + line, delimiter, names);
      unfinished = hasOpenQuote ? `${unfinished}${line}\n` : '';
      if (unfinished.length >= maxLineLength) break;
      // Files that were joined have the header several times.
      const isHeader = names.every((name, index) => name === fields[index]);
      if (hasOpenQuote || isHeader || fields.every((field) => emptyRow.test(field))) continue;
      if (totalLabel.test(fields[0] ?? '')) refuse('a row of totals is no pause; delete it');
      if (fields.every((field) => field === '' || unitMsOf(field) !== undefined))
        refuse('a row of units is no pause; put the units into the header');
      rowCount += 1;
      if (rowCount > maxRows) refuse('the file has over a million rows; leave out the shortest pauses');
      visit(checkWidth(fields, layout));
    }
    if (unfinished !== '') refuse('a quotation mark has no counterpart');
  } catch (error) {
    if (!(error instanceof UnreadablePauses)) throw error;
    refuse(`line ${rowLine}: ${error.message}`);
  }
}

/** A file that was joined to another may bring its own header as a comment. */
function checkComment(line: string, { names, delimiter }: Layout): void {
  const { fields } = parseRow(line.replace(/^\s*(?:#+|\/\/) */u, ''), delimiter);
  const isHeader = fields.length === names.length && fields.filter(isKnownName).length > 1;
  if (isHeader && fields.some((field, at) => field !== names[at]))
    refuse('this is another header than the first; give all rows the same columns and units');
}

/** A row may lack its last fields, except between spaces, where any of its fields could be the missing one. */
function checkWidth(fields: string[], { names, delimiter, positions }: Layout): string[] {
  const isShort = delimiter === ' ' && fields.length < names.length;
  const fits = fields.every((field, at) => field === '' || (positions?.includes(at) ?? at < names.length));
  if (fits && !isShort) return fields;
  return refuse(`the row has ${fields.length} columns instead of ${positions?.length ?? names.length}`);
}

/** Returns the fields of a row under these names, without a comment that begins in or after the last column. */
export function parseRow(row: string, delimiter: string, names: readonly string[] = []): Row {
  const text = withoutPadding(row, delimiter, names);
  // The parser is slow to start, and only quotation marks need it.
  const parsed = text.includes('"') ? parse<string[]>(`${text}\n`, { delimiter, newline: '\n' }) : null;
  const fields = parsed?.data[0] ?? text.split(delimiter);
  const rest = names.length === 0 ? '' : fields.slice(names.length - 1).join(delimiter);
  const commentAt = rest.search(/[\s,;]#/u);
  if (commentAt >= 0) fields.splice(names.length - 1, Infinity, ...rest.slice(0, commentAt).split(delimiter));
  return { fields: fields.map(unquoted), hasOpenQuote: parsed !== null && parsed.errors.length > 0 };
}

/** Removes the spaces that the parser would take for a field or a part of one. */
function withoutPadding(row: string, delimiter: string, names: readonly string[]): string {
  if (delimiter !== ' ') return row.replaceAll(/(^|[,;|\t])[^\S\t]+"/gu, '$1"');
  const spaced = row
    .trim()
    .replaceAll(/\s+/gu, ' ')
    .replaceAll(/(-\d\d) (?=\d\d?:\d\d)/gu, '$1T');
  if (names.some((name) => /units?$/iu.test(name))) return spaced;
  return spaced.replaceAll(/(\d) (?=(?:[nuµμm]?s(?:ecs?)?|\w*seconds?|millis|min(?:ute)?s?)\b)/gu, '$1');
}

function unquoted(field: string): string {
  const text = field.trim();
  return text.startsWith("'") || text.startsWith('"') ? text.replace(/^(['"])(.*)\1$/u, '$2') : text;
}
