/**
 * Tests what only a real process has: exit codes, pipes, signals, a terminal and limits. Each has one test here, and
 * more in `process.long.test.ts`.
 */
import { spawn, execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { eventually, quick } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';
import { electorate, main, shell } from './electorate.js';
import { folderOf, simulated, upWithScreen, withSmallHeap } from './support.js';

for (const [need, line, expected] of [
  ['/dev/full', '$electorate --help > /dev/full', 1],
  ['/dev/full', '$electorate bench --engine simulation --elections 1 2> /dev/null > /dev/full', 1],
  // The reader exits before the first line, because only a write detects a closed pipe and an idle cluster prints
  // nothing.
  [
    'posix',
    'set -o pipefail; { while (echo) 2> /dev/null; do :; done; $electorate up --nodes 3 --store memory; } | true',
    0,
  ],
] as const) {
  testRequiring(need)(`exits with ${expected} and at most one line of explanation: ${line} {}`, async (t) => {
    const { code, stderr } = await shell(line, { TMPDIR: await folderOf(t) });
    t.is(code, expected, stderr);
    t.regex(stderr, expected === 0 || line.includes('2>') ? /^$/u : /^error: [^\n]+\n$/u);
  });
}

testRequiring('posix')(
  'an open file limit too low to load the program is reported in one line',
  async (t) => {
    const { code, stderr } = await shell('ulimit -n 40; $electorate --version');
    // Node.js may succeed by opening the files one at a time.
    t.regex(stderr, code === 0 ? /^$/u : /^error: [^\n]+\n$/u);
  },
);

test('--json - writes the result to stdout and nothing else, and the report to stderr', async (t) => {
  const { code, stdout, stderr } = await electorate([...simulated, '--json', '-']);
  t.is(code, 0);
  t.is((JSON.parse(stdout) as { schema: string }).schema, 'electorate/1');
  t.regex(stderr, /^Election latency: p50 /mu);
});

test('--csv - writes the rows to stdout and nothing else', async (t) => {
  const { stdout } = await electorate([...simulated, '--csv', '-', '--json', '/dev/null']);
  t.regex(stdout, /^case,fault,run,.*\n(?:case 1,.*\n){3}$/u);
});

test('explain reads the result that another command writes to a pipe', async (t) => {
  const bench = `$electorate ${simulated.join(' ')} --json - 2> /dev/null`;
  const { stdout, stderr } = await shell(`${bench} | $electorate explain -`);
  t.regex(stdout, /^Election \d+ of 3\n/u, stderr);
  t.is((await shell('$electorate explain - < /dev/null')).stderr, 'error: stdin is empty\n');
});

test('a Ctrl-C that npx forwards counts once, and a second Ctrl-C exits at once', async (t) => {
  const module = new URL('../../src/cli/exit.js', import.meta.url).href;
  // The clock advances only when the test advances it, however busy the machine is.
  const code = `import { untilInterrupted } from ${JSON.stringify(module)};
    let nowMs = 0;
    Object.defineProperty(performance, 'now', { value: () => nowMs });
    untilInterrupted().addEventListener('abort', () => console.log('aborted'));
    process.on('exit', () => console.log('exit hook'));
    process.emit('SIGINT');
    nowMs = 300;
    process.emit('SIGINT');
    console.log('puts things away');
    nowMs = 301;
    process.emit('SIGTERM');
    console.log('never');`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', code], { stdio: 'pipe' });
  const [printed, closed] = await Promise.all([text(child.stdout), once(child, 'close')]);
  t.deepEqual(closed, [143, null]);
  t.is(printed, 'aborted\nputs things away\nexit hook\n');
});

test('closing the terminal ends the command by SIGHUP, after all exit hooks', async (t) => {
  const module = new URL('../../src/cli/exit.js', import.meta.url).href;
  const code = `import { untilInterrupted } from ${JSON.stringify(module)};
    const open = setInterval(() => {}, 1000);
    untilInterrupted().addEventListener('abort', () => clearInterval(open));
    process.on('exit', () => console.log('exit hook'));
    console.log('ready');`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', code], { stdio: 'pipe' });
  child.stdout.once('data', () => child.kill('SIGHUP'));
  const [printed, closed] = await Promise.all([text(child.stdout), once(child, 'close')]);
  // With a normal exit code, Node.js would try to reset the terminal and abort.
  t.deepEqual(closed, [null, 'SIGHUP']);
  t.is(printed, 'ready\nexit hook\n');
});

test('on Ctrl-C, explore prints its findings so far', async (t) => {
  const { code, stdout } = await electorate(['explore'], { at: 'depth 4', by: 'SIGINT' });
  t.is(code, 130);
  t.regex(stdout, /^No invariant violations in [\d,]+ states, but the search ended before/u);
});

testRequiring('linux', { program: 'script' })('Ctrl-C is acknowledged on a terminal', async (t) => {
  const args = 'bench --nodes 3 --elections 1000 --json /dev/null --report /dev/null';
  const child = spawn('script', [
    '-qec',
    `stty cols 40; exec "${process.execPath}" "${main}" ${args}`,
    '/dev/null',
  ]);
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => (output += part));
  await once(child.stdout, 'data');
  child.stdin.write('\u0003');
  await once(child, 'close');
  t.regex(output, /\^C.*Stopping\. Press Ctrl-C again/su);
});

