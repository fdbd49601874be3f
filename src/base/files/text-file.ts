/** Reads text as editors, shells and the clipboard leave it: in any Unicode encoding, with any white space. */
import { closeSync, openSync, readSync } from 'node:fs';

/** Far above any certificate bundle or identity file. It ends the reading of a device or of the wrong file. */
const maxSmallBytes = 2 ** 24;

/**
 * Returns the encoding of a text that starts with these bytes. PowerShell and Notepad write UTF-16. Without a byte
 * order mark, it shows in the zero byte of the first character.
 */
export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0) ? 'utf-16be' : 'utf-8';
}

/** Decodes a whole text, without its byte order mark. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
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

/**
 * Like `JSON.parse`, but accepts any white space around a line, such as the no-break spaces of a pasted text. No
 * JSON string spans two lines, so this changes no value.
 */
export function parseEditedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return JSON.parse(text.replaceAll(/[^\r\n]+/gu, (line) => line.trim()));
  }
}
