/**
 * Writes and reads results that are too large for one string. A string holds 512 MB, about a million
 * elections, so large results have one election per line and are streamed.
 */
import { createReadStream } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { oldSpaceBytes } from '../../../base/process/heap.js';
import { decoderFor } from '../../../base/files/text-file.js';
import { heapRemedy } from '../../../base/text/exit-reasons.js';
import type { Result } from '../format/result.js';
import { checkTextLength } from './shape.js';

const opening = '"elections":[';
/** A result with up to this many elections in total is written as a single line. */
const maxInLine = 100_000;
const pieceLength = 2 ** 20;
/**
 * Lines are parsed in batches of this many characters, because one `JSON.parse` call for many elections is
 * faster than one for each.
 */
const parsedLength = 2 ** 16;

/** Yields the JSON text of a result in chunks. */
export function* textOf(result: Pick<Result, 'cells'>): Generator<string> {
  const { cells } = result;
  if (cells.reduce((sum, { elections }) => sum + elections.length, 0) <= maxInLine) {
    yield `${JSON.stringify(result)}\n`;
    return;
  }
  const skeleton = JSON.stringify({ ...result, cells: cells.map((cell) => ({ ...cell, elections: [] })) });
  const [before = '', ...behind] = skeleton.split(`${opening}]`);
  let piece = before;
  for (const [at, { elections }] of cells.entries()) {
    piece += opening;
    for (const [index, election] of elections.entries()) {
      piece += `${index === 0 ? '' : ','}\n${JSON.stringify(election)}`;
      if (piece.length < pieceLength) continue;
      yield piece;
      piece = '';
    }
    piece += `\n]${behind[at]}`;
  }
  yield `${piece}\n`;
}

/**
 * Parses a file that {@link textOf} wrote, line by line. JSON in any other layout must fit in one string.
 * @throws A `SyntaxError`, a `RangeError` or a file system error.
 */
export async function readLines(file: string): Promise<unknown> {
  let skeleton = '';
  let isInList = false;
  const lists: unknown[][] = [];
  let piece = '';
  for await (const line of linesOf(file)) {
    const isElection: boolean = isInList && !line.startsWith(']');
    if (isElection) piece += line;
    if (isElection && piece.length < parsedLength) continue;
    if (isInList) lists.at(-1)?.push(...(JSON.parse(`[${piece.replace(/,$/u, '')}]`) as unknown[]));
    piece = '';
    if (isElection) continue;
    checkTextLength(skeleton.length + line.length);
    skeleton += line;
    isInList = line.endsWith(opening);
    if (isInList) lists.push([]);
  }
  const result = JSON.parse(skeleton) as Pick<Result, 'cells'>;
  if (lists.length === 0) return result;
  return { ...result, cells: result.cells.map((cell, at) => ({ ...cell, elections: lists[at] })) };
}

/** Yields the lines of a JSON object, trimmed. It stops before a line or the caller's values exhaust the memory. */
async function* linesOf(file: string): AsyncGenerator<string> {
  const maxHeapBytes = 0.8 * oldSpaceBytes();
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let rest = '';
  // The heap is checked once per chunk, and a chunk takes many times its size when parsed.
  for await (const chunk of createReadStream(file, {
    highWaterMark: parsedLength,
  }) as AsyncIterable<Buffer>) {
    const isFirst = decoder === undefined;
    decoder ??= decoderFor(chunk);
    const text = decoder.decode(chunk, { stream: true });
    if (isFirst && !/^\s*(?:\{|$)/u.test(text)) throw new RangeError('it is not an electorate result');
    if (getHeapStatistics().used_heap_size > maxHeapBytes)
      throw new RangeError(`it is too large for the heap. ${heapRemedy}`);
    const [first = '', ...others] = text.split(/[\r\n]/u);
    checkTextLength(rest.length + first.length);
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? '';
    yield* lines.map((line) => line.trim()).filter((line) => line !== '');
  }
  yield rest.trim();
}
