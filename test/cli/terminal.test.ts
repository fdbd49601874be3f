import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { repeatHeadline, showProgress } from '../../src/cli/terminal.js';
import { say, type Report } from '../../src/report/blocks.js';
import { testRequiring } from '../support/requirements.js';

/** Returns what is repeated after a report of this many lines on a screen of ten lines. */
function repeated(lines: number, screen: object = { isTTY: true }): string {
  const text = Array.from({ length: lines }, () => 'line').join('\n');
  const blocks = [say('The machine was busy.', 'warning'), say('The answer.', 'answer'), { type: 'paste', text }] as const; // prettier-ignore
  const stream = Object.assign(new PassThrough(), { rows: 10, columns: 80 }, screen);
  repeatHeadline({ title: '', cells: [], blocks } satisfies Report, stream as unknown as NodeJS.WriteStream);
  return String(stream.read() ?? '');
}

test('the summary is repeated at the end of a report only if it has scrolled off the screen', (t) => {
  t.true(repeated(50).includes('The answer.'));
  t.is(repeated(2), '');
  t.is(repeated(50, { isTTY: false }), '');
});

test('the progress bar fits its line and changes no terminal mode, so Ctrl-Z leaves the shell intact', async (t) => {
  const stream = Object.assign(new PassThrough({ encoding: 'utf8' }), { isTTY: true, columns: 50 });
  let output = '';
  stream.on('data', (text: string) => (output += text));
  const progress = showProgress(stream as unknown as NodeJS.WriteStream);
  // The bar's own timer does not keep the process alive.
  const keepAlive = setInterval(() => {}, 1000);
  t.teardown(() => clearInterval(keepAlive));
  progress.update(0.5, () => 'a long status '.repeat(10));
  while (!output.includes('50 %')) await once(stream, 'data');
  progress.stop();
  stream.end();
  await once(stream, 'end');
  const lines = output.replaceAll('\u001B[K', '').split('\r');
  t.false(lines.join('').includes('\u001B'));
  t.true(lines.every((line) => line.length < 50));
  t.is(lines.at(-1), '');
});

const onLinux = testRequiring('linux', { program: 'script' });

/** Returns the arguments with which `script` runs a command in a terminal of 40 columns. */
function scriptArguments(args: string): string[] {
  const main = fileURLToPath(new URL('../../src/cli/main.js', import.meta.url));
  const command = `stty cols 40; exec "${process.execPath}" "${main}" ${args}`;
  return ['-qec', command, '/dev/null'];
}

/** Runs a command in a terminal, and returns all that it writes there. */
function inTerminal(args: string): string {
  return spawnSync('script', scriptArguments(args), { encoding: 'utf8' }).stdout;
}

onLinux('warnings and errors about flags wrap at the width of a terminal', (t) => {
  const output = inTerminal('stress --nodes 3 --nodes 5 --duration 3');
  t.regex(output, /warning: --nodes.*error: Expected/su);
  t.deepEqual(
    output.split('\r\n').filter((line) => line.length > 40),
    [],
  );
});

onLinux('a warning during an experiment replaces the progress bar instead of continuing its line', (t) => {
  const output = inTerminal(
    'bench --engine simulation --elections 1 --profile vanilla --successor-slot 5 --json /dev/null --report /dev/null',
  );
  t.regex(output.replaceAll('\u001B[K', ''), /░ 0 %.*\rwarning: /su);
});

onLinux('Ctrl-C is acknowledged on a terminal', async (t) => {
  const child = spawn(
    'script',
    scriptArguments('bench --nodes 3 --elections 1000 --json /dev/null --report /dev/null'),
  );
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  await once(child.stdout, 'data');
  child.stdin.write('\u0003');
  await once(child, 'close');
  t.regex(output, /\^C.*Stopping\. Press Ctrl-C again/su);
});
