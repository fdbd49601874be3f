import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import test from 'ava';
import { exitStatusOf, wrapMessage } from '../../src/cli/exit.js';
import { ElectorateError } from '../../src/base/errors.js';
import { temporaryFolder } from '../cluster/support.js';
import { shell } from './electorate.js';
import { testRequiring } from '../support/requirements.js';

for (const [line, env, expected] of [
  ['$electorate --help > /dev/full', {}, 1],
  ['$electorate bench --engine simulation --elections 1 2> /dev/null > /dev/full', {}, 1],
  // The reader exits before the first line, because only a write detects a closed pipe and an idle cluster prints
  // nothing.
  [
    'set -o pipefail; { while (echo) 2> /dev/null; do :; done; $electorate up --nodes 3 --store memory; } | true',
    {},
    0,
  ],
  ['$electorate up', { TMPDIR: '/proc' }, 2],
  ['$electorate bench', { TMPDIR: '/none' }, 2],
  ['$electorate stress --contention none --duration 500ms', { TMPDIR: '/none' }, 2],
] as const) {
  const need = line.includes('/dev/full')
    ? '/dev/full'
    : Object.values(env).includes('/proc')
      ? '/proc'
      : 'posix';
  testRequiring(need)(
    `exits with ${expected} and at most one line of explanation: ${line} ${JSON.stringify(env)}`,
    async (t) => {
      await using folder = await temporaryFolder();
      const { code, stderr } = await shell(line, { TMPDIR: folder.path, ...env });
      t.is(code, expected, stderr);
      t.regex(stderr, expected === 0 || line.includes('2>') ? /^$/u : /^error: [^\n]+\n$/u);
    },
  );
}

testRequiring('posix')(
  'an open file limit too low to load the program is reported in one line',
  async (t) => {
    const { code, stderr } = await shell('ulimit -n 40; $electorate --version');
    // Node.js may succeed by opening the files one at a time.
    t.regex(stderr, code === 0 ? /^$/u : /^error: [^\n]+\n$/u);
  },
);

test('a bug is reported in one line, with its stack on request', (t) => {
  const bug = new TypeError('x is not a function\n    at nowhere');
  const { line, exitCode } = exitStatusOf(bug, false);
  t.is(exitCode, 1);
  t.regex(line, /^error: .*x is not a function\. .*ELECTORATE_DEBUG=1$/u);
  t.true(exitStatusOf(bug, true).line.includes('at nowhere'));
  t.is(exitStatusOf(new ElectorateError('invalidOption', 'Expected `nodes`'), false).exitCode, 2);
});

test('an error wraps at spaces, and keeps its line breaks and long paths', (t) => {
  t.is(wrapMessage('error: no such file', 19), 'error: no such file');
  t.is(wrapMessage('error: no such file', 10), 'error: no\nsuch file');
  t.is(wrapMessage('in /a/very/long/path now\n  at x', 10), 'in\n/a/very/long/path\nnow\n  at x');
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
