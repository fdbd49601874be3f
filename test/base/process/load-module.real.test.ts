import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { temporaryFolder } from '../../cluster/support.js';

const thread = `
  const { parentPort, workerData } = require('node:worker_threads');
  import(workerData.loader)
    .then(({ loadModule }) => loadModule(workerData.url))
    .then(
      (loaded) => ({ value: loaded.default ?? loaded, hasFacade: loaded.__esModule === true }),
      (error) => ({ error: error.code ?? error.message }),
    )
    .then((outcome) => parentPort.postMessage(outcome));`;

async function loadOnThread(name: string, text: string): Promise<unknown> {
  await using folder = await temporaryFolder();
  const path = join(folder.path, name);
  writeFileSync(path, text);
  const loader = new URL('../../../src/base/process/load-module.js', import.meta.url).href;
  const worker = new Worker(thread, { eval: true, workerData: { loader, url: pathToFileURL(path).href } });
  const [outcome] = await once(worker, 'message');
  await worker.terminate();
  return outcome;
}

test('regression: a thread loads an ES module without the facade of `require`, during which terminating it aborts the process', async (t) => {
  t.deepEqual(await loadOnThread('a.mjs', 'export default 1;'), { value: 1, hasFacade: false });
});

for (const [what, name, text, outcome] of [
  ['a CommonJS module', 'a.cjs', 'module.exports = typeof require.cache;', { value: 'object' }],
  ['an ES module whose type is detected', 'a.js', 'export default 1;', { value: 1 }],
  ['a module with a top-level await', 'a.mjs', 'export default await 1;', { value: 1 }],
  ['an export named module.exports', 'a.mjs', "const a = 1; export { a as 'module.exports' };", { value: 1 }],
  ['a file whose name needs escapes', "it's #1 100% é.mjs", 'export default 1;', { value: 1 }],
  ['the error of a module', 'a.mjs', "throw new Error('its own');", { error: 'its own' }],
  ['the error of a missing import', 'a.mjs', "import './b.mjs';", { error: 'ERR_MODULE_NOT_FOUND' }],
] as const)
  test(`a thread gets ${what}`, async (t) => {
    t.like(await loadOnThread(name, text), outcome);
  });
