/** Builds and reads write-ahead logs for tests, without a lock or a thread. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import type { StoreBatch, StoredState } from '../../../../src/runtime/storage/store.js';
import { LogWriter } from '../../../../src/runtime/storage/wal/log-writer.js';
import { readLog } from '../../../../src/runtime/storage/wal/read-log.js';
import { batchRecord, type Summary } from '../../../../src/runtime/storage/wal/records.js';
import { decodeSegment, segmentNumber } from '../../../../src/runtime/storage/wal/segment.js';
import { filesOf, freshFolder, putFiles } from '../folders.js';
import { after, batch, command, nothing, owner, vote } from '../stores.js';

export const emptySummary: Summary = {
  format: 2,
  ...owner,
  mark: 0,
  hardState: nothing.hardState,
  base: null,
  highestIndex: 0,
};

/** A store's folder, and the folder of its segments. */
export interface Log {
  readonly path: string;
  readonly folder: string;
}

export function emptyLog(t: ExecutionContext): Log {
  const path = freshFolder(t);
  mkdirSync(join(path, 'wal'));
  return { path, folder: join(path, 'wal') };
}

/** Returns writes that each have a new term, a vote and one entry. */
export function history(length: number): StoreBatch[] {
  return Array.from({ length }, (_, at) =>
    batch({ hardState: vote(at + 1, 'n2'), entries: [command(at + 1, at + 1)] }),
  );
}

/**
 * Returns the files of a log with these writes, either after a crash or after a clean close. Most of the
 * preallocated zeros are cut off, so that a test can visit every byte. The end file is left out unless
 * `hasEndFile` is set, as in a log that was stored without that file.
 */
export function filesAfter(
  t: ExecutionContext,
  batches: readonly StoreBatch[],
  {
    segmentBytes = Infinity,
    isClosed = false,
    hasEndFile = false,
  }: { segmentBytes?: number; isClosed?: boolean; hasEndFile?: boolean } = {},
): Map<string, Buffer> {
  const { folder } = emptyLog(t);
  const writer = LogWriter.create(folder, emptySummary, segmentBytes);
  for (const written of batches) writer.append(batchRecord(written));
  const crashed = filesOf(folder);
  writer.close();
  const files = [...(isClosed ? filesOf(folder) : crashed)];
  return new Map(
    files.flatMap(([name, bytes]) => {
      if (segmentNumber(name) === null) return hasEndFile ? [[name, bytes]] : [];
      return [[name, bytes.subarray(0, decodeSegment(bytes).end + 16)]];
    }),
  );
}

/** Reads the log, after replacing its files if others are given. */
export function stateOf({ path, folder }: Log, files?: ReadonlyMap<string, Buffer>): StoredState {
  if (files !== undefined) putFiles(folder, files);
  const { entries, tail } = readLog(path);
  return { hardState: tail.summary.hardState, base: tail.summary.base, entries, snapshot: null };
}

export function resultOf(batches: readonly StoreBatch[]): StoredState {
  return batches.reduce((state, written) => after(state, written), nothing);
}

export function resume({ path, folder }: Log, segmentBytes: number): LogWriter {
  return LogWriter.resume(folder, readLog(path).tail, segmentBytes);
}
