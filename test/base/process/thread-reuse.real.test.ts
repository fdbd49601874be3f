/** Tests when a thread runs its entry point again. */
import { once } from 'node:events';
import { MessageChannel, Worker } from 'node:worker_threads';
import test from 'ava';
import { reusingThreads, type StartThread } from '../../../src/base/process/thread-reuse.js';

const script = `const { workerData, threadId } = require('node:worker_threads');
  import(${JSON.stringify(new URL('../../../src/base/process/thread-reuse.js', import.meta.url))}).then(({ runLaterStarts }) => {
    const run = async ({ port }) => {
      port.postMessage(threadId);
      const [order] = await require('node:events').once(port, 'message');
      port.close();
      if (order === 'throw') throw new Error('a bug');
    };
    return run(workerData).then(() => runLaterStarts(run));
  });`;

const starter = (): StartThread =>
  reusingThreads((options) => new Worker(script, { ...options, eval: true }));

async function run(start: StartThread, name = 'a') {
  const { port1, port2: port } = new MessageChannel();
  const thread = start({ name, workerData: { port }, transferList: [port] });
  const errors: string[] = [];
  thread.on('error', ({ message }) => errors.push(message));
  const exited = new Promise((resolve) => thread.once('exit', (code) => resolve([code, ...errors])));
  const [id] = await once(port1, 'message');
  const end = (order = 'return') => {
    if (order === 'terminate') void thread.terminate();
    else port1.postMessage(order);
    return exited;
  };
  return { id, thread, end };
}

for (const [order, exit] of Object.entries({ return: [0], throw: [1, 'a bug'], terminate: [1] })) {
  test(`only a run that has returned leaves its thread to the next: ${order}`, async (t) => {
    const start = starter();
    const first = await run(start);
    t.deepEqual(await first.end(order), exit);
    const second = await run(start);
    t.is(second.id === first.id, order === 'return');
    await first.thread.terminate();
    t.deepEqual(await second.end(), [0], 'the handle of an ended run has no effect');
  });
}

test('neither a busy thread nor one of another name is reused', async (t) => {
  const start = starter();
  const first = await run(start);
  const second = await run(start);
  await Promise.all([first.end(), second.end()]);
  const third = await run(start, 'b');
  await third.end();
  t.is(new Set([first.id, second.id, third.id]).size, 3);
});
