/** Tests node processes on an imitation of Windows, where Node.js knows neither SIGSTOP nor SIGCONT. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';

/** Libraries must still see the real platform, because they load native code for it. */
const preload = `
  const { platform } = process;
  const isLibrary = () => /node_modules|[( ]node:/.test(new Error().stack.split('\\n')[3]);
  Object.defineProperty(process, 'platform', { get: () => (isLibrary() ? platform : 'win32') });
  const { ChildProcess } = require('node:child_process');
  const { kill } = ChildProcess.prototype;
  ChildProcess.prototype.kill = function (signal) {
    if (signal !== 'SIGKILL') throw new TypeError('Unknown signal: ' + signal);
    return kill.call(this, signal);
  };`;

const script = `
  const { Cluster } = await import(process.argv[1]);
  const cluster = await Cluster.start({ nodes: 3, placement: 'processes', electionTimeoutMs: 500 });
  const first = await cluster.waitForLeader();
  await cluster.hang(first.id);
  const second = await cluster.waitForLeader({ afterTerm: first.term });
  await cluster.resume(first.id);
  await cluster.hang(second.id);
  // This write needs the node that was resumed.
  await cluster.waitForLeader({ afterTerm: second.term });
  await cluster.propose(1);
  await cluster.stop();
  console.log('stopped');`;

test('on Windows, node processes hang, resume and stop without SIGSTOP and SIGCONT', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-test-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  // Of all preloads, only Yarn's reaches the supervisor's thread.
  const file = join(folder, '.pnp.cjs');
  await writeFile(file, preload);
  const { href } = new URL('../../../src/index.js', import.meta.url);
  const args = ['--require', file, '--input-type=module', '-e', script, href];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 60_000 });
  t.is(stdout.trim(), 'stopped');
});
