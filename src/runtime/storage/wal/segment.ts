/**
 * The layout of one segment file of the write-ahead log. All numbers are 32-bit little-endian.
 *
 *     segment = salt, record..., zeros
 *     record  = header checksum, payload length, payload checksum, payload (UTF-8)
 *
 * The checksums are CRC-32. The header checksum also covers the segment's random salt and the record's offset,
 * so neither a user's value nor a stale disk block can pass for a record.
 */
import { crc32 } from 'node:zlib';

export const saltBytes = 4;
const headerBytes = 12;

/** The folder of the segments, inside a store's folder. Releases that predate it refuse such a store. */
export const logFolderName = 'wal';

/** Returns the file name of a segment. Zero-padding keeps the names in order. */
export function segmentName(number: number): string {
  return `${String(number).padStart(12, '0')}.wal`;
}

/** Returns the number of the segment with this file name, or null if the file is not a segment. */
export function segmentNumber(name: string): number | null {
  return /^\d{12}\.wal$/u.test(name) ? Number.parseInt(name, 10) : null;
}

/** Encodes a record that will be written at `offset` in the segment with this salt. */
export function encodeRecord(payload: string, salt: number, offset: number): Buffer {
  const length = Buffer.byteLength(payload);
  const record = Buffer.allocUnsafe(headerBytes + length);
  record.write(payload, headerBytes);
  record.writeUInt32LE(length, 4);
  record.writeUInt32LE(crc32(record.subarray(headerBytes)), 8);
  record.writeUInt32LE(headerChecksum(record, 0, salt + offset), 0);
  return record;
}

export interface Segment {
  readonly salt: number;
  /** The payloads of the valid records at the start of the segment. */
  readonly payloads: readonly string[];
  /** The offset of the last of these records. */
  readonly lastAt: number;
  /** The offset after the last of these records. */
  readonly end: number;
  /**
   * What follows those records.
   *
   * - `clean`: only zeros.
   * - `torn`: the remains of one unfinished write. A power loss can leave any of its sectors missing, zeroed or
   *   garbled. That write was never acknowledged.
   * - `damaged`: a bad record and, somewhere after it, a valid one. Each record is flushed before the next is
   *   written, so the bad record had been acknowledged.
   */
  readonly rest: 'clean' | 'torn' | 'damaged';
}

export function decodeSegment(bytes: Buffer): Segment {
  const salt = bytes.length < saltBytes ? 0 : bytes.readUInt32LE(0);
  const payloads: string[] = [];
  let lastAt = saltBytes;
  let end = saltBytes;
  for (let next = endOfRecord(bytes, end, salt); next !== null; next = endOfRecord(bytes, end, salt)) {
    payloads.push(bytes.toString('utf8', end + headerBytes, next));
    [lastAt, end] = [end, next];
  }
  return { salt, payloads, lastAt, end, rest: classifyRest(bytes, end, salt) };
}

function classifyRest(bytes: Buffer, from: number, salt: number): Segment['rest'] {
  const rest = bytes.subarray(from);
  if (rest.equals(Buffer.alloc(rest.length))) return 'clean';
  // Search byte by byte, because the length in a bad header may be wrong too.
  for (let at = from + 1; at < bytes.length; at += 1)
    if (endOfRecord(bytes, at, salt) !== null) return 'damaged';
  return 'torn';
}

/** Returns the offset after the record at `at`, or null if no valid record starts there. */
function endOfRecord(bytes: Buffer, at: number, salt: number): number | null {
  if (at + headerBytes > bytes.length) return null;
  const length = bytes.readUInt32LE(at + 4);
  const end = at + headerBytes + length;
  if (length === 0 || end > bytes.length) return null;
  if (bytes.readUInt32LE(at) !== headerChecksum(bytes, at, salt + at)) return null;
  return bytes.readUInt32LE(at + 8) === crc32(bytes.subarray(at + headerBytes, end)) ? end : null;
}

function headerChecksum(bytes: Buffer, at: number, seed: number): number {
  return crc32(bytes.subarray(at + 4, at + headerBytes), seed >>> 0);
}
