/** Tests `tools/build.mjs` in made-up checkouts, with stand-ins for `npm ci` and the build tools. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import test from 'ava';
import { main } from '../cli/electorate.js';
import { temporaryFolder } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';

const root = new URL('../../../', import.meta.url);
const { engines, scripts } = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));

function lockWith(version: string, others: object = {}): string {
  return JSON.stringify({
    packages: {
      'node_modules/esbuild': { version: '1.0.0' },
      'node_modules/transitive': { version },
      ...others,
    },
  });
}

/** Copies the sources. It fails if `a.ts` says "wrong", and waits for the end of stdin if it says "slow". */
const compiler = `const fs = require('node:fs');
  if (process.argv.includes('tsconfig.json')) {
    const [out, text] = [process.argv.at(-1), fs.readFileSync('src/a.ts', 'utf8')];
    fs.appendFileSync('calls', 'tsc\\n');
    for (const folder of ['src', 'test', 'tools']) fs.cpSync(folder, out + '/' + folder, { recursive: true });
    if (text === 'slow') process.stdout.write('compiling', () => process.stdin.resume());
    process.exitCode = Number(text === 'wrong');
  }`;

const npm = `#!/bin/sh
  if [ "$1" = prefix ]; then PATH=\${PATH#*:}; exec npm prefix; fi
  echo "npm $1" >> calls
  rm -rf node_modules && cp -R registry node_modules && node tools/build.mjs`;

async function checkout() {
  const folder = await temporaryFolder();
  const at = (file: string) => join(folder.path, 'clone', file);
  const read = (file: string) => readFileSync(at(file), 'utf8');
  const remove = (file: string) => rmSync(at(file), { recursive: true });
  const write = (file: string, text = '') => {
    mkdirSync(dirname(at(file)), { recursive: true });
    writeFileSync(at(file), text, { mode: 0o755 });
  };
  for (const file of [
    'calls',
    'tsconfig.json',
    'src/a.ts',
    'test/a.ts',
    'tools/bundle.ts',
    'tools/bundle.js',
  ])
    write(file);
  for (const path of ['tools/build.mjs', 'tools/setup'])
    cpSync(new URL(path, root), at(path), { recursive: true });
  write('package.json', JSON.stringify({ name: 'clone', engines, devDependencies: { esbuild: '*' } }));
  write(
    'package-lock.json',
    lockWith('1.0.0', { '': {}, 'node_modules/other-platform': { version: '1.0.0', optional: true } }),
  );
  write('bin/npm', npm);
  write('registry/.package-lock.json', lockWith('1.0.0'));
  for (const name of ['esbuild', 'transitive', 'typescript'])
    write(`registry/${name}/package.json`, '{ "version": "1.0.0" }');
  write('registry/esbuild/index.js', 'exports.transformSync = () => {};');
  write('registry/typescript/bin/tsc', compiler);
  const args = ['--no-global-search-paths', 'build.mjs'];
  const optionsOf = (script: string) => ({
    // The script must find the project from any working directory.
    cwd: at('tools'),
    env: { ...process.env, PATH: at('bin') + delimiter + process.env['PATH'], npm_lifecycle_event: script },
    timeout: 120_000,
  });
  const run = (script: string, ...flags: string[]) => {
    write('calls');
    const { status, stderr } = spawnSync(process.execPath, [...args, ...flags], optionsOf(script));
    return { status, stderr: String(stderr), calls: read('calls').split('\n').slice(0, -1) };
  };
  return {
    at,
    read,
    remove,
    write,
    run,
    setUp: () => run('test', '--install'),
    start: (flag: string) => spawn(process.execPath, [...args, flag], optionsOf('test')),
    installInto: (path: string) => cpSync(at('registry'), at(path), { recursive: true }),
    leftovers: () => readdirSync(at('.')).filter((name) => /^\.build-\d/u.test(name)),
    [Symbol.asyncDispose]: folder[Symbol.asyncDispose],
  };
}

const withShell = testRequiring('posix').serial;

test('regression: each script that runs dist sets up by itself, because ignore-scripts skips hooks', (t) => {
  for (const script of Object.values<string>(scripts).filter((each) => each.includes('dist/')))
    t.regex(script, /^node tools\/build\.mjs --install && /u);
});

withShell('a fresh clone installs once, says so in one line, and builds only after a change', async (t) => {
  await using clone = await checkout();
  const first = clone.setUp();
  t.like(first, { status: 0, calls: ['npm ci', 'tsc'] });
  t.regex(first.stderr, /^Installing[^\n]*\nBuilding\.\n$/u);
  clone.write('dist/test/joined/1/quick.js');
  t.deepEqual(clone.setUp(), { status: 0, stderr: '', calls: [] });
  for (const change of [
    () => clone.write('src/a.ts', '2'),
    () => clone.write('test/new.ts'),
    () => clone.remove('test/new.ts'),
    () => clone.remove('dist/src/a.ts'),
    () => clone.remove('dist/test/a.ts'),
    () => clone.remove('dist/tools'),
  ]) {
    change();
    t.deepEqual(clone.setUp().calls, ['tsc'], String(change));
  }
  t.deepEqual(readdirSync(clone.at('dist/test')).toSorted(), ['a.ts', 'joined']);
  t.true(existsSync(clone.at('dist/test/joined/1/quick.js')));
});

