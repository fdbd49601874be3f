/**
 * The writer thread of a disk store. It owns the open log and the snapshot file, and serves one request at a
 * time with synchronous calls. A flush therefore blocks neither the node's thread nor libuv's thread pool, and
 * does not wait behind the application's jobs in that pool.
 */
import { join } from 'node:path';
import type { MessagePort } from 'node:worker_threads';
import { describeFileError } from '../../base/files/file-errors.js';
import { failureOf, type Failure } from '../../base/failure.js';
import { segmentBytes } from '../../base/limits.js';
import type { Snapshot } from '../../raft/log.js';
import { SnapshotFile } from './snapshot-file.js';
import type { StoreBatch } from './store.js';
import { LogWriter, type LogTail } from './wal/log-writer.js';
import { batchRecord, type LogRecord } from './wal/records.js';
import { logFolderName } from './wal/segment.js';

/** `open` is the first request, and `close` is the last. */
export type WriterRequest =
  | {
      readonly type: 'open';
      readonly path: string;
      readonly tail: LogTail;
      readonly snapshot: Snapshot | null;
    }
  | { readonly type: 'append'; readonly record: LogRecord }
  /** A large write, which this thread encodes. */
  | { readonly type: 'appendBatch'; readonly batch: StoreBatch }
  | { readonly type: 'appendSnapshot'; readonly piece: Uint8Array }
  | { readonly type: 'commitSnapshot'; readonly snapshot: Snapshot }
  | {
      readonly type: 'readSnapshot';
      readonly snapshot: Snapshot;
      readonly offset: number;
      readonly length: number;
    }
  | { readonly type: 'close' };

/** Each request gets one reply, in order: a failure, the bytes that were read, or null. */
export type WriterReply = Failure | Uint8Array | null;

/** Sent without a request, at most once, when the log's open segment was deleted or replaced. */
export interface LossNotice {
  readonly loss: string;
}

/** How often the writer checks that its segment is still there, in ms. A check in each append would slow it. */
const lossCheckMs = 1_000;

/** Serves requests until `close`. */
export function runWriter(port: MessagePort): void {
  let files: Files | null = null;
  let loss: string | null = null;
  const checkForLoss = (): void => {
    if (loss !== null) return;
    loss = files?.log.findLoss() ?? null;
    if (loss !== null) port.postMessage({ loss } satisfies LossNotice);
  };
  const checks = setInterval(checkForLoss, lossCheckMs).unref();
  port.on('message', (request: WriterRequest) => {
    if (request.type === 'close') {
      clearInterval(checks);
      checkForLoss();
    }
    let reply: WriterReply = null;
    try {
      if (request.type === 'open') files = openFiles(request);
      else if (files !== null) reply = serve(files, request);
      else if (request.type !== 'close') reply = failureOf('store', 'the store is not open');
    } catch (error) {
      reply = { ...failureOf('store', error), reason: describeFileError(error) };
    }
    port.postMessage(reply);
    if (request.type === 'close') port.close();
    // The node does not have to wait for the deletion.
    if (request.type === 'append' && request.record.base !== null && files !== null) freeSpace(files.log);
  });
}

interface Files {
  readonly log: LogWriter;
  readonly snapshots: SnapshotFile;
}

function openFiles({ path, tail, snapshot }: Extract<WriterRequest, { type: 'open' }>): Files {
  const snapshots = new SnapshotFile(join(path, 'snapshot'), snapshot);
  const log = LogWriter.resume(join(path, logFolderName), tail, segmentBytes);
  freeSpace(log);
  return { log, snapshots };
}

function serve(
  { log, snapshots }: Files,
  request: Exclude<WriterRequest, { type: 'open' }>,
): Uint8Array | null {
  switch (request.type) {
    case 'append':
      log.append(request.record);
      return null;
    case 'appendBatch':
      log.append(batchRecord(request.batch));
      return null;
    case 'appendSnapshot':
      refuseAfterLoss(log);
      snapshots.append(request.piece);
      return null;
    case 'commitSnapshot':
      refuseAfterLoss(log);
      snapshots.commit(request.snapshot);
      return null;
    case 'readSnapshot':
      return snapshots.read(request.snapshot, request.offset, request.length);
    case 'close':
      log.close();
      snapshots.discardDraft();
      return null;
  }
}

/** A snapshot is written by its path, which may lead into another store if the folder was replaced. */
function refuseAfterLoss(log: LogWriter): void {
  const loss = log.findLoss();
  if (loss !== null) throw new Error(loss);
}

function freeSpace(log: LogWriter): void {
  try {
    log.deleteObsoleteSegments();
  } catch {
    // An obsolete segment does no harm, and the next compaction tries again.
  }
}
