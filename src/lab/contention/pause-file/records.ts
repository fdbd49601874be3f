/** Walks through the rows and comments of a table of pauses, with a bound on the memory that one row can take. */
import { parse } from '../../../base/libraries/papaparse.cjs';
import { commentPattern, lineFrom, rulePattern, tidyFields, type Line } from './fields.js';
import type { Layout } from './layout.js';
import { UnreadablePauses } from './unreadable.js';

/** Receives the contents of a table in the order of the file. */
interface TableVisitor {
  row(fields: readonly string[], offset: number): void;
  comment(line: Line): void;
}

/** The parser gets this many characters at a time, because it builds all fields of a row before it returns one. */
const maxRowLength = 4_000_000;

/**
 * Skips empty rows, rules, and the repeated header of files that were joined.
 * @throws {UnreadablePauses}
 */
export function visitTable(text: string, layout: Layout, visitor: TableVisitor): void {
  let offset = skipComments(text, layout.offset, visitor);
  while (offset < text.length) {
    const nextOffset = visitPiece(text, offset, layout, visitor);
    if (nextOffset === offset)
      throw new UnreadablePauses(
        'the row has over four million characters; put each pause on its own line, and close every quotation mark',
        offset,
      );
    offset = nextOffset;
  }
}

/** Visits the whole rows of one piece of the text, and returns where the next piece begins. */
function visitPiece(text: string, pieceOffset: number, layout: Layout, visitor: TableVisitor): number {
  const { delimiter } = layout;
  const piece = text.slice(pieceOffset, pieceOffset + maxRowLength);
  const isLastPiece = pieceOffset + piece.length === text.length;
  // The parser drops a byte order mark, which a joined file can have anywhere, and does not count it.
  const cursorOffset = piece.startsWith('\uFEFF') ? pieceOffset + 1 : pieceOffset;
  let offset = pieceOffset;
  parse<string[]>(piece, {
    delimiter,
    newline: '\n',
    comments: '#',
    // The fast mode holds all lines in memory at once.
    fastMode: false,
    step: ({ data, errors, meta }) => {
      const end = cursorOffset + meta.cursor;
      if (!isLastPiece && end >= pieceOffset + piece.length) return;
      if (errors.length > 0) throw new UnreadablePauses('a quotation mark has no counterpart', offset);
      const fields = tidyFields(data, delimiter);
      if (commentPattern.test(fields[0] ?? '')) visitor.comment(lineFrom(text, offset));
      else if (isRow(fields, layout)) visitor.row(fields, offset);
      // The parser passes over comments without a step.
      offset = skipComments(text, Math.max(offset, end), visitor);
    },
  });
  return isLastPiece ? text.length : offset;
}

function isRow(fields: readonly string[], { header }: Layout): boolean {
  if (fields.length === 0) return false;
  const repeatsHeader = header !== null && header.every((name, at) => name === fields[at]);
  return !repeatsHeader && !isRule(fields);
}

function isRule(fields: readonly string[]): boolean {
  return fields.every((field) => field === '' || rulePattern.test(field));
}

function skipComments(text: string, firstOffset: number, visitor: TableVisitor): number {
  let offset = firstOffset;
  while (text[offset] === '#') {
    const line = lineFrom(text, offset);
    visitor.comment(line);
    offset = line.nextOffset;
  }
  return offset;
}
