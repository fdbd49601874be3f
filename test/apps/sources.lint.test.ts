/** Checks the sources of the examples, and of the code that runs beside a test's fake timers. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import test from 'ava';
import { packageRoot as root } from './program.js';
import { packagePath } from '../support/packages.js';

test('the examples type-check', async (t) => {
  const examples = readdirSync(`${root}examples`, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.js'))
    .map((name) => `examples/${name}`);
  t.is(examples.length, 15);
  const options = '--ignoreConfig --noEmit --checkJs --noImplicitAny false --target es2022 --module nodenext';
  const tsc = [packagePath('typescript', 'bin/tsc'), ...options.split(' '), '--types', 'node', ...examples];
  await t.notThrowsAsync(promisify(execFile)(process.execPath, tsc, { cwd: root }));
});

test('the lab uses no timer or clock that a test can fake', (t) => {
  const fakeable =
    /node:timers|\b(?:set(?:Timeout|Interval|Immediate)|queueMicrotask|nextTick|performance\.now)\(/u;
  const files = readdirSync(`${root}src/lab`, { recursive: true, encoding: 'utf8' })
    // This module runs only in the child process of a stress test.
    .filter((name) => name.endsWith('.ts') && !name.endsWith('run-watch.ts'))
    .filter((name) => fakeable.test(readFileSync(`${root}src/lab/${name}`, 'utf8')));
  t.deepEqual(files, [], 'Use base/time/held-timers.ts, `realImmediate` and `sharedNowMs`');
});
