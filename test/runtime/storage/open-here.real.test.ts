/** A refused second open in the same process must not release the lock that keeps other processes out. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { openDiskStore } from '../../../src/runtime/storage/disk-store.js';
import { ownerOf } from '../../../src/runtime/storage/store.js';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';

const owner = ownerOf('group', 'n1');

/** Returns an expression that opens the store and resolves with `opened` or the error's code. */
function opening(path: string): string {
  const module = JSON.stringify(new URL('../../../src/runtime/storage/disk-store.js', import.meta.url));
  return `import(${module})
    .then(({ openDiskStore }) => openDiskStore(${JSON.stringify(path)}, ${JSON.stringify(owner)}))
    .then((store) => ((globalThis.kept = store), 'opened'), (error) => error.code)`;
}

async function evaluate(script: string): Promise<string> {
  return (await promisify(execFile)(process.execPath, ['--eval', script], { timeout: 60_000 })).stdout.trim();
}

/** Returns a script that asks LevelDB itself, so that only the system's lock can refuse it. */
function lockingWithLevel(path: string): string {
  return `import(${JSON.stringify(import.meta.resolve('classic-level'))})
    .then(({ ClassicLevel }) => new ClassicLevel(${JSON.stringify(path)}).open())
    .then(() => console.log('opened'), (error) => console.log(error.cause.code))`;
}

test('of several concurrent opens one succeeds, and its lock survives the others', async (t) => {
  await using folder = await temporaryFolder();
  await (await openDiskStore(folder.path, owner)).close();
  const results = await Promise.allSettled([1, 2, 3, 4].map(() => openDiskStore(folder.path, owner)));
  const elsewhere = await evaluate(lockingWithLevel(folder.path));
  for (const result of results) if (result.status === 'fulfilled') await result.value.close();
  t.deepEqual(
    results.map((result) => (result.status === 'fulfilled' ? 'opened' : result.reason.code)).toSorted(),
    ['opened', 'storeLocked', 'storeLocked', 'storeLocked'],
  );
  t.is(elsewhere, 'LEVEL_LOCKED');
});

testRequiring('posix')('a thread holds its store under every path, until it is terminated', async (t) => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'store');
  const alias = join(folder.path, 'alias');
  await mkdir(path);
  await symlink(path, alias);
  const script = `const { parentPort } = require('node:worker_threads');
    ${opening(path)}.then((outcome) => parentPort.on('message', () => {}).postMessage(outcome));`;
  const holder = new Worker(script, { eval: true });
  t.teardown(async () => void (await holder.terminate()));
  t.deepEqual(await once(holder, 'message'), ['opened']);
  for (const name of [path, alias]) await t.throwsAsync(openDiskStore(name, owner), { code: 'storeLocked' });
  t.is(await evaluate(lockingWithLevel(path)), 'LEVEL_LOCKED');
  await holder.terminate();
  await (await openDiskStore(alias, owner)).close();
});

testRequiring('posix')(
  'the lock survives a second open where neither /proc nor /dev/fd exists',
  async (t) => {
    await using folder = await temporaryFolder();
    const elsewhere = JSON.stringify(lockingWithLevel(folder.path));
    const script = `const fs = require('node:fs');
    for (const [api, name] of [[fs, 'readdirSync'], [fs.promises, 'readdir']]) {
      const list = api[name];
      api[name] = (path, ...rest) => list(/^.(proc|dev.fd)/.test(path) ? '/no/such' : path, ...rest);
    }
    require('node:module').syncBuiltinESMExports();
    (async () => {
      console.log(await ${opening(folder.path)}, await ${opening(folder.path)});
      require('node:child_process').execFileSync(process.execPath, ['--eval', ${elsewhere}], { stdio: 'inherit' });
    })();`;
    t.is(await evaluate(script), 'opened storeLocked\nLEVEL_LOCKED');
  },
);

test('a child that was spawned while the store was open can open it afterwards, and keeps its own lock', async (t) => {
  await using folder = await temporaryFolder();
  const store = await openDiskStore(folder.path, owner);
  const script = `process.stdin.on('data', async () => console.log(await ${opening(folder.path)}));`;
  const child = spawn(process.execPath, ['--eval', script], { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const openInChild = async (): Promise<unknown> => {
    child.stdin.write('open');
    return (await lines.next()).value;
  };
  const outcomes = [await openInChild()];
  await store.close();
  outcomes.push(await openInChild(), await openInChild(), await evaluate(lockingWithLevel(folder.path)));
  child.stdin.end();
  await once(child, 'exit');
  t.deepEqual(outcomes, ['storeLocked', 'opened', 'storeLocked', 'LEVEL_LOCKED']);
});
