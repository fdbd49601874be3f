/**
 * A node's snapshot on disk, in one file that is replaced atomically. The file contains the data, a JSON
 * trailer, and the length of the trailer. Every read is verified against checksums in memory, because the file can
 * be damaged long after it was opened. Every call is synchronous.
 */
import { close, closeSync, fdatasyncSync, fstatSync, openSync, readSync, statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { isAbsent } from '../../base/files/file-errors.js';
import { flushFolder, removePath, replaceFile, writeAllAt } from '../../base/files/files.js';
import { isRecord } from '../../base/guards.js';
import { snapshotPartBytes } from '../../base/limits.js';
import type { Snapshot } from '../../raft/log.js';
import { isSnapshot } from './parse-stored.js';
import { noOlderCopy } from './store.js';

/** A snapshot is written and flushed in pieces of this size, so a log write waits for one piece at most. */
export const snapshotPieceBytes: number = 512 * 1024;
const lengthBytes = 4;
const format = 1;
/** Data is verified in blocks of the size in which it is read. */
const blockBytes = snapshotPartBytes;
/** A large draft leaves this much of the disk to the log, whose failed write would stop the node. */
const reservedBytes = 4 * snapshotPieceBytes;
/** The largest old snapshot that the writer's thread frees itself. */
const maxFreedBytes = 64 * 2 ** 20;

/** A snapshot whose data is known. */
interface Verified {
  readonly snapshot: Snapshot;
  /** For each block, the checksum of the data up to its end. */
  readonly sums: readonly number[];
}

/** The next snapshot, while it is being written. */
interface Draft {
  readonly file: number;
  bytes: number;
  flushedBytes: number;
  readonly sums: number[];
}

export class SnapshotFile {
  readonly #path: string;
  #stored: Verified | null;
  #draft: Draft | null = null;

  /** @param snapshot The result of {@link verifySnapshot}. */
  constructor(path: string, snapshot: Snapshot | null) {
    this.#path = path;
    this.#stored = snapshot === null ? null : verify(path);
    // A crash may have left a partial file, or a rename that is not yet durable.
    this.discardDraft();
    flushFolder(dirname(path));
  }

  /** Adds the next piece of data to the draft of a new snapshot. */
  append(piece: Uint8Array): void {
    this.#withDraft((draft) => {
      if (draft.bytes >= reservedBytes) checkRoom(this.#path, piece.length);
      writeAllAt(draft.file, piece, draft.bytes);
      addToSums(draft.sums, draft.bytes, piece);
      draft.bytes += piece.length;
      if (draft.bytes - draft.flushedBytes < snapshotPieceBytes) return;
      fdatasyncSync(draft.file);
      draft.flushedBytes = draft.bytes;
    });
  }

  /** Replaces the snapshot by the draft. A crash at any point leaves either the old or the new one. */
  commit(snapshot: Snapshot): void {
    this.#withDraft(({ file, bytes, sums }) => {
      const sum = sums.at(-1) ?? 0;
      if ((snapshot.sum ?? sum) !== sum)
        throw new Error('the snapshot changed in memory before it was written');
      const trailer = Buffer.from(
        JSON.stringify({ format, sum, snapshot, metadataSum: sumOfMetadata(snapshot) }),
      );
      const length = Buffer.alloc(lengthBytes);
      length.writeUInt32LE(trailer.length);
      writeAllAt(file, Buffer.concat([trailer, length]), bytes);
      fdatasyncSync(file);
      this.#replace();
      this.#stored = { snapshot, sums };
      flushFolder(dirname(this.#path));
    });
    this.discardDraft();
  }

  /**
   * Reads up to `length` bytes of the given snapshot from `offset`. Returns null if it has been replaced.
   *
   * @throws if the file is missing or damaged
   */
  read({ position, sum }: Snapshot, offset: number, length: number): Uint8Array | null {
    const { snapshot, sums = [] } = this.#stored ?? {};
    if (snapshot?.position.index !== position.index || snapshot.sum !== sum) return null;
    const end = Math.min(offset + length, snapshot.bytes);
    if (offset >= end) return new Uint8Array();
    const first = Math.floor(offset / blockBytes);
    const last = Math.floor((end - 1) / blockBytes);
    const from = first * blockBytes;
    const file = openSync(this.#path, 'r');
    try {
      const blocks = readAt(file, from, Math.min((last + 1) * blockBytes, snapshot.bytes) - from);
      if (crc32(blocks, sums[first - 1] ?? 0) !== sums[last])
        throw new Error(`the checksum does not match in the block at offset ${from}`);
      return blocks.length === end - offset ? blocks : blocks.slice(offset - from, end - from);
    } catch (error) {
      throw new Error(`${this.#path}: ${messageOf(error)}`, { cause: error });
    } finally {
      closeSync(file);
    }
  }

  discardDraft(): void {
    const draft = this.#draft;
    this.#draft = null;
    if (draft !== null) closeSync(draft.file);
    removePath(`${this.#path}.new`);
  }

  /**
   * Renames the draft. The system frees the old file when its last descriptor is closed, which takes almost a second
   * for a gigabyte. The thread pool does that for a large one, so that no write to the log waits for it.
   */
  #replace(): void {
    // Windows cannot replace a file that is open.
    const isLarge = process.platform !== 'win32' && (this.#stored?.snapshot.bytes ?? 0) > maxFreedBytes;
    const old = isLarge && !isAbsent(this.#path) ? openSync(this.#path, 'r') : null;
    try {
      replaceFile(`${this.#path}.new`, this.#path);
    } finally {
      if (old !== null) close(old, () => {});
    }
  }

  #withDraft(write: (draft: Draft) => void): void {
    try {
      this.#draft ??= { file: openSync(`${this.#path}.new`, 'w'), bytes: 0, flushedBytes: 0, sums: [] };
      write(this.#draft);
    } catch (error) {
      // The partial file may have filled the disk, and the node needs space to reopen the store.
      this.discardDraft();
      throw error;
    }
  }
}

/**
 * Verifies the snapshot file, and returns its metadata, or null if there is no such file.
 *
 * @throws {ElectorateError} `storeLost` if the file is corrupt. File system errors are passed on.
 */
export function verifySnapshot(path: string): Snapshot | null {
  return verify(path)?.snapshot ?? null;
}

function verify(path: string): Verified | null {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
  try {
    return check(file);
  } catch (error) {
    // A failed read says nothing about the content.
    if ('syscall' in Object(error)) throw error;
    const message = `The snapshot at ${path} is damaged: ${messageOf(error)}. ${noOlderCopy}`;
    throw new ElectorateError('storeLost', message, { details: { path }, cause: error });
  } finally {
    closeSync(file);
  }
}

/** @throws if the file is truncated or corrupt */
function check(file: number): Verified {
  const { size } = fstatSync(file);
  if (size < lengthBytes) throw new Error('the file is truncated');
  const trailerBytes = Buffer.from(readAt(file, size - lengthBytes, lengthBytes)).readUInt32LE();
  const bytes = size - lengthBytes - trailerBytes;
  // Bound the trailer length, because Node.js aborts the process on a single read of more than 2 GB.
  if (bytes < 0 || trailerBytes > snapshotPieceBytes) throw new Error('its trailer is invalid');
  const trailer: unknown = JSON.parse(Buffer.from(readAt(file, bytes, trailerBytes)).toString());
  if (!isRecord(trailer) || trailer['format'] !== format || !isSnapshot(trailer['snapshot'])) {
    throw new Error('its trailer is invalid');
  }
  const { snapshot, metadataSum = sumOfMetadata(snapshot) } = trailer;
  const sums: number[] = [];
  for (let at = 0; at < bytes; at += snapshotPieceBytes)
    addToSums(sums, at, readAt(file, at, Math.min(snapshotPieceBytes, bytes - at)));
  const sum = sums.at(-1);
  // An older file has no `sum` inside `snapshot`, or an outer one that covers whatever its writer had received.
  const isIntact = trailer['sum'] === sum && (snapshot.sum ?? sum) === sum && snapshot.bytes === bytes;
  if (!isIntact || metadataSum !== sumOfMetadata(snapshot)) throw new Error('its checksum does not match');
  return { snapshot, sums };
}

/** Protects the snapshot's position and configuration. Older snapshot files lack this checksum. */
function sumOfMetadata(snapshot: Snapshot): number {
  return crc32(JSON.stringify(snapshot));
}

/** Extends the checksums of the blocks by data that begins at `offset`. */
function addToSums(sums: number[], offset: number, data: Uint8Array): void {
  for (let at = 0; at < data.length;) {
    const block = Math.floor((offset + at) / blockBytes);
    const end = Math.min(data.length, (block + 1) * blockBytes - offset);
    sums[block] = crc32(data.subarray(at, end), sums.at(-1) ?? 0);
    at = end;
  }
}

/** @throws if writing this many bytes would take the room that is reserved for the log */
function checkRoom(path: string, bytes: number): void {
  let disk;
  try {
    disk = statfsSync(dirname(path));
  } catch {
    // Some shared folders do not report their size, and the write itself tells.
    return;
  }
  const freeBytes = (process.getuid?.() === 0 ? disk.bfree : disk.bavail) * disk.bsize;
  if (disk.blocks > 0 && freeBytes < bytes + reservedBytes)
    throw new Error('ENOSPC: no space left on device for the snapshot beside the log');
}

function readAt(file: number, offset: number, length: number): Uint8Array {
  const bytes = new Uint8Array(Math.max(0, length));
  for (let read = 0; read < length;) {
    const count = readSync(file, bytes, read, length - read, offset + read);
    if (count === 0) throw new Error('the file is truncated');
    read += count;
  }
  return bytes;
}
