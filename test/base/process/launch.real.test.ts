import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { Piscina } from '../../../src/base/libraries/piscina.cjs';
import { poolThreadOptions } from '../../../src/base/process/launch.js';
import { temporaryFolder } from '../../cluster/support.js';

test('regression: a pool does not load its module with `require`, during which terminating a thread aborts the process', async (t) => {
  await using folder = await temporaryFolder();
  const filename = join(folder.path, 'task.mjs');
  writeFileSync(
    filename,
    `import { createRequire } from 'node:module';
     const isRequired = import.meta.filename in createRequire(import.meta.url).cache;
     export default () => isRequired;`,
  );
  const pool = new Piscina({ filename, minThreads: 1, maxThreads: 1, ...poolThreadOptions() });
  t.teardown(() => pool.destroy());
  t.false(await pool.run(null));
});

test('regression: a diagnostic report makes none of our threads look up the names of its sockets', async (t) => {
  const launch = new URL('../../../src/base/process/launch.js', import.meta.url).href;
  const thread = new Worker(
    `import(${JSON.stringify(launch)}).then(({ runThread }) => runThread(async () => {
       require('node:net').createServer().listen(0, '127.0.0.1', () => require('node:worker_threads').parentPort.postMessage(null));
     }));`,
    { eval: true },
  );
  t.teardown(async () => void (await thread.terminate()));
  await once(thread, 'message');
  interface Report {
    readonly header: { readonly threadId: number };
    readonly libuv: readonly { readonly localEndpoint?: { readonly host: string } }[];
    readonly workers: readonly Report[];
  }
  const { workers } = process.report.getReport() as Report;
  const handles = workers.find(({ header }) => header.threadId === thread.threadId)?.libuv ?? [];
  t.deepEqual(
    handles.flatMap(({ localEndpoint }) => localEndpoint?.host ?? []),
    ['127.0.0.1'],
  );
});
