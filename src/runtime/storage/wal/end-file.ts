/**
 * The file `wal/end`, which says how far the log is known to be durable. Without it, a segment that has lost its
 * end would look like one whose last write a crash has torn.
 *
 *     end = checksum, segment number, segment salt, offset, 1 if the log was closed there or else 0
 *
 * The numbers are 32-bit little-endian. The position is only a lower bound, and is written after the records before
 * it have been flushed. An outdated, damaged or missing file therefore never causes a refusal. That covers a power
 * loss, and a run of a release that does not know this file.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { hasCode, writeAllAt } from '../../../base/files/files.js';

export const endFileName = 'end';
const endBytes = 20;

export interface KnownEnd {
  readonly segment: number;
  readonly salt: number;
  /** Valid records reach at least this offset of that segment. */
  readonly offset: number;
  /** Whether a clean close recorded this position. */
  readonly isClosed: boolean;
}

/** Overwrites the open end file, without flushing it. */
export function writeEnd(file: number, { segment, salt, offset, isClosed }: KnownEnd): void {
  const bytes = Buffer.allocUnsafe(endBytes);
  for (const [at, value] of [segment, salt, offset, Number(isClosed)].entries())
    bytes.writeUInt32LE(value, 4 + 4 * at);
  bytes.writeUInt32LE(crc32(bytes.subarray(4)), 0);
  writeAllAt(file, bytes, 0);
}

/** Reads the end file of the log in `folder`. Returns null if it is damaged, or missing as in a log of 0.2.0. */
export function readEnd(folder: string): KnownEnd | null {
  let bytes: Buffer;
  try {
    bytes = readFileSync(join(folder, endFileName));
  } catch (error) {
    if (hasCode(error, ['ENOENT', 'EISDIR', 'EIO'])) return null;
    throw error;
  }
  if (bytes.length !== endBytes || bytes.readUInt32LE(0) !== crc32(bytes.subarray(4))) return null;
  return {
    segment: bytes.readUInt32LE(4),
    salt: bytes.readUInt32LE(8),
    offset: bytes.readUInt32LE(12),
    isClosed: bytes.readUInt32LE(16) === 1,
  };
}
