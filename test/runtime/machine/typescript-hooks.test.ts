/** Finds the file that an import in TypeScript stands for. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { findSource } from '../../../src/runtime/machine/typescript-hooks.js';
import { temporaryFolder } from '../../cluster/support.js';

test('an import finds the TypeScript source only where the JavaScript file is missing', async (t) => {
  const files = ['both.js', 'both.ts', 'a.ts', 'b.mts', 'folder/index.ts', 'data.json'];
  await using project = await temporaryFolder();
  const root = join(project.path, 'my app');
  mkdirSync(join(root, 'folder'), { recursive: true });
  for (const file of files) writeFileSync(join(root, file), '');
  const parent = pathToFileURL(join(root, 'm.ts')).href;
  const expected = {
    './both.js': './both.js',
    './both.js?v=2': './both.js?v=2',
    './a.js?v=2': './a.ts?v=2',
    './a.ts': './a.ts',
    './a': './a.ts',
    './b.mjs': './b.mts',
    './folder/': './folder/index.ts',
    './data.json': './data.json',
    './missing.js': './missing.js',
  };
  for (const [specifier, source] of Object.entries(expected)) t.is(findSource(specifier, parent), source);
});
