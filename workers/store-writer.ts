/** Entry point of the thread that writes a node's log and snapshots. */
import { once } from 'node:events';
import { workerData, type MessagePort } from 'node:worker_threads';
import { runThread } from '../src/base/process/launch.js';
import { runLaterStarts } from '../src/base/process/thread-reuse.js';
import { runWriter } from '../src/runtime/storage/writer.js';

async function serve({ port }: { readonly port: MessagePort }): Promise<void> {
  runWriter(port);
  await once(port, 'close');
}

runThread(() => serve(workerData).then(() => runLaterStarts(serve)));
