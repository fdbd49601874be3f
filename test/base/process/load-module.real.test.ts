import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { temporaryFolder } from '../../cluster/support.js';

const thread = `
  const { parentPort, workerData } = require('node:worker_threads');
  const { importClass } = require(workerData.loadClass);
  const { loadModule } = require(workerData.loadModule);
  const load = async () =>
    workerData.asClass ? { default: (await importClass(workerData.url)).name } : await loadModule(workerData.url);
  load()
    .then(
      (loaded) => ({ value: loaded.default ?? loaded }),
      (error) => ({ code: error.code, message: error.message }),
    )
    .then((outcome) => parentPort.postMessage(outcome));`;

const source = (path: string): string => join(import.meta.dirname, '../../../src', path);

/** Writes the files, and loads the first on a thread. */
async function loadOnThread(files: Readonly<Record<string, string>>, asClass = false): Promise<object> {
  await using folder = await temporaryFolder();
  const paths = Object.entries(files).map(([name, content]) => {
    const path = join(folder.path, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    return path;
  });
  const workerData = {
    loadClass: source('runtime/machine/load-class.js'),
    loadModule: source('base/process/load-module.js'),
    url: pathToFileURL(paths[0] ?? '').href,
    asClass,
  };
  // With `eval`, `module` would be a global variable.
  writeFileSync(join(folder.path, 'thread.cjs'), thread);
  const worker = new Worker(join(folder.path, 'thread.cjs'), { workerData, stderr: true });
  const [[outcome], stderr] = await Promise.all([once(worker, 'message'), text(worker.stderr)]);
  return { ...outcome, stderr };
}

const esm = 'export default 1;';
const typeModule = '{ "type": "module" }';

for (const [what, files] of [
  ['an .mjs file', { 'a.mjs': esm }],
  ['a file whose name needs escapes', { "it's #1 100% é.mjs": esm }],
  ['a .js file of a package of ES modules', { 'dist/src/a.js': esm, 'package.json': typeModule }],
  [
    'a .js file whose package.json has a byte order mark',
    { 'a.js': esm, 'package.json': `\uFEFF${typeModule}` },
  ],
] as const)
  test(`a thread loads ${what}`, async (t) => {
    t.deepEqual(await loadOnThread(files), { value: 1, stderr: '' });
  });

const hasParent = 'module.exports = Boolean(module.parent);';

for (const [what, files, outcome] of [
  ['a .cjs file, which has a parent', { 'a.cjs': hasParent, 'package.json': typeModule }, { value: true }],
  [
    'CommonJS below a package of ES modules, which has a parent',
    { 'cjs/a.js': hasParent, 'cjs/package.json': '{}', 'package.json': typeModule },
    { value: true },
  ],
  ['an ES module in a package without a type', { 'a.js': esm, 'package.json': '{}' }, { value: 1 }],
  ['a module with a top-level await', { 'a.mjs': 'export default await 1;' }, { value: 1 }],
  [
    'an export named module.exports',
    { 'a.mjs': "const a = 1; export { a as 'module.exports' };" },
    { value: 1 },
  ],
  ['the error of a module', { 'a.mjs': "throw new Error('its own');" }, { message: 'its own' }],
  ['the error of a missing import', { 'a.mjs': "import './b.mjs';" }, { code: 'ERR_MODULE_NOT_FOUND' }],
] as const)
  test(`a thread gets ${what}, and prints no warning`, async (t) => {
    t.like(await loadOnThread(files), { ...outcome, stderr: '' });
  });

test('CommonJS in a package of ES modules gets an error that names the remedy', async (t) => {
  const outcome = await loadOnThread(
    { 'a.js': 'module.exports = class {};', 'package.json': typeModule },
    true,
  );
  t.regex((outcome as { message: string }).message, /^module is not defined.*"type": "module".*\.cjs/su);
});
