/**
 * The disk of the baselines. As in a node's store, a thread of its own appends each record to a write-ahead log
 * and flushes it.
 */
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { segmentBytes } from '../../src/base/limits.js';
import { initialHardState } from '../../src/runtime/storage/store.js';
import { LogWriter } from '../../src/runtime/storage/wal/log-writer.js';
import { storeFormat } from '../../src/runtime/storage/wal/records.js';

/** Creates a log in a new folder, and returns the function that appends to it. The log ends with the caller's thread. */
export async function openBareLog(logFolder: string): Promise<(json: string) => Promise<void>> {
  const writer = new Worker(new URL(import.meta.url), { workerData: { logFolder } });
  await once(writer, 'message');
  const waiting: (() => void)[] = [];
  writer.on('message', () => waiting.shift()?.());
  return (json) => {
    writer.postMessage(json);
    return new Promise((resolve) => waiting.push(resolve));
  };
}

function serve(folder: string): void {
  mkdirSync(folder);
  const unchanged = { hardState: null, base: null, highestIndex: 0, mark: 0 };
  const owner = { group: 'bare', node: 'bare' };
  const log = LogWriter.create(
    folder,
    { format: storeFormat, ...owner, ...unchanged, hardState: initialHardState },
    segmentBytes,
  );
  parentPort?.on('message', (json: string) => {
    log.append({ json, ...unchanged });
    parentPort?.postMessage(null);
  });
  parentPort?.postMessage('up');
}

const { logFolder } = (workerData ?? {}) as { readonly logFolder?: string };
if (logFolder !== undefined) serve(logFolder);
