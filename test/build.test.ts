/** Tests `tools/build.mjs` in a checkout without devDependencies. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { temporaryFolder } from './cluster/support.js';

for (const [script, isBuilt, exitCode] of [
  ['build', true, 1],
  ['prepare', true, 0],
  ['prepare', false, 1],
] as const)
  test.serial(
    `regression: without the compiler, ${script} exits with ${exitCode} and leaves ${isBuilt ? 'the' : 'no'} build`,
    async (t) => {
      await using folder = await temporaryFolder();
      const bundles = join(folder.path, 'dist/workers/bundled');
      if (isBuilt) mkdirSync(bundles, { recursive: true });
      copyFileSync(new URL('../../tools/build.mjs', import.meta.url), join(folder.path, 'build.mjs'));
      const { status, stderr } = spawnSync(process.execPath, ['--no-global-search-paths', 'build.mjs'], {
        cwd: folder.path,
        env: { ...process.env, npm_lifecycle_event: script },
        encoding: 'utf8',
      });
      t.regex(stderr, /Cannot build without typescript.*npm ci/u);
      t.is(status, exitCode);
      t.is(existsSync(bundles), isBuilt);
    },
  );