testRequiring('posix')(
  'a disk that fills up leaves the earlier result as it was, and no part of the new one',
  async (t) => {
    const folder = await folderOf(t);
    const json = join(folder, 'a.json');
    t.is((await electorate([...simulated, '--json', json])).code, 0);
    const before = await readFile(json, 'utf8');
    // Files are limited to a few kilobytes, so the write fails midway.
    const { code, stderr } = await shell(
      `ulimit -f 4 && $electorate ${simulated.join(' ')} --json '${json}'`,
    );
    t.is(code, 1, stderr);
    t.regex(stderr, /error: Cannot write .*a\.json: EFBIG[^\n]*\n$/u);
    t.true((await readFile(json, 'utf8')) === before);
    t.deepEqual(await readdir(folder), ['a.json']);
  },
);

testRequiring('posix')('certificates leaves no file behind on a full disk', async (t) => {
  const full = await folderOf(t);
  // A file size limit of zero simulates a full disk.
  const { code, stderr } = await shell(`ulimit -f 0; $electorate certificates --out '${full}' a`);
  t.is(code, 1);
  t.regex(stderr, /No certificate was written/u);
  t.deepEqual(await readdir(full), []);
});

test('exits with 2 and says what to do: $electorate explain one-line.json', async (t) => {
  const { code, stderr } = await withSmallHeap('$electorate explain one-line.json');
  t.regex(stderr, /too large.*--max-old-space-size/u);
  t.is(code, 2);
});

test('the warning flags of Node.js and a preloaded listener also apply to the warnings of electorate', async (t) => {
  const folder = await folderOf(t);
  const warns = `$electorate stress --contention pool:1 --placement processes --nodes 1 --duration 500 --json /dev/null`;
  const stderrWith = async (flag: string): Promise<string> =>
    (await shell(`cd "$TMPDIR" && ${warns}`, { TMPDIR: folder, NODE_OPTIONS: flag })).stderr;
  writeFileSync(
    join(folder, 'listen.cjs'),
    "process.on('warning', ({ name }) => console.error(`heard ${name}`));",
  );
  const [disabled, redirected, heard] = await Promise.all([
    stderrWith('--disable-warning=ElectorateWarning'),
    stderrWith('--redirect-warnings=warnings.txt'),
    stderrWith('--require ./listen.cjs'),
  ]);
  t.notRegex(disabled + redirected, /only competes/u);
  t.regex(readFileSync(join(folder, 'warnings.txt'), 'utf8'), /only competes/u);
  t.regex(heard, /^warning: .* only competes.*\nheard ElectorateWarning$/mu);
});

testRequiring('posix')('the process list does not reveal the address of the page', async (t) => {
  await using up = await upWithScreen(true);
  await eventually(async () => existsSync(up.opened));
  const given = (await readFile(up.opened, 'utf8')).trim();
  t.false(given.includes(new URL(up.address).pathname), given);
  const file = fileURLToPath(given);
  // A sandboxed browser cannot read hidden files or files outside the home directory.
  t.regex(file.slice(up.home.length), /^\/[^./]+\.html$/u);
  t.is((await stat(file)).mode & 0o777, 0o600);
  t.true((await readFile(file, 'utf8')).includes(`url=${up.address}"`));
  t.is((await fetch(up.address)).status, 200);
  t.deepEqual(await readdir(up.home), []);
});

test('a recording with a hung node does not keep the process alive', async (t) => {
  const script = `(async () => {
    const { Cluster } = await import(${JSON.stringify(new URL('../../src/index.js', import.meta.url))});
    const { record } = await import(${JSON.stringify(new URL('../../src/lab.js', import.meta.url))});
    const cluster = await Cluster.start(${JSON.stringify(quick)});
    const recording = record(cluster);
    await cluster.hang('n1');
    console.log(await recording.log());
  })()`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', script], { timeout: 30_000 });
  t.regex(stdout, /n1 hangs/u);
});
