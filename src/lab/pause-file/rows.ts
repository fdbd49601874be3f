/** Splits the rows of a table into fields. */
import { parse } from '../../base/libraries/papaparse.cjs';
import { parseName } from './column-name.js';
import { refuse, UnreadablePauses } from './unreadable.js';
import { unitMsOf } from './values.js';

/** A table, split into its header and the rest. */
export interface Layout {
  readonly delimiter: string;
  /** A table without a header has an empty name for each column. */
  readonly names: readonly string[];
  /** The positions of the two columns that a table without a header fills, or null if it has a header. */
  readonly positions: readonly number[] | null;
  /** The text of the rows, in which each comment is an empty line. */
  readonly body: string;
  /** The number of the first line of `body` in the file. */
  readonly firstLine: number;
  /** A title or a comment that mentions a unit of time. */
  readonly unitNote: string | undefined;
}

/** An empty row, or a rule below the header. */
export const emptyRow: RegExp = /^[\s,;|:=+"-]*$/u;

/**
 * Calls `visit` with the fields of each row and the comment at its end, and adds the line number to an error.
 * @throws {UnreadablePauses}
 */
export function forEachRow(layout: Layout, visit: (fields: string[], comment: string) => void): void {
  const { body, delimiter, names } = layout;
  const unitsMs = names.map((name) => parseName(name).unitMs ?? NaN);
  let offset = 0;
  try {
    parse<string[]>(body, {
      delimiter,
      newline: '\n',
      // The fast mode would hold all lines at once.
      fastMode: false,
      step: ({ data, errors, meta }) => {
        if (errors.length > 0) refuse('a quotation mark has no counterpart');
        const comment = cutComment(data, names.length - 1, delimiter);
        const fields = data.map(unquoted);
        // Files that were joined have the header several times.
        const isHeader = names.every((name, index) => name === fields[index]);
        // A row that only repeats the units of the names says nothing.
        const repeatsUnit = (field: string, at: number) => offset === 0 && unitMsOf(field) === unitsMs[at];
        const isEmpty = fields.every((field, at) => emptyRow.test(field) || repeatsUnit(field, at));
        if (!isHeader && !isEmpty) visit(checkWidth(fields, layout), comment);
        offset = meta.cursor;
      },
    });
  } catch (error) {
    if (!(error instanceof UnreadablePauses)) throw error;
    const line = layout.firstLine + body.slice(0, offset).replaceAll(/[^\n]+/gu, '').length;
    refuse(`line ${line}: ${error.message}`);
  }
}

/** A row may lack its last fields, except between spaces, where any of its fields could be the missing one. */
function checkWidth(fields: string[], { names, delimiter, positions }: Layout): string[] {
  const isShort = delimiter === ' ' && fields.length < names.length;
  const fits = fields.every((field, at) => field === '' || (positions?.includes(at) ?? at < names.length));
  if (fits && !isShort) return fields;
  return refuse(`the row has ${fields.length} columns instead of ${positions?.length ?? names.length}`);
}

/** Removes a comment that begins in or after the last column, and returns it. */
export function cutComment(fields: string[], lastIndex: number, delimiter: string): string {
  if (fields.length <= lastIndex + 1 && fields[lastIndex]?.includes('#') !== true) return '';
  const rest = fields.slice(lastIndex).join(delimiter);
  const at = rest.search(/[\s,;]#/u);
  if (at < 0) return '';
  fields.splice(lastIndex, Infinity, ...rest.slice(0, at).split(delimiter));
  return rest.slice(at + 1);
}

/** Returns the fields of one line. */
export function split(line: string, delimiter: string): string[] {
  const [fields = []] = parse<string[]>(line, { delimiter, newline: '\n' }).data;
  return fields.map(unquoted);
}

function unquoted(field: string): string {
  const text = field.trim();
  return text.startsWith("'") || text.startsWith('"') ? text.replace(/^(['"])(.*)\1$/u, '$2') : text;
}