withShell('regression: an incomplete or outdated installation is repeated', async (t) => {
  await using clone = await checkout();
  clone.installInto('node_modules');
  for (const change of [
    () => clone.remove('node_modules/.package-lock.json'),
    () => clone.write('node_modules/.package-lock.json', '{ "pack'),
    () => clone.remove('node_modules/transitive'),
    () => clone.write('package-lock.json', lockWith('2.0.0')),
  ]) {
    change();
    t.is(clone.setUp().calls[0], 'npm ci', String(change));
  }
});

for (const [place, file, text, modules, advice] of [
  ['an npm workspace', '../package.json', '{ "workspaces": ["c*"] }', '../node_modules', 'npm install'],
  ['a pnpm workspace', '../pnpm-workspace.yaml', '', 'node_modules', 'pnpm install'],
  ['a pnpm installation', 'node_modules/.modules.yaml', '', 'node_modules', 'pnpm install'],
  ['a Yarn installation', 'node_modules/.yarn-integrity', '', 'node_modules', 'yarn install'],
] as const)
  withShell(`regression: ${place} is used as it is, or the user learns what to run`, async (t) => {
    await using clone = await checkout();
    clone.write(file, text);
    const { status, stderr, calls } = clone.setUp();
    t.deepEqual([status, calls], [1, []]);
    t.regex(stderr, new RegExp(`^.*Run "${advice}.*\n$`, 'u'));
    clone.remove('registry/.package-lock.json');
    clone.installInto(modules);
    t.deepEqual(clone.setUp(), { status: 0, stderr: 'Building.\n', calls: ['tsc'] });
  });

withShell('regression: nothing is installed through a linked node_modules', async (t) => {
  await using clone = await checkout();
  symlinkSync(clone.at('registry'), clone.at('node_modules'));
  t.deepEqual(clone.setUp().calls, ['tsc']);
  clone.write('package-lock.json', lockWith('2.0.0'));
  const { status, calls } = clone.setUp();
  t.deepEqual([status, calls], [1, []]);
});

withShell('a clone that merely lies below another project installs its own versions', async (t) => {
  await using clone = await checkout();
  clone.write('../package.json', '{ "workspaces": ["packages/*"] }');
  clone.write('../node_modules/esbuild/package.json', '{ "version": "0.1.0" }');
  t.like(clone.setUp(), { status: 0, calls: ['npm ci', 'tsc'] });
});

withShell(
  'regression: watch keeps the last good build after a failure, and replaces only changed files',
  async (t) => {
    await using clone = await checkout();
    clone.setUp();
    const { ino } = statSync(clone.at('dist/test/a.ts'));
    clone.write('src/a.ts', 'wrong');
    clone.write('src/deleted.ts');
    const watch = clone.start('--watch');
    t.teardown(() => void watch.kill());
    await once(watch.stderr, 'data');
    t.deepEqual([clone.setUp().status, clone.read('dist/src/a.ts')], [1, '']);
    clone.remove('src/deleted.ts');
    clone.write('src/a.ts', 'right');
    while (clone.read('dist/src/a.ts') !== 'right') await once(watch.stdout, 'data');
    watch.kill();
    await once(watch, 'exit');
    t.is(statSync(clone.at('dist/test/a.ts')).ino, ino);
    t.deepEqual([readdirSync(clone.at('dist/src')), clone.leftovers()], [['a.ts'], []]);
  },
);

for (const [signal, calls] of [
  [null, 'npm ci\ntsc\n'],
  ['SIGINT', 'npm ci\ntsc\ntsc\n'],
  ['SIGKILL', 'npm ci\ntsc\ntsc\n'],
] as const)
  withShell(
    `regression: a second command waits until the first build ends by ${signal ?? 'itself'}`,
    async (t) => {
      await using clone = await checkout();
      clone.write('src/a.ts', 'slow');
      const first = clone.start('--install');
      await once(first.stdout, 'data');
      const second = clone.start('--install');
      t.regex(String(await once(second.stderr, 'data')), /^Waiting for the build/u);
      if (signal !== null) {
        first.kill(signal);
        await once(first, 'exit');
      }
      for (const { stdin } of [first, second]) stdin.destroy();
      const [code] = await once(second, 'exit');
      t.deepEqual([code, clone.read('calls'), clone.leftovers()], [0, calls, []]);
    },
  );

