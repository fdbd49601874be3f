/** Decodes text as the WHATWG Encoding Standard does: as UTF-8, unless a byte order mark says UTF-16. */
import { closeSync, openSync, readSync } from 'node:fs';
import { getBOMEncoding, legacyHookDecode } from '../libraries/encoding.cjs';

/** Far above any certificate bundle or identity file. It ends the reading of a device or of the wrong file. */
const maxSmallBytes = 2 ** 24;

/** Returns the decoder for a stream that begins with these bytes. */
export function decoderFor(firstBytes: Uint8Array): InstanceType<typeof TextDecoder> {
  return new TextDecoder(getBOMEncoding(firstBytes) ?? 'utf-8');
}

/** Decodes a whole text, without its byte order mark. */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes);
}

/**
 * Reads a text file of a few kilobytes, which may be a pipe.
 *
 * @throws An error of the file system, or a `RangeError` if the file is far too large.
 */
export function readSmallText(path: string): string {
  const file = openSync(path, 'r');
  try {
    const chunks: Buffer[] = [];
    for (let bytes = 0; bytes <= maxSmallBytes;) {
      const chunk = Buffer.allocUnsafe(2 ** 14);
      const read = readSync(file, chunk);
      if (read === 0) return decodeText(Buffer.concat(chunks));
      chunks.push(chunk.subarray(0, read));
      bytes += read;
    }
    throw new RangeError(
      `${path} is larger than ${maxSmallBytes / 2 ** 20} MiB, so it is not the right file`,
    );
  } finally {
    closeSync(file);
  }
}
