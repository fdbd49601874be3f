/** Splits a line of a table of pauses into its fields. */
import { parse } from '../../../base/libraries/papaparse.cjs';
import { parseAmount, parseTimestamp, unitMsOf } from './values.js';

/** A line of the file, or the beginning of a very long one. */
export interface Line {
  readonly text: string;
  /** Where the line begins in the file. */
  readonly offset: number;
}

/** Matches the mark at the beginning of a comment. */
export const commentPattern: RegExp = /^\s*(?:#+|\/\/)/u;
/** Matches a line that only separates others, as below the header of a Markdown table. */
export const rulePattern: RegExp = /^[\s|:+]*[-=]{2}[-=\s|:+]*$/u;

const quotedFieldPattern = /^(["'])(.*)\1$/u;
/** Matches a word in brackets, a time of day, the name of a zone or a percent sign. */
const continuationPattern = /^[([].*[)\]]$|^\d\d?:\d\d|^(?:UTC|GMT|%)$/u;
const zoneOffsetPattern = /^[-+]\d\d:?\d\d$/u;
const twoWordNamePattern = /^(?:start time|pause (?:time|duration|length))/iu;
const otherDateOrTimePattern = /^\d+[-/.:]\w+[-/.:]\d[-+\d:.,TZ APM]*$/iu;

/** This many characters suffice to tell a title, a header and a row apart. */
const maxLineLength = 10_000;
/** The search for a header splits every line above each line that may be a row. */
const fieldsByLine = new WeakMap<Line, Map<string, readonly string[]>>();

/** Returns the line that begins at this position, and the position of the next. */
export function lineFrom(text: string, offset: number): Line & { readonly nextOffset: number } {
  const lineFeedAt = text.indexOf('\n', offset);
  const end = lineFeedAt < 0 ? text.length : lineFeedAt;
  const keptEnd = Math.min(end, offset + maxLineLength);
  return { text: text.slice(offset, keptEnd), offset, nextOffset: end + 1 };
}

/** Returns the fields of a line. A header may be a comment, so the mark of a comment is dropped. */
export function split(line: Line, delimiter: string): readonly string[] {
  const byDelimiter = fieldsByLine.get(line) ?? new Map<string, readonly string[]>();
  fieldsByLine.set(line, byDelimiter);
  let fields = byDelimiter.get(delimiter);
  if (fields === undefined) {
    const text = line.text.replace(commentPattern, '');
    const { data } = parse<string[]>(text, { delimiter, newline: '\n' });
    fields = tidyFields(data[0] ?? [], delimiter);
    byDelimiter.set(delimiter, fields);
  }
  return fields;
}

/** Counts the fields that are not empty. */
export function widthOf(line: Line, delimiter: string): number {
  return split(line, delimiter).filter((field) => field !== '').length;
}

/** Whether a line is a comment. */
export function isComment({ text }: Line): boolean {
  return commentPattern.test(text);
}

/** Whether a line may be a row, if only a mistyped one. */
export function resemblesRow(line: Line, delimiter: string): boolean {
  if (isComment(line)) return false;
  const [first = '', ...others] = split(line, delimiter).filter((field) => field !== '');
  if (others.length === 0) return isValue(first);
  if (others.length === 1 && /^[-+.]?\d/u.test(first)) return true;
  // The words of a title have spaces between them, and may include numbers.
  return delimiter !== ' ' && [first, ...others].some(isValue);
}

/** Trims the fields of a row, and drops a comment and empty fields at its end. */
export function tidyFields(rawFields: readonly string[], delimiter: string): string[] {
  const isSpaced = delimiter === ' ';
  // A number sign in a text, as in `GC #3`, begins no comment.
  const commentStart = isSpaced ? /^#/u : /#(?<=\d\p{L}*\s+#)/u;
  const pieces = isSpaced ? rawFields.flatMap((field) => field.split('\t')) : rawFields;
  const fields: string[] = [];
  for (const piece of pieces) {
    const commentAt = piece.includes('#') ? piece.search(commentStart) : -1;
    const uncommented = commentAt < 0 ? piece : piece.slice(0, commentAt);
    const field = uncommented.trim().replace(quotedFieldPattern, '$2');
    if (isSpaced) addWord(fields, field);
    else fields.push(field);
    if (commentAt >= 0) break;
  }
  while (fields.at(-1) === '') fields.pop();
  return fields;
}

/** Adds a word to the fields of a row that spaces separate. */
function addWord(fields: string[], word: string): void {
  if (continues(fields.at(-1), word)) {
    const previous = fields.pop();
    fields.push(`${previous} ${word}`);
  } else if (word !== '') {
    fields.push(word);
  }
}

/**
 * Whether a word belongs to the previous field although a space separates them: a unit, a time of day, a zone, or the
 * second word of a name.
 */
function continues(previous: string | undefined, word: string): boolean {
  if (previous === undefined) return false;
  if (continuationPattern.test(word)) return true;
  if (previous.includes(':') && zoneOffsetPattern.test(word)) return true;
  if (twoWordNamePattern.test(`${previous} ${word}`)) return !previous.includes(' ');
  return /\d$/u.test(previous) && unitMsOf(word) !== undefined;
}

/** A date or a time of day in another format counts too, so that its row is refused for that reason. */
export function isValue(field: string): boolean {
  return isReadable(field) || otherDateOrTimePattern.test(field);
}

/** Whether a field is a number or an ISO 8601 timestamp. */
export function isReadable(field: string): boolean {
  return parseAmount(field) !== null || parseTimestamp(field) !== null;
}