withShell('a source that is saved during a build is compiled before the command runs', async (t) => {
  await using clone = await checkout();
  clone.write('src/a.ts', 'slow');
  const build = clone.start('--install');
  await once(build.stdout, 'data');
  clone.write('src/a.ts', 'saved');
  build.stdin.destroy();
  await once(build, 'exit');
  t.is(clone.read('dist/src/a.ts'), 'saved');
});

/** Refuses the first three attempts to rename or remove each path, as Windows does while a virus scanner reads it. */
const scanner = `const fs = require('node:fs');
  for (const name of ['renameSync', 'rmSync']) {
    const [act, attempts] = [fs[name], new Map()];
    fs[name] = (path, ...rest) => {
      attempts.set(path, (attempts.get(path) ?? 0) + 1);
      const code = fs.existsSync('held') ? 'EPERM' : [null, 'EPERM', 'EACCES', 'EBUSY'][attempts.get(path) % 4];
      if (code !== null) throw Object.assign(new Error(code), { code });
      return act(path, ...rest);
    };
  }
  require('node:module').syncBuiltinESMExports();`;

withShell('regression: a build retries each refused rename and removal, for a while', async (t) => {
  await using clone = await checkout();
  clone.installInto('node_modules');
  clone.write('scanner.cjs', scanner);
  const args = ['--require', clone.at('scanner.cjs'), clone.at('tools/build.mjs')];
  for (const [file, text] of [
    ['src/a.ts', 'first'],
    ['src/a.ts', 'changed'],
    ['src/b.ts', 'added'],
    ['src/b.ts', null],
  ] as const) {
    if (text === null) [file, '.build-cache'].forEach(clone.remove);
    else clone.write(file, text);
    clone.write('.build-999999999/left-by-a-killed-build');
    const { status, stderr } = spawnSync(process.execPath, args);
    t.is(status, 0, String(stderr));
    t.is(existsSync(clone.at(`dist/${file}`)) ? clone.read(`dist/${file}`) : null, text);
    t.deepEqual(clone.leftovers(), []);
  }
  clone.write('held');
  clone.write('src/a.ts', 'last');
  const { status, stderr } = spawnSync(process.execPath, args);
  t.not(status, 0);
  t.regex(String(stderr), /EPERM/u);
});

withShell('an abandoned lock expires although its process id is in use again', async (t) => {
  await using clone = await checkout();
  clone.write(`.build-${process.pid}.lock`);
  utimesSync(clone.at(`.build-${process.pid}.lock`), 0, 0);
  t.deepEqual([clone.setUp().status, clone.leftovers()], [0, []]);
});

test.serial(
  'regression: a Node.js that is too old gets one line, and the oldest supported one none',
  async (t) => {
    await using clone = await checkout();
    clone.remove('tsconfig.json');
    const runOn = (version: string, args: string[]) => {
      clone.write('old.cjs', `Object.defineProperty(process.versions, 'node', { value: '${version}' });`);
      const { status, stderr } = spawnSync(process.execPath, ['-r', clone.at('old.cjs'), ...args]);
      return [status, String(stderr)];
    };
    const oldest = Number(engines.node.replace('>=', ''));
    for (const args of [
      [clone.at('tools/build.mjs'), '--install'],
      [main, 'bench', '--help'],
    ]) {
      for (const version of ['14.21.3', `${oldest - 1}.9.0`])
        t.deepEqual(runOn(version, args), [
          1,
          `error: electorate needs Node.js ${oldest} or later, got ${version}\n`,
        ]);
      t.deepEqual(runOn(`${oldest}.0.0`, args), [0, '']);
    }
  },
);

withShell('a failed installation shows the output of npm, and builds nothing', async (t) => {
  await using clone = await checkout();
  clone.write('bin/npm', '#!/bin/sh\necho no network >&2\nexit 1\n');
  const { status, stderr, calls } = clone.run('test', '--install');
  t.deepEqual([status, calls], [1, []]);
  t.regex(stderr, /no network\n"npm ci" failed/u);
});

test.serial('an installed package installs and builds nothing', async (t) => {
  await using installed = await checkout();
  rmSync(installed.at('tsconfig.json'));
  t.deepEqual(installed.run('start', '--install'), { status: 0, stderr: '', calls: [] });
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

for (const [tool, file, pid] of [
  ['esbuild', 'index.js', 'process.pid'],
  ['typescript', 'bin/tsc', 'process.ppid'],
])
  withShell(`regression: Ctrl-C during the check of ${tool} does not report it as missing`, async (t) => {
    await using clone = await checkout();
    clone.installInto('node_modules');
    clone.write(
      `node_modules/${tool}/${file}`,
      `process.kill(${pid}, 'SIGINT'); throw new Error('interrupted');`,
    );
    t.like(clone.run('build'), { status: 130, stderr: '' });
    t.deepEqual(clone.leftovers(), []);
  });
