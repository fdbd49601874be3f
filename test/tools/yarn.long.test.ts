/** Tests the clone's Yarn settings with the real Yarn 4. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { toolsFolder } from '../apps/tools.js';
import { temporaryFolder } from '../cluster/support.js';

test('regression: Yarn 4 installs into node_modules, where the compiler looks for packages', async (t) => {
  await using folder = await temporaryFolder();
  const at = (file: string): string => join(folder.path, file);
  cpSync(new URL('../../../.yarnrc.yml', import.meta.url), at('.yarnrc.yml'));
  mkdirSync(at('library'));
  writeFileSync(at('library/package.json'), JSON.stringify({ name: 'library', version: '1.0.0' }));
  writeFileSync(at('package.json'), JSON.stringify({ dependencies: { library: 'file:./library' } }));
  writeFileSync(at('yarn.lock'), '');
  const yarn = join(await toolsFolder('yarn'), 'node_modules/yarn/bin/yarn.js');
  execFileSync(process.execPath, [yarn, 'install', '--no-immutable'], {
    cwd: folder.path,
    env: { ...process.env, YARN_GLOBAL_FOLDER: at('yarn'), YARN_ENABLE_TELEMETRY: '0' },
  });
  t.true(existsSync(at('node_modules/library/package.json')));
});
