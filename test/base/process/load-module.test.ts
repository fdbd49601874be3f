import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { loadModule } from '../../../src/base/process/load-module.js';
import { temporaryFolder } from '../../cluster/support.js';

/** Writes the modules and loads the first. */
async function load(files: Readonly<Record<string, string>>, query = ''): Promise<unknown> {
  await using folder = await temporaryFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder.path, name), text);
  return await loadModule(
    pathToFileURL(join(folder.path, Object.keys(files)[0] ?? 'missing.mjs')).href + query,
  );
}

test('a module with a top-level await loads, and its imports run once', async (t) => {
  const loaded = await load({
    'a.mjs': "import './b.mjs'; export default await globalThis.runsOfB;",
    'b.mjs': 'globalThis.runsOfB = (globalThis.runsOfB ?? 0) + 1;',
  });
  t.like(loaded, { default: 1 });
});

test('a module keeps the query of its URL', async (t) => {
  t.like(await load({ 'a.mjs': 'export default new URL(import.meta.url).search;' }, '?n=1'), {
    default: '?n=1',
  });
});

test('a module that is missing or throws gives the error of `import`', async (t) => {
  await t.throwsAsync(load({}), { code: 'ERR_MODULE_NOT_FOUND' });
  await t.throwsAsync(load({ 'a.mjs': "throw new Error('its own');" }), { message: 'its own' });
});
