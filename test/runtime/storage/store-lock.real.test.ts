/** A store has one holder. A refused open in the same process must not release the lock that keeps other processes out. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, realpathSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { openDiskStore } from '../../../src/runtime/storage/disk-store.js';
import { readStoppedStore } from '../../../src/runtime/storage/stopped-store.js';
import { isStoreLocked } from '../../../src/runtime/storage/store-lock.js';
import { ownerOf } from '../../../src/runtime/storage/store.js';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { freshFolder } from './folders.js';
import { storeWithHistory } from './format-1/old-stores.js';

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

/** Returns a script that opens the store, prints the outcome and exits. */
function openingOnce(path: string): string {
  return `${opening(path)}.then((outcome) => process.stdout.write(outcome, () => process.exit()))`;
}

test('of several concurrent opens one succeeds, and its lock survives the others', async (t) => {
  await using folder = await temporaryFolder();
  await (await openDiskStore(folder.path, owner)).close();
  const results = await Promise.allSettled([1, 2, 3, 4].map(() => openDiskStore(folder.path, owner)));
  const elsewhere = await evaluate(openingOnce(folder.path));
  for (const result of results) if (result.status === 'fulfilled') await result.value.close();
  t.deepEqual(
    results.map((result) => (result.status === 'fulfilled' ? 'opened' : result.reason.code)).toSorted(),
    ['opened', 'storeLocked', 'storeLocked', 'storeLocked'],
  );
  t.is(elsewhere, 'storeLocked');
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
  t.is(await evaluate(openingOnce(path)), 'storeLocked');
  await holder.terminate();
  await (await openDiskStore(alias, owner)).close();
});

test('the lock survives a migration, a probe and a refused read in its own process', async (t) => {
  const path = await storeWithHistory(t);
  const store = await openDiskStore(path, owner);
  t.true(isStoreLocked(path));
  await t.throwsAsync(readStoppedStore(path), { code: 'storeLocked' });
  t.is(await evaluate(openingOnce(path)), 'storeLocked');
  await store.close();
  t.false(isStoreLocked(path));
  t.deepEqual(readdirSync(path).toSorted(), ['LOCK', 'wal']);
});

test('regression: reading a stopped store of 0.1.0 writes nothing into its folder', async (t) => {
  const path = await storeWithHistory(t);
  utimesSync(path, 1, 1);
  const stopped = await readStoppedStore(path);
  await stopped.close();
  t.not(stopped.content, null);
  t.is(statSync(path).mtimeMs, 1000);
});

test('threads and processes that race for a store never hold it at once', async (t) => {
  const path = freshFolder(t);
  // A second holder would fail to create the folder.
  const script = `(async () => {
    const { mkdirSync, rmdirSync } = require('node:fs');
    const { lockStore } = await import(${JSON.stringify(import.meta.resolve('../../../src/runtime/storage/store-lock.js'))});
    for (let turns = 0; turns < 200; ) {
      try {
        using lock = lockStore(${JSON.stringify(path)});
        mkdirSync(${JSON.stringify(join(path, 'held'))});
        await new Promise(setImmediate);
        rmdirSync(${JSON.stringify(join(path, 'held'))});
        turns += 1;
      } catch (error) {
        if (error.code !== 'storeLocked') throw error;
      }
    }
  })()`;
  const threads = [1, 2].map(() => once(new Worker(script, { eval: true }), 'exit'));
  t.deepEqual(await Promise.all([...threads, evaluate(script), evaluate(script)]), [[0], [0], '', '']);
});

test('a lock outlasts the garbage collector, and ends with a SIGKILL', async (t) => {
  const path = freshFolder(t);
  const script = `process.stdin.resume();
    ${opening(path)}.then((outcome) => setImmediate(() => (delete globalThis.kept, gc(), console.log(outcome))));`;
  const child = spawn(process.execPath, ['--expose-gc', '--eval', script], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.teardown(() => void child.kill('SIGKILL'));
  t.deepEqual(await once(createInterface(child.stdout), 'line'), ['opened']);
  await t.throwsAsync(openDiskStore(path, owner), { code: 'storeLocked' });
  child.kill('SIGKILL');
  await once(child, 'exit');
  await (await openDiskStore(path, owner)).close();
});

testRequiring('linux', 'strace')('a file system without locks is named as a cause', async (t) => {
  const path = freshFolder(t);
  const script = openingOnce(path).replace('error.code', 'error.message');
  // strace knows an open file only by its real path.
  const lock = join(realpathSync(path), 'LOCK');
  const noLocks = ['-f', '-o', '/dev/null', '-P', lock, '--inject=fcntl:error=ENOLCK'];
  const { stdout } = await promisify(execFile)('strace', [...noLocks, process.execPath, '--eval', script]);
  t.regex(stdout, /has it open, or its file system has no locks$/u);
});

test('a `LOCK` that is not empty is refused with the remedy', async (t) => {
  const path = freshFolder(t);
  await (await openDiskStore(path, owner)).close();
  writeFileSync(join(path, 'LOCK'), 'nonsense');
  await t.throwsAsync(openDiskStore(path, owner), { code: 'dataDirUnusable', message: /Delete that file/u });
  rmSync(join(path, 'LOCK'));
  await (await openDiskStore(path, owner, { founded: true })).close();
});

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
  outcomes.push(await openInChild(), await openInChild(), await evaluate(openingOnce(folder.path)));
  child.stdin.end();
  await once(child, 'exit');
  t.deepEqual(outcomes, ['storeLocked', 'opened', 'storeLocked', 'storeLocked']);
});
