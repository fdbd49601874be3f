/** A result goes wherever the shell can send it, as one complete document. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, lstat, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { ExecutionContext } from 'ava';
import { signature } from '../../../src/report/render/signature.js';
import { testRequiring } from '../../support/requirements.js';
import { main } from '../electorate.js';

const test = testRequiring('posix', { program: 'bash' }).serial;

/** Its JSON is several times larger than a pipe's buffer. */
const bench = 'electorate bench --engine simulation --elections 100 --seed 1';
/** On threads, the command also saves a partial result after each turn. */
const onThreads = 'electorate bench --writes --nodes 1 --store memory --clients 1 --runs 2 --duration 500';
const limitMs = 120_000;

interface Ran {
  readonly code: unknown;
  readonly stdout: string;
  readonly stderr: string;
  readonly folder: string;
  read(name: string): Promise<string>;
}

async function newFolder(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-destinations-'));
  t.teardown(async () => {
    await chmod(folder, 0o700);
    await rm(folder, { recursive: true, force: true });
  });
  return folder;
}

/** Runs a script in a new folder, and expects this exit code. */
async function run(t: ExecutionContext, script: string, expected = 0): Promise<Ran> {
  t.timeout(limitMs + 10_000);
  const folder = await newFolder(t);
  const prelude = 'set -eo pipefail; electorate() { "$NODE" "$MAIN" "$@"; }';
  const env = { ...process.env, NODE: process.execPath, MAIN: main };
  const shell = spawn('bash', ['-c', `${prelude}\n${script}`], { cwd: folder, env, detached: true });
  // Ends the whole process group, because a reader in the background would wait for good after a failure.
  const timer = setTimeout(() => process.kill(-(shell.pid as number), 'SIGKILL'), limitMs);
  const [stdout, stderr, [code]] = await Promise.all([
    textOf(shell.stdout),
    textOf(shell.stderr),
    once(shell, 'close'),
  ]);
  clearTimeout(timer);
  const ran = { code, stdout, stderr };
  t.is(ran.code, expected, ran.stderr.slice(0, 1000));
  return { ...ran, folder, read: (name) => readFile(join(folder, name), 'utf8') };
}

function isResult(t: ExecutionContext, text: string): void {
  t.true((JSON.parse(text) as { complete: boolean }).complete);
}

function isPage(t: ExecutionContext, text: string): void {
  t.regex(text.slice(0, 20), /^<(?:!doctype|svg)/iu);
  t.is(text.indexOf(`${signature}\n`), text.length - signature.length - 1);
}

for (const [where, script] of Object.entries({
  'a pipe with a slow reader': `${bench} --json - | { dd bs=1 count=1 2>/dev/null; sleep 1; cat; }`,
  '/dev/stdout as a socket': `${bench} --json /dev/stdout`,
  '/dev/stdout as a pipe, from threads': `${onThreads} --json /dev/stdout | cat`,
  '/dev/stdout as a file, from threads': `${onThreads} --json /dev/stdout > out; cat out`,
  '/dev/stderr, with several cases': `${bench} --nodes 3,5 --json /dev/stderr 2> out > /dev/null; cat out`,
  'stdout joined with stderr': `${bench} --nodes 3,5 --json - 2>&1`,
  'a copy of stdout': `${bench} --json /dev/fd/3 3>&1 | cat`,
  'the file that stdout is redirected to': `${bench} --json out > out; cat out`,
  'process substitution, from threads': `${onThreads} --json >(cat) > /dev/null`,
  'a named pipe, from threads': `mkfifo pipe; cat pipe & ${onThreads} --json pipe > /dev/null; wait; test -p pipe`,
  'a dangling link': `mkdir a; ln -s a/b link; ln -s ../out a/b; ${bench} --json link > /dev/null; test -L link; cat out`,
  'a file with a hard link': `touch a; ln a b; ${bench} --json a > /dev/null; cat b`,
  'a file with the longest possible name': `${bench} --json ${'a'.repeat(255)} > /dev/null; cat a*`,
  '/dev/stdout, from `simulate` and `merge`':
    'electorate simulate --seeds 2 --seed 1 --threads 1 --json /dev/stdout > a; electorate merge a --json /dev/stdout',
})) {
  test(`one JSON document and nothing else goes to ${where}`, async (t) => {
    isResult(t, (await run(t, script)).stdout);
  });
}

test('`>>` keeps what the file holds, for stdout and for another descriptor', async (t) => {
  const { read } = await run(
    t,
    `echo mine > out; ${bench} --json /dev/stdout >> out; ${bench} --json /dev/fd/3 3>> out`,
  );
  const [first, ...results] = (await read('out')).trimEnd().split('\n');
  t.is(first, 'mine');
  t.is(results.length, 2);
  for (const result of results) isResult(t, result);
});

