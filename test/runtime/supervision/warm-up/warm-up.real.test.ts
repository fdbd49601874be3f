/** Tests the warm-up elections of a node's thread, when they run, and the cache of the code that they compile. */
import { once } from 'node:events';
import { utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import type { NodeInit } from '../../../../src/runtime/actor/node-ports.js';
import { runNode } from '../../../../src/runtime/supervision/run-node.js';
import { warmUp } from '../../../../src/runtime/supervision/warm-up/warm-up.js';
import { coreOptions } from '../../../../src/base/options/core-options.js';
import { asNodeId } from '../../../../src/raft/brands.js';
import { standardRules, vanillaRules, type Rules } from '../../../../src/raft/options.js';
import { createCodeCache, type CodeCache } from '../../../../src/runtime/supervision/warm-up/code-cache.js';
import { nodeEventLoop } from '../../../../src/base/time/clock.js';
import { slow, startLocal } from '../../actor/harness.js';
import { temporaryFolder } from '../../../cluster/support.js';

const nodeWith = (rules: Rules) => ({
  options: coreOptions({ rules }),
  mailbox: { control: 64, data: 64 },
  snapshotAfter: 100,
});

/** Returns a clock that measures work, in readings, because a warm-up gives up after two seconds on its clock. */
function workClock(): () => number {
  let nowMs = 0;
  return () => (nowMs += 0.005);
}

test.serial('the warm-up finishes its elections under any rules', async (t) => {
  const names = Object.keys(standardRules) as (keyof Rules)[];
  const sets = [vanillaRules, ...names.map((name) => ({ ...standardRules, [name]: false }))];
  for (const rules of sets)
    t.true(await warmUp(nodeWith(rules), 6, undefined, workClock()), JSON.stringify(rules));
});

test.serial('a warm-up in slices pauses, and ends at the first pause that says so', async (t) => {
  let pauses = 0;
  t.false(await warmUp(nodeWith(standardRules), 1_000_000, async () => (pauses += 1) < 3, workClock()));
  t.is(pauses, 3);
});

/** Starts a node on this thread. A thread saves its code when it has warmed up. */
async function start(t: ExecutionContext, changes: Partial<NodeInit>) {
  const code = { isWarm: false, isSaved: false, save: (_slot: string) => {} };
  const saved = new Promise<void>((resolve) => {
    code.save = (slot) => {
      if (slot !== 'warm') return;
      code.isSaved = true;
      resolve();
    };
  });
  return {
    node: await startLocal(
      t,
      changes,
      { loop: nodeEventLoop },
      { run: (init) => runNode(init, code, workClock()) },
    ),
    code,
    saved,
  };
}

test.serial('a measured node, and one with a short timeout, is warm when it opens', async (t) => {
  t.true((await start(t, { isMeasured: true })).code.isSaved);
  t.true((await start(t, { options: coreOptions({ electionTimeoutMs: 50 }) })).code.isSaved);
});

test.serial('another node opens first, and warms up only while it has a leader', async (t) => {
  const voters = [asNodeId('n1')];
  const leaderless = await start(t, { options: { ...slow, heartbeatMs: 10 } });
  const leader = await start(t, { roster: voters, configuration: { voters, oldVoters: null, learners: [] } });
  t.false(leader.code.isSaved);
  await leader.saved;
  t.false(leaderless.code.isSaved);
  leaderless.node.close();
  await leaderless.node.done;
  t.false(leaderless.code.isSaved);
});

test.serial('regression: a node does not warm up while a client is busy, but afterwards', async (t) => {
  const voters = [asNodeId('n1')];
  const alone = { roster: voters, configuration: { voters, oldVoters: null, learners: [] } };
  const busy = await start(t, { ...alone, options: { ...slow, heartbeatMs: 30 } });
  const idle = [await start(t, alone), await start(t, alone)];
  while (!idle.every(({ code }) => code.isSaved)) await busy.node.propose('1');
  t.false(busy.code.isSaved);
  await busy.saved;
});

/** Runs the file on a new thread, because V8 also has a cache of its own for each thread. */
async function runOnThread(path: string, cache: CodeCache, slot = 'warm'): Promise<unknown> {
  const module = new URL('../../../../src/runtime/supervision/warm-up/code-cache.js', import.meta.url).href;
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
  const cache = createCodeCache();
  const result = join(folder.path, 'a');
  t.deepEqual(await runOnThread(path, cache), { isWarm: false, result });
  t.deepEqual(await runOnThread(path, cache), { isWarm: true, result });
  await writeFile(path, `globalThis.result = 'another program';`);
  await utimes(path, 1, 1);
  t.deepEqual(await runOnThread(path, cache), { isWarm: false, result: 'another program' });
});

test('regression: the saved code is not used for a changed file of the same length', async (t) => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'node.js');
  const cache = createCodeCache();
  for (const result of [1, 2]) {
    await writeFile(path, `globalThis.result = ${result};`);
    await utimes(path, result, result);
    t.deepEqual(await runOnThread(path, cache), { isWarm: false, result });
  }
});

test('the code of a stopped thread is saved too, but does not count as warm', async (t) => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'node.js');
  const cache = createCodeCache();
  await writeFile(path, 'globalThis.result = 1;');
  await runOnThread(path, cache, 'stopped');
  t.true(cache.stopped.byteLength > cache.warm.byteLength);
  t.deepEqual(await runOnThread(path, cache), { isWarm: false, result: 1 });
  t.deepEqual(await runOnThread(path, cache), { isWarm: true, result: 1 });
});
