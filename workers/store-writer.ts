/** Entry point of the thread that writes a node's log and snapshots. */
import { once } from 'node:events';
import { workerData, type MessagePort } from 'node:worker_threads';
import { runThread } from '../src/base/process/launch.js';
import { runEach } from '../src/base/process/thread-reuse.js';
import { runWriter } from '../src/storage/writer.js';

runThread(() =>
  runEach(workerData, async ({ port }: { readonly port: MessagePort }) => {
    runWriter(port);
    await once(port, 'close');
  }),
);
