/** Tests `tools/build.mjs` in a checkout without devDependencies. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { temporaryFolder } from '../cluster/support.js';

for (const [script, isBuilt, exitCode, missing = 'the compiler'] of [
  ['build', true, 1],
  ['build', true, 1, 'its binary'],
  ['prepare', true, 0],
  ['prepare', false, 1],
] as const)
  test.serial(
    `regression: without ${missing}, ${script} exits with ${exitCode} and leaves ${isBuilt ? 'the' : 'no'} build`,
    async (t) => {
      await using folder = await temporaryFolder();
      const bundles = join(folder.path, 'dist/workers/bundled');
      if (isBuilt) mkdirSync(bundles, { recursive: true });
      if (missing === 'its binary') {
        mkdirSync(join(folder.path, 'node_modules/typescript'), { recursive: true });
        writeFileSync(join(folder.path, 'node_modules/typescript/package.json'), '{}');
      }
      // The script must find the project from any working directory.
      const cwd = join(folder.path, 'tools');
      mkdirSync(cwd);
      copyFileSync(new URL('../../../tools/build.mjs', import.meta.url), join(cwd, 'build.mjs'));
      const { status, stderr } = spawnSync(process.execPath, ['--no-global-search-paths', 'build.mjs'], {
        cwd,
        env: { ...process.env, npm_lifecycle_event: script },
        encoding: 'utf8',
      });
      t.regex(stderr, /Cannot build without typescript.*npm ci/u);
      t.is(status, exitCode);
      t.is(existsSync(bundles), isBuilt);
    },
  );
