/** Parses the text of a file of pauses into the start and the length of each row. */
import { AmountColumn, StartColumn } from './collected-columns.js';
import type { Role } from './column-name.js';
import type { Line } from './fields.js';
import { defaultUnitsMs } from './header.js';
import { layoutOf, type Layout } from './layout.js';
import { visitTable } from './records.js';
import { contradictionOf } from './unit-notes.js';
import { quoted, UnreadablePauses } from './unreadable.js';
import type { Mark } from './values.js';

/** The rows in the order of the file. */
export interface Rows {
  readonly startsMs: readonly number[];
  readonly lengthsMs: readonly number[];
  /** The header's name of the column of lengths, or null without a header. */
  readonly lengthColumn: string | null;
  /** The unit in which the lengths were read: ns, µs, ms, s, min, h or d. Null if the rows have different units. */
  readonly lengthUnit: string | null;
  /** Whether the starts came from timestamps with a zone, timestamps without one, or plain numbers. */
  readonly clock: 'utc' | 'local' | 'elapsed';
}

/** A row that begins with such a value would pass for a comment. */
const spreadsheetError = /^#(?:[A-Z/0]{1,20}[!?]|N\/A|#{3,255})(?=[,;\t]\d)/mu;
const maxRows = 1_000_000;
/** Empty lines cost time too. This allows one after each row, and as many comments. */
const maxLines = 3 * maxRows;
/** Only this many different comments among the rows are searched for units, because that is slow. */
const maxComments = 1000;

/**
 * @param text Its lines end with a line feed.
 * @throws {UnreadablePauses}
 */
export function parseRows(text: string): Rows {
  if (lineAt(text, text.length) > maxLines) throw tooManyRows();
  const spoiled = spreadsheetError.exec(text);
  if (spoiled !== null)
    throw new UnreadablePauses(`${quoted(spoiled[0])} is the error of a spreadsheet`, spoiled.index);
  const layout = layoutOf(text);
  const starts = new StartColumn(layout.start.unitMs);
  const lengths = new AmountColumn(layout.length.unitMs ?? defaultUnitsMs.length);
  const comments = new Map<string, Line>();
  let count = 0;
  visitTable(text, layout, {
    row(fields, offset) {
      count += 1;
      if (count > maxRows) throw tooManyRows();
      addRow(fields, offset, layout, starts, lengths);
    },
    comment(line) {
      if (count === 0 || comments.size >= maxComments) return;
      if (!comments.has(line.text)) comments.set(line.text, line);
    },
  });
  const laterComments = [...comments.values()];
  if (starts.amounts.hasBareNumber) checkUnit('start', layout, laterComments);
  if (lengths.hasBareNumber) checkUnit('length', layout, laterComments);
  const defaultMark = defaultMarkOf(starts.amounts, layout.delimiter);
  return {
    startsMs: starts.finish(lengths.decimalMarks, defaultMark),
    lengthsMs: lengths.finish(starts.amounts.decimalMarks, defaultMark),
    lengthColumn: layout.header?.[layout.length.index] ?? null,
    lengthUnit: lengths.unit,
    clock: starts.clock,
  };
}

/** Returns the number of the line that has this position of the text. */
export function lineAt(text: string, offset: number): number {
  let line = 1;
  let lineFeedAt = text.indexOf('\n');
  while (lineFeedAt >= 0 && lineFeedAt < offset) {
    line += 1;
    lineFeedAt = text.indexOf('\n', lineFeedAt + 1);
  }
  return line;
}

function tooManyRows(): UnreadablePauses {
  return new UnreadablePauses('the file has over a million rows; leave out the shortest pauses');
}

function addRow(
  fields: readonly string[],
  offset: number,
  layout: Layout,
  starts: StartColumn,
  lengths: AmountColumn,
): void {
  const start = fields[layout.start.index];
  const length = fields[layout.length.index];
  if (fields.length > layout.width)
    throw new UnreadablePauses(`the row has ${fields.length} columns instead of ${layout.width}`, offset);
  if (!start) throw new UnreadablePauses('the row lacks the start of its pause', offset);
  if (!length) throw new UnreadablePauses('the row lacks the length of its pause', offset);
  starts.add(start, offset);
  let lengthWithUnit = length;
  if (layout.unitIndex !== undefined) lengthWithUnit += fields[layout.unitIndex] ?? '';
  const lengthMs = lengths.add(lengthWithUnit, offset);
  if (lengthMs === null)
    throw new UnreadablePauses(
      `the length ${quoted(lengthWithUnit)} is not a time such as 80 or 1.5s`,
      offset,
    );
  if (lengthMs < 0) throw new UnreadablePauses(`the length ${quoted(length)} is negative`, offset);
}

/** Refuses a column of bare numbers if the file leaves a doubt about their unit. */
function checkUnit(role: Role, layout: Layout, laterComments: readonly Line[]): void {
  const { unitMs, unitError } = layout[role];
  if (unitError !== undefined) throw unitError;
  // The header overrides a title, but a later comment may be the header of a joined file.
  const lines = unitMs === undefined ? [...layout.titles, ...laterComments] : laterComments;
  const contradiction = contradictionOf(role, lines, layout);
  if (contradiction !== undefined) throw contradiction;
}

/** Returns the decimal mark of a file in which no value shows one clearly. */
function defaultMarkOf(starts: AmountColumn, delimiter: string): Mark {
  // A mark that every start has is the decimal mark, because some starts would have no thousands.
  if (starts.hasOnly('.')) return '.';
  if (starts.hasOnly(',')) return ',';
  return delimiter === ';' ? ',' : '.';
}
