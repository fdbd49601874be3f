/** Runs `npm test` on small made-up projects. */
import { execFile, type ChildProcess } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { isThere, processStates } from '../lab/contention/process-state.js';
import { linkPackages } from '../support/packages.js';
import { testRequiring } from '../support/requirements.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));

async function runWith(
  files: Record<string, string>,
  args: string[] = [],
  env = {},
  meanwhile?: (runner: ChildProcess) => Promise<void>,
) {
  await using project = await temporaryFolder();
  for (const path of ['ava.config.mjs', 'package.json', 'dist/test/runner'])
    cpSync(join(root, path), join(project.path, path), {
      recursive: true,
      filter: (file) => !file.includes('.test.'),
    });
  linkPackages(project.path);
  mkdirSync(join(project.path, 'dist/test/apps'));
  for (const [name, code] of Object.entries(files))
    writeFileSync(join(project.path, `dist/test/${name}.test.js`), `import test from 'ava';\n${code}`);
  const ended = await new Promise<{ code: unknown; output: string }>((resolve, reject) => {
    const runner = execFile(
      process.execPath,
      ['dist/test/runner/main.js', ...args],
      { cwd: project.path, env: { ...process.env, ...env } },
      (error, out, err) => resolve({ code: error?.code ?? 0, output: out + err }),
    );
    meanwhile?.(runner).catch(reject);
  });
  const joined = join(project.path, 'dist/test/joined');
  return { ...ended, generated: existsSync(joined) ? readdirSync(joined) : [] };
}

test('a run prints its failures, its skipped tests and a summary, and leaves the other tiers out', async (t) => {
  const { code, output } = await runWith({
    a: "test('fine', (t) => t.is(1, 1)); test('wrong', (t) => t.is(1, 2));",
    'b.smoke': "test('fine', (t) => t.truthy(setTimeout(() => {}))); test['skip']('left out', () => {});",
    'c.real': "test('not run', (t) => t.fail());",
  });
  t.is(code, 1);
  t.regex(output, /\[fail\]: wrong/u);
  t.regex(output, /\[skip\] left out/u);
  t.notRegex(output, /✔|not run|slowest/u);
  t.true(output.endsWith('\n2 passed, 1 failed, 1 skipped\n'));
});

test('a run of many files names the ten slowest, whether they share a process or not', async (t) => {
  const work = 'for (const endMs = Date.now() + 1000; Date.now() < endMs; );';
  const { code, output } = await runWith({
    ...Object.fromEntries([...'abcdefghij'].map((name) => [name, `test('${name}', (t) => t.is(1, 1));`])),
    e: `test('works', (t) => { ${work} t.is(1, 1); });`,
    'k.smoke': `${work} test('loads slowly', (t) => t.is(1, 1));`,
  });
  t.is(code, 0, output);
  t.regex(output, /\nThe slowest files:\n(?: +\d+\.\d s {2}test\/\S+\n){10}11 passed/u);
  t.deepEqual(
    output
      .match(/(?<=[1-9]\d*\.\d s {2})\S+/gu)
      ?.slice(0, 2)
      .toSorted(),
    ['test/e.test.ts', 'test/k.smoke.test.ts'],
  );
});

for (const [what, c, reason] of [
  ['repeats a title', "test('case 7', (t) => t.is(1, 1));", 'Duplicate test title: case 7'],
  ['throws while it loads', "throw new Error('no fixture');", 'no fixture'],
] as const)
  test(`regression: a quick file that ${what} is named with the reason, even after many tests`, async (t) => {
    const { code, output } = await runWith({
      a: "for (let n = 0; n < 5000; n += 1) test('case ' + n, (t) => t.is(1, 1));",
      b: "test('the other half', (t) => t.is(1, 1));",
      c,
    });
    t.is(code, 1);
    t.regex(output, new RegExp(`Error: ${reason}[^]*test/c\\.test\\.js:2`, 'u'));
  });

test('a quick test that uses a real resource fails the run, even if it catches the error', async (t) => {
  const uses = [
    ['a thread', "new Worker('', { eval: true })"],
    ['a socket', "createServer().listen(0, '127.0.0.1')"],
    ['a process', "spawn(process.execPath, ['-v'])"],
    ['a process', "spawnSync(process.execPath, ['-v'])"],
    ['a real timer', 'setTimeout(() => {})'],
    ['a real timer', 'sleep(1)'],
    ['a real timer', 'Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)'],
  ];
  const { code, output } = await runWith({
    a: `import { spawn, spawnSync } from 'node:child_process';
      import { createServer } from 'node:net';
      import { setTimeout as sleep } from 'node:timers/promises';
      import { Worker } from 'node:worker_threads';
      test('catches', (t) => { ${uses.map(([, use]) => `t.throws(() => ${use});`).join('\n')} });`,
  });
  t.is(code, 1);
  t.deepEqual(
    output.match(/(?<=must not use )[^.]+/gu),
    uses.map(([what]) => what),
  );
});

