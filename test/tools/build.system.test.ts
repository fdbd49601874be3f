/** Tests `tools/build.mjs` in made-up checkouts, with stand-ins for npm and the build tools. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import test from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';

function lockWith(version: string): string {
  return JSON.stringify({
    packages: { '': { devDependencies: { esbuild: '*' } }, 'node_modules/esbuild': { version } },
  });
}

async function checkout() {
  const folder = await temporaryFolder();
  const at = (file: string) => join(folder.path, file);
  const write = (file: string, text: string) => {
    mkdirSync(dirname(at(file)), { recursive: true });
    writeFileSync(at(file), text, { mode: 0o755 });
  };
  write('tools/build.mjs', readFileSync(new URL('../../../tools/build.mjs', import.meta.url), 'utf8'));
  write('tsconfig.json', '{}');
  write('package-lock.json', lockWith('1.0.0'));
  write('src/a.ts', '1');
  write('bin/npm', '#!/bin/sh\necho "npm $1" >> calls\ncp -R registry node_modules\n');
  write('registry/esbuild/package.json', '{ "version": "1.0.0" }');
  write('registry/esbuild/index.js', 'exports.transformSync = () => {};');
  write('registry/typescript/package.json', '{}');
  write(
    'registry/typescript/bin/tsc',
    `const fs = require('node:fs');
    if (process.argv.includes('tsconfig.json')) {
      fs.appendFileSync('calls', 'tsc\\n');
      for (const folder of ['dist/tools', 'dist/src']) fs.mkdirSync(folder, { recursive: true });
      for (const file of ['dist/tools/bundle.js', 'dist/src/a.js']) fs.writeFileSync(file, '');
      process.exitCode = Number(fs.readFileSync('src/a.ts', 'utf8') === 'wrong');
    }`,
  );
  const run = (script: string, ...flags: string[]) => {
    write('calls', '');
    const PATH = at('bin') + delimiter + process.env['PATH'];
    const { status, stderr } = spawnSync(
      process.execPath,
      ['--no-global-search-paths', 'build.mjs', ...flags],
      {
        // The script must find the project from any working directory.
        cwd: at('tools'),
        env: { ...process.env, PATH, npm_lifecycle_event: script },
        encoding: 'utf8',
      },
    );
    return { status, stderr, calls: readFileSync(at('calls'), 'utf8').split('\n').slice(0, -1) };
  };
  return { at, write, run, [Symbol.asyncDispose]: folder[Symbol.asyncDispose] };
}

const withShell = testRequiring('posix').serial;

withShell('a fresh clone installs once, says so in one line, and builds only after a change', async (t) => {
  await using clone = await checkout();
  const pretest = () => clone.run('pretest', '--install');
  const first = pretest();
  t.like(first, { status: 0, calls: ['npm ci', 'tsc'] });
  t.regex(first.stderr, /^Installing[^\n]*\n$/u);
  t.deepEqual(pretest(), { status: 0, stderr: '', calls: [] });
  for (const change of [
    () => clone.write('src/a.ts', '2'),
    () => clone.write('test/new.ts', ''),
    () => rmSync(clone.at('test/new.ts')),
    () => rmSync(clone.at('dist/src/a.js')),
  ]) {
    change();
    t.deepEqual(pretest().calls, ['tsc'], String(change));
  }
  clone.write('src/a.ts', 'wrong');
  t.deepEqual([pretest().status, pretest().status], [1, 1], 'a failed build is not up to date');
  clone.write('package-lock.json', lockWith('2.0.0'));
  t.is(pretest().calls[0], 'npm ci');
});

withShell('a failed installation shows the output of npm, and builds nothing', async (t) => {
  await using clone = await checkout();
  clone.write('bin/npm', '#!/bin/sh\necho no network >&2\nexit 1\n');
  const { status, stderr, calls } = clone.run('pretest', '--install');
  t.deepEqual([status, calls], [1, []]);
  t.regex(stderr, /no network\n"npm ci" failed/u);
});

test.serial('an installed package installs and builds nothing', async (t) => {
  await using installed = await checkout();
  rmSync(installed.at('tsconfig.json'));
  t.deepEqual(installed.run('prestart', '--install'), { status: 0, stderr: '', calls: [] });
});

for (const [script, isBuilt, exitCode, missing = 'the compiler'] of [
  ['build', true, 1],
  ['build', true, 1, 'its binary'],
  ['prepare', true, 0],
  ['prepare', false, 1],
] as const)
  test.serial(
    `regression: without ${missing}, ${script} exits with ${exitCode} and leaves ${isBuilt ? 'the' : 'no'} build`,
    async (t) => {
      await using clone = await checkout();
      const bundles = clone.at('dist/workers/bundled');
      if (isBuilt) mkdirSync(bundles, { recursive: true });
      if (missing === 'its binary') clone.write('node_modules/typescript/package.json', '{}');
      const { status, stderr } = clone.run(script);
      t.regex(stderr, /Cannot build without typescript.*npm ci/u);
      t.is(status, exitCode);
      t.is(existsSync(bundles), isBuilt);
    },
  );
