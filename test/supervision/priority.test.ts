import { readFileSync } from 'node:fs';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { lowerPriority } from '../../src/supervision/priority.js';
import { testRequiring } from '../support/requirements.js';

/** Reads the 19th field of /proc/…/stat. The second field is a name in parentheses. */
function niceOf(threadId: number): number {
  const fields = readFileSync(`/proc/self/task/${threadId}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return Number(fields[16]);
}

test('a thread without an id keeps its priority', (t) => {
  t.notThrows(() => lowerPriority(null));
});

testRequiring('/proc')(
  'lowering a thread’s priority affects only that thread, and an exited thread is no error',
  async (t) => {
    const source = `const { readlinkSync } = require('node:fs');
    const { parentPort } = require('node:worker_threads');
    parentPort.on('message', () => {}).postMessage(Number(readlinkSync('/proc/thread-self').split('/').at(-1)));`;
    const worker = new Worker(source, { eval: true });
    const [threadId] = (await once(worker, 'message')) as [number];
    const before = niceOf(process.pid);
    lowerPriority(threadId);
    t.is(niceOf(threadId), Math.min(19, before + 10));
    t.is(niceOf(process.pid), before);
    await worker.terminate();
    t.notThrows(() => lowerPriority(threadId));
  },
);
