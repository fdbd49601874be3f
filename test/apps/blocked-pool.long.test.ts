/** Clusters and replicas keep working while the application occupies every thread of libuv's pool. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { temporaryFolder } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';

const test = testRequiring('posix', { program: 'mkfifo' }).serial;
const run = promisify(execFile);
const program = fileURLToPath(new URL('../child-programs/blocked-pool.js', import.meta.url));

/** A state machine of two ES modules, which `import` would read through the pool. */
const modules = {
  'add.mjs': 'export const add = (a, b) => a + b;',
  'sum.mjs': `import { add } from './add.mjs';
    export default class {
      sum = 0;
      apply(amount) { return (this.sum = add(this.sum, amount)); }
      query() { return this.sum; }
      snapshot() { return this.sum; }
      restore(sum) { this.sum = sum; }
    }`,
};

/** Returns the steps that completed, followed by the error if the program failed or got stuck. */
async function stepsOf(scenario: string): Promise<string[]> {
  await using folder = await temporaryFolder();
  await run('mkfifo', [join(folder.path, 'fifo')]);
  for (const [name, text] of Object.entries(modules)) await writeFile(join(folder.path, name), text);
  // With io_uring, the blocking `open` would bypass the pool.
  const env = { ...process.env, UV_THREADPOOL_SIZE: '1', UV_USE_IO_URING: '0' };
  const options = { env, timeout: 90_000, killSignal: 'SIGKILL' } as const;
  const { stdout } = await run(process.execPath, [program, scenario, folder.path], options).catch(
    (error: Error & { stdout: string }) => ({ stdout: error.stdout + error.message }),
  );
  return stdout.trim().split('\n');
}

test('a cluster on disk serves, fails over and changes its members while the pool is blocked', async (t) => {
  t.deepEqual(await stepsOf('cluster'), [
    'write',
    'read 1',
    'snapshot',
    'snapshot transfer',
    'leadership transfer',
    'failover',
    'membership change, recorded: true',
    'shutdown',
    'stop',
  ]);
});

test('the threads of a node and of its state machine start while the pool is blocked', async (t) => {
  t.deepEqual(await stepsOf('threads'), ['restart', 'new node', 'injected load']);
});

test('replicas with TLS serve, add a member by host name and fail over while the pool is blocked', async (t) => {
  t.deepEqual(await stepsOf('replicas'), [
    'write',
    'read 1',
    'snapshot',
    'membership change',
    'snapshot transfer',
    'leadership transfer',
    'failover',
    'hand-over: true',
    'shutdown',
  ]);
});
