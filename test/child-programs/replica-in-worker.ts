/** Runs `replica.ts` in a worker thread. The input line `terminate` ends that thread, but not the process. */
import { createInterface } from 'node:readline';
import { Worker } from 'node:worker_threads';

const worker = new Worker(new URL('replica.js', import.meta.url), {
  argv: process.argv.slice(2),
  stdin: true,
});
for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'terminate') await worker.terminate();
  else worker.stdin?.write(`${line}\n`);
}
await worker.terminate();
