/** Reads the text of a file of pauses in pieces, so that a log of a gigabyte needs little memory. */
import { closeSync, openSync, readSync } from 'node:fs';
import { messageOf } from '../../../base/errors.js';
import { encodingOf } from '../../../base/files/text-file.js';
import { UnreadablePauses } from './unreadable.js';

/** A regular file. Whatever a recorder appends after `size` bytes is not read. */
export interface SizedFile {
  readonly path: string;
  readonly size: number;
}

const pieceBytes = 2 ** 15;
/** A JVM's line with every decorator has about 400 characters. */
const maxLineLength = 1000;
const gzipMagic = Buffer.of(0x1f, 0x8b);

/**
 * Yields the lines that are not empty. Of a long line it yields only the end.
 * @throws {UnreadablePauses}
 */
export function* linesOf(file: SizedFile): Generator<string> {
  let unfinished = '';
  for (const piece of piecesOf(file)) {
    const lines = (unfinished + piece).split(/\n+/u);
    unfinished = (lines.pop() ?? '').slice(-maxLineLength);
    for (const line of lines) yield line.slice(-maxLineLength);
  }
  yield unfinished;
}

/**
 * Returns the whole text, with a line feed at the end of each line.
 * @throws {UnreadablePauses}
 */
export function textOf(file: SizedFile): string {
  // The pieces are joined outside the heap, which may have room for only one copy of the text. An invalid byte
  // becomes a replacement character of three bytes.
  const bytes = Buffer.allocUnsafe(3 * file.size);
  let length = 0;
  for (const piece of piecesOf(file)) {
    if (piece.includes('\0')) throw new UnreadablePauses('the file is not text; save it as CSV');
    length += bytes.write(piece, length);
  }
  return bytes.toString('utf8', 0, length);
}

function* piecesOf(file: SizedFile): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let followsReturn = false;
  for (const bytes of chunksOf(file)) {
    if (decoder === undefined) {
      const isCompressed = bytes.subarray(0, 2).equals(gzipMagic);
      if (isCompressed) throw new UnreadablePauses('the file is compressed; unpack it with gunzip first');
      decoder = new TextDecoder(encodingOf(bytes));
    }
    const piece = decoder.decode(bytes, { stream: true });
    const endsLineAgain = followsReturn && piece.startsWith('\n');
    const newText = endsLineAgain ? piece.slice(1) : piece;
    yield newText.replaceAll(/\r\n?/gu, '\n');
    followsReturn = piece.endsWith('\r');
  }
  yield decoder?.decode() ?? '';
}

/** Each chunk overwrites the previous one. */
function* chunksOf({ path, size }: SizedFile): Generator<Buffer> {
  const chunk = Buffer.allocUnsafe(pieceBytes);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    for (let position = 0; position < size;) {
      const wantedBytes = Math.min(pieceBytes, size - position);
      const length = readSync(descriptor, chunk, 0, wantedBytes, position);
      if (length === 0) return;
      yield chunk.subarray(0, length);
      position += length;
    }
  } catch (error) {
    throw new UnreadablePauses(messageOf(error));
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