test("AVA's flags apply to all chosen tiers as one run, and a match of nothing fails", async (t) => {
  const files = {
    a: "test('a lease', (t) => t.is(1, 1));",
    b: "test('a vote', (t) => t.fail());",
    'c.smoke': "test('a lease', (t) => t.is(1, 1));",
    'd.real': "test('a lease', (t) => t.fail());",
  };
  const { code, output } = await runWith(files, ['--tap', '-m', '*lease*']);
  t.is(code, 0, output);
  t.deepEqual(output.match(/^1\.\.\d+/gmu), ['1..2']);
  t.like(await runWith(files, ['smoke', '--match=nothing']), { code: 1 });
  t.regex((await runWith(files, ['--help'])).output, /quick, smoke[^]*--fail-fast/u);
});

test('a word that names no tier and no test is refused', async (t) => {
  const { code, output } = await runWith({ a: '' }, ['smok']);
  t.is(code, 2);
  t.regex(output, /Expected a tier \(quick, smoke.*got "smok"/u);
});

test("the user's flags, colors, locale, time zone and proxy do not reach the tests, but extra CAs do", async (t) => {
  const env = {
    NODE_OPTIONS: '--max-old-space-size=4096',
    NODE_NO_WARNINGS: '1',
    NODE_USE_ENV_PROXY: '1',
    FORCE_COLOR: '3',
    LC_ALL: 'de_DE.UTF-8',
    TZ: 'Asia/Kolkata',
    no_proxy: '',
  };
  const a = `test('plain', (t) => {
    for (const [name, value] of ${JSON.stringify(Object.entries(env))}) t.not(process.env[name], value, name);
    t.deepEqual([(1234.5).toLocaleString(), new Date(0).getHours()], ['1,234.5', 0]);
    console.log('  ✔ a line that looks like a passed test');
  });`;
  const installs = `test('trusts', (t) => t.is(process.env.NODE_EXTRA_CA_CERTS, ${JSON.stringify(devNull)}));`;
  const { code, output } = await runWith({ a, 'b.smoke': installs }, [], {
    ...env,
    NODE_EXTRA_CA_CERTS: devNull,
  });
  t.is(code, 0, output);
  t.true(output.endsWith('\n2 passed, 0 failed, 0 skipped\n'));
});

test('a run in which no test ran fails', async (t) => {
  const { code, output } = await runWith({ a: "test['skip']('left out', () => {});" });
  t.is(code, 1);
  t.regex(output, /No test ran/u);
});

testRequiring('posix', processStates)(
  'regression: SIGTERM fails the run, and leaves no process of AVA and no folder',
  async (t) => {
    await using temporary = await temporaryFolder();
    await using notes = await temporaryFolder();
    const pids = join(notes.path, 'pids');
    writeFileSync(pids, '');
    const waits = `import { mkdtempSync, writeFileSync } from 'node:fs';
    import { tmpdir } from 'node:os';
    test('waits', () => {
      mkdtempSync(tmpdir() + '/left-');
      writeFileSync(process.env.PIDS, process.pid + ' ' + process.ppid);
      return new Promise((resolve) => setTimeout(resolve, 60_000));
    });`;
    const env = { TMPDIR: temporary.path, PIDS: pids };
    const { code, output, generated } = await runWith({ 'a.smoke': waits }, [], env, async (runner) => {
      // Three processes start in turn, which on a busy machine takes longer than `eventually` waits.
      while (runner.exitCode === null && readFileSync(pids, 'utf8') === '') await sleep(20);
      runner.kill('SIGTERM');
    });
    t.deepEqual([...generated, ...readdirSync(temporary.path)], []);
    // AVA kills its worker without waiting for it.
    await eventually(async () => !readFileSync(pids, 'utf8').split(' ').map(Number).some(isThere));
    t.is(code, 1);
    t.regex(output, /pending[^]*waits/u);
  },
);

testRequiring('posix')(
  'regression: a reader that closes the pipe ends the run without a crash',
  async (t) => {
    // This test never ends by itself.
    const talks = "test('talks', () => new Promise(() => setInterval(() => console.log('a line'), 20)));";
    const { code, output, generated } = await runWith(
      { 'a.smoke': talks },
      ['--serial'],
      {},
      async (runner) => {
        runner.stdout?.destroy();
      },
    );
    t.notRegex(output, /EPIPE/u);
    t.deepEqual({ code, generated }, { code: 1, generated: [] });
  },
);
