/** Parses the text of a file of pauses into the start and the length of each row. */
import { parse } from '../../../base/libraries/papaparse.cjs';
import { commentPattern, layoutOf, tidyFields, type Layout } from './layout.js';
import { quoted, UnreadablePauses } from './unreadable.js';
import { AmountColumn, parseTimestamp } from './values.js';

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
const spreadsheetError = /^#(?:[A-Z/0]+[!?]|N\/A|#{3,})(?=[,;\t]\d)/mu;
const maxRows = 1_000_000;
/** Empty lines cost time too. This allows one after each row, and as many comments. */
const maxLines = 3 * maxRows;
/** No Unix time in seconds is this large, but every one in milliseconds since 1974 is. */
const maxBareSeconds = 1e11;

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
  const lengths = new AmountColumn(layout.length.unitMs ?? 1);
  let count = 0;
  forEachRow(text, layout, (fields, offset) => {
    if ((count += 1) > maxRows) throw tooManyRows();
    const [start, length] = [fields[layout.start.index], fields[layout.length.index]];
    if (fields.length > layout.width)
      throw new UnreadablePauses(`the row has ${fields.length} columns instead of ${layout.width}`, offset);
    if (!start || !length)
      throw new UnreadablePauses(`the row lacks the ${start ? 'length' : 'start'} of its pause`, offset);
    starts.add(start, offset);
    const unit = layout.unitIndex === undefined ? '' : (fields[layout.unitIndex] ?? '');
    const lengthMs = lengths.add(`${length}${unit}`, offset);
    if (lengthMs === null)
      throw new UnreadablePauses(
        `the length ${quoted(length + unit)} is not a time such as 80 or 1.5s`,
        offset,
      );
    if (lengthMs < 0) throw new UnreadablePauses(`the length ${quoted(length)} is negative`, offset);
  });
  // A mark that every start has is the decimal mark of the file, because some starts would have no thousands.
  const usualMark =
    (['.', ','] as const).find((mark) => count > 0 && starts.amounts.hasOnly(mark)) ??
    (layout.delimiter === ';' ? ',' : '.');
  return {
    startsMs: starts.timestampsMs.length > 0 ? starts.timestampsMs : starts.amounts.finish(usualMark),
    lengthsMs: lengths.finish(usualMark),
    lengthColumn: layout.header?.[layout.length.index] ?? null,
    lengthUnit: lengths.unit,
    clock: starts.clock,
  };
}

/** Returns the number of the line that has this position of the text. */
export function lineAt(text: string, offset: number): number {
  let line = 1;
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) line += 1;
  return line;
}

function tooManyRows(): UnreadablePauses {
  return new UnreadablePauses('the file has over a million rows; leave out the shortest pauses');
}

/** Skips empty rows, comments, and the repeated header of files that were joined. */
function forEachRow(text: string, layout: Layout, visit: (fields: string[], offset: number) => void): void {
  const { delimiter, header } = layout;
  let offset = layout.offset;
  parse<string[]>(text.slice(offset), {
    delimiter,
    newline: '\n',
    comments: '#',
    // The fast mode holds all lines in memory at once.
    fastMode: false,
    step: ({ data, errors, meta }) => {
      // The parser passes over comments without a step.
      while (text[offset] === '#') offset = text.indexOf('\n', offset) + 1 || text.length;
      if (errors.length > 0) throw new UnreadablePauses('a quotation mark has no counterpart', offset);
      const fields = tidyFields(data, delimiter);
      const isHeader = header?.every((name, at) => name === fields[at]) === true;
      if (fields.length > 0 && !commentPattern.test(fields[0] ?? '') && !isHeader) visit(fields, offset);
      offset = layout.offset + meta.cursor;
    },
  });
}

/** Collects the starts, which must all have one form: two forms would have no common origin. */
class StartColumn {
  readonly timestampsMs: number[] = [];
  readonly amounts: AmountColumn;
  clock: Rows['clock'] = 'elapsed';
  readonly #hasUnit: boolean;
  #form: string | null = null;

  constructor(unitMs: number | undefined) {
    this.amounts = new AmountColumn(unitMs ?? 1000);
    this.#hasUnit = unitMs !== undefined;
  }

  add(text: string, offset: number): void {
    const refuse = (cause: string): never => {
      throw new UnreadablePauses(`the start ${quoted(text)} ${cause}`, offset);
    };
    const timestamp = parseTimestamp(text);
    const ms =
      timestamp?.ms ??
      this.amounts.add(text, offset) ??
      refuse('is ambiguous or invalid; write seconds, or an ISO 8601 timestamp such as 2027-04-03T10:15:00Z');
    if (timestamp !== null) this.timestampsMs.push(ms);
    else if (!this.#hasUnit && ms >= 1000 * maxBareSeconds)
      refuse('is too large for seconds; name its unit in a header such as start_ms,duration_ms');
    if (timestamp !== null) this.clock = timestamp.hasZone ? 'utc' : 'local';
    const form =
      timestamp === null ? 'a number' : `a timestamp ${timestamp.hasZone ? 'with' : 'without'} a zone`;
    if (form !== (this.#form ??= form)) refuse(`is ${form}, but the first start is ${this.#form}`);
  }
}
