import { utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { once } from 'node:events';
import test from 'ava';
import { createCodeCache, type CodeCache } from '../../src/supervision/code-cache.js';
import { temporaryFolder } from '../cluster/support.js';

/** Runs the file on a new thread, because V8 also has a cache of its own for each thread. */
async function runOnThread(path: string, cache: CodeCache, slot = 'warm'): Promise<unknown> {
  const module = new URL('../../src/supervision/code-cache.js', import.meta.url).href;
  const script = `const { workerData: { module, path, cache, slot }, parentPort } = require('node:worker_threads');
    import(module).then(({ compileWithCache }) => {
      const code = compileWithCache(path, cache);
      code.run();
      code.save(slot);
      parentPort.postMessage({ isWarm: code.isWarm, result: globalThis.result });
    });`;
  const worker = new Worker(script, { eval: true, workerData: { module, path, cache, slot } });
  return (await Promise.all([once(worker, 'message'), once(worker, 'exit')]))[0][0];
}

test('a later thread uses the saved code, and a rejected cache changes only that', async (t) => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'node.js');
  await writeFile(path, `globalThis.result = require('node:path').join(__dirname, 'a'); // no line break`);
  await utimes(path, 1, 1);
  const [cache, result] = [createCodeCache(), join(folder.path, 'a')];
  t.deepEqual(await runOnThread(path, cache), { isWarm: false, result });
  t.deepEqual(await runOnThread(path, cache), { isWarm: true, result });
  await writeFile(path, `globalThis.result = 'another program';`);
  await utimes(path, 1, 1);
  t.deepEqual(await runOnThread(path, cache), { isWarm: false, result: 'another program' });
});

test('regression: the saved code is not used for a changed file of the same length', async (t) => {
  await using folder = await temporaryFolder();
  const [path, cache] = [join(folder.path, 'node.js'), createCodeCache()];
  for (const result of [1, 2]) {
    await writeFile(path, `globalThis.result = ${result};`);
    await utimes(path, result, result);
    t.deepEqual(await runOnThread(path, cache), { isWarm: false, result });
  }
});

test('the code of a stopped thread is saved too, but does not count as warm', async (t) => {
  await using folder = await temporaryFolder();
  const [path, cache] = [join(folder.path, 'node.js'), createCodeCache()];
  await writeFile(path, 'globalThis.result = 1;');
  await runOnThread(path, cache, 'stopped');
  t.true(cache.stopped.byteLength > cache.warm.byteLength);
  t.deepEqual(await runOnThread(path, cache), { isWarm: false, result: 1 });
  t.deepEqual(await runOnThread(path, cache), { isWarm: true, result: 1 });
});
