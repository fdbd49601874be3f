/** Reads a text file in pieces, so that a log of a gigabyte needs little memory. */
import { closeSync, openSync, readSync } from 'node:fs';
import { decoderFor } from './text-file.js';

/** A regular file. Whatever a recorder appends after `size` bytes is not read. */
export interface SizedFile {
  readonly path: string;
  readonly size: number;
}

const pieceBytes = 2 ** 15;
/** A file without line breaks must not exhaust the heap. */
export const maxLineLength = 20_000;

/**
 * Yields the lines. Of a long line it yields only the end.
 * @throws An error of the file system.
 */
export function* linesOf(file: SizedFile): Generator<string> {
  let unfinished = '';
  for (const piece of piecesOf(file)) {
    const lines = (unfinished + piece).split('\n');
    unfinished = (lines.pop() ?? '').slice(-maxLineLength);
    for (const line of lines) yield line.slice(-maxLineLength);
  }
  yield unfinished;
}

function* piecesOf(file: SizedFile): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let followsReturn = false;
  for (const bytes of chunksOf(file)) {
    decoder ??= decoderFor(bytes);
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
  const descriptor = openSync(path, 'r');
  try {
    for (let position = 0; position < size;) {
      const wantedBytes = Math.min(pieceBytes, size - position);
      const length = readSync(descriptor, chunk, 0, wantedBytes, position);
      if (length === 0) return;
      yield chunk.subarray(0, length);
      position += length;
    }
  } finally {
    closeSync(descriptor);
  }
}
