import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { temporaryFolder } from '../cluster/support.js';

test('regression: in a workspace, tests get the nearest copy of each dependency', async (t) => {
  await using workspace = await temporaryFolder();
  const at = (path: string): string => join(workspace.path, path);
  const manifests = {
    clone: { type: 'module', dependencies: { a: '2' }, devDependencies: { '@scope/b': '3' } },
    'node_modules/a': { version: '1' },
    'clone/node_modules/a': { version: '2' },
    'node_modules/@scope/b': { version: '3' },
  };
  for (const [folder, manifest] of Object.entries(manifests)) {
    mkdirSync(at(folder), { recursive: true });
    writeFileSync(at(`${folder}/package.json`), JSON.stringify(manifest));
  }
  const copy = at('clone/dist/test/support/packages.js');
  mkdirSync(dirname(copy), { recursive: true });
  cpSync(new URL('packages.js', import.meta.url), copy);

  const { linkPackages } = await import(pathToFileURL(copy).href);
  linkPackages(at('other'));
  const versions = ['a', '@scope/b'].map(
    (name) => JSON.parse(readFileSync(at(`other/node_modules/${name}/package.json`), 'utf8')).version,
  );
  t.deepEqual(versions, ['2', '3']);
});