test('`--report -` writes the page to stdout and the text report to stderr', async (t) => {
  const { stdout, stderr, folder } = await run(t, `${bench} --report -`);
  isPage(t, stdout);
  t.regex(stderr, /Election latency/u);
  t.deepEqual(await readdir(folder), []);
});

test('/dev/null takes both documents and stays a device', async (t) => {
  const { stdout } = await run(t, `${bench} --json /dev/null --report /dev/null`);
  t.regex(stdout, /Election latency/u);
  t.true((await lstat('/dev/null')).isCharacterDevice());
});

test('a reader that closes early is no error, and the other output is still written', async (t) => {
  for (const json of ['- | head -c 5', '>(head -c 5) > /dev/null']) {
    const { stdout, stderr, read } = await run(t, `${bench} --report page --json ${json}`);
    t.is(stdout, '{"sch');
    t.notRegex(stderr, /error/u);
    isPage(t, await read('page'));
  }
});

test('a signal ends the wait for the reader of a named pipe', async (t) => {
  // The text report comes before the page, so its first line shows that the measurement is over.
  const start = `"$NODE" "$MAIN" ${bench.replace('electorate ', '')} --report pipe > text &`;
  const { stderr } = await run(
    t,
    `mkfifo pipe text; ${start} { read -r line; kill $!; cat; } < text; wait $!`,
    1,
  );
  t.regex(stderr, /error: Cannot write .*pipe: no process reads this pipe/u);
});

testRequiring('linux', { program: 'bash' }).serial(
  "a descriptor of Node.js's own event loop is refused",
  async (t) => {
    for (const fd of [3, 5])
      t.regex((await run(t, `${bench} --json /dev/fd/${fd}`, 2)).stderr, /open for writing/u);
  },
);

test('`replay --picture -` writes the picture to stdout', async (t) => {
  const recording = fileURLToPath(
    new URL('../../../../test/released/results/recording.html', import.meta.url),
  );
  isPage(t, (await run(t, `electorate replay '${recording}' --picture -`)).stdout);
});

test('what an adapter prints does not land in the document', async (t) => {
  const adapter = `echo 'console.log("loading"); export default {}' > system.mjs`;
  const { stdout, stderr } = await run(t, `${adapter}; electorate bench --system system.mjs --json -`, 2);
  t.is(stdout, '');
  t.regex(stderr, /^loading\nerror: /u);
});

testRequiring('an ordinary user', { program: 'bash' }).serial(
  'a writable file in a read-only folder is written in place',
  async (t) => {
    isResult(
      t,
      (await run(t, `touch out; chmod 500 .; ${onThreads} --json out > /dev/null; cat out`)).stdout,
    );
  },
);

for (const [what, flags, message] of [
  ['two documents on stdout', '--json - --report /dev/stdout', /to differ from/u],
  ['a descriptor that is closed', '--json /dev/fd/99', /open for writing/u],
  ['a descriptor that is open for reading', '--json /dev/fd/3 3< /dev/null', /open for writing/u],
  ['charts on stdout', '--svg - --json /dev/null', /writable folder/u],
  ['a loop of links', '--json loop', /writable folder/u],
] as const) {
  test(`${what}: the command is refused before it measures`, async (t) => {
    const { stdout, stderr } = await run(t, `ln -s loop loop; ${bench} ${flags}`, 2);
    t.is(stdout, '');
    t.regex(stderr, message);
  });
}

test('a recording on stdout is one page, which `replay` reads', async (t) => {
  t.timeout(limitMs + 10_000);
  const args = [main, 'up', '--engine', 'simulation', '--record', '-'];
  const child = spawn(process.execPath, args, { timeout: limitMs, killSignal: 'SIGKILL' });
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => {
    log += chunk.toString();
    if (/elected|leader/u.test(log) && !child.killed) child.kill('SIGINT');
  });
  const [page, [code]] = await Promise.all([textOf(child.stdout), once(child, 'close')]);
  t.is(code, 130, log);
  isPage(t, page);
  const file = join(await newFolder(t), 'recording.html');
  await writeFile(file, page);
  t.regex((await run(t, `electorate replay - < '${file}'`)).stdout, /elected|leader/u);
});

test('`up` ends when the reader of its recording closes', async (t) => {
  t.is((await run(t, 'electorate up --engine simulation --record - | head -c 2')).stdout, '<!');
});

test('the reason why a limit failed goes to stderr while the CSV goes to stdout', async (t) => {
  const { stdout, stderr } = await run(t, `${bench} --json out --csv - --fail-above max=0.001ms`, 1);
  t.regex(stderr, /exceeds the limit/u);
  t.notRegex(stdout, /limit/u);
});
