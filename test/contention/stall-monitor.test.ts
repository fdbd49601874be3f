import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { sharedNowMs } from '../../src/base/clock.js';
import { parseStealMs } from '../../src/contention/readings.js';
import { testRequiring } from '../support/requirements.js';
import { stateOf, processStates } from './process-state.js';

test('steal time is the eighth figure of the first line, in hundredths of a second', (t) => {
  t.is(parseStealMs('cpu  10 20 30 40 50 60 70 123 0 0\ncpu0 1 2 3 4 5 6 7 8 0 0\n'), 1230);
  t.is(parseStealMs('cpu  10 20 30 40\n'), null);
  t.is(parseStealMs(''), null);
});

/** Use a child process, because the whole process is suspended and resumed. */
const program = `
import { StallMonitor } from ${JSON.stringify(new URL('../../src/contention/stall-monitor.js', import.meta.url).href)};
const monitor = await StallMonitor.start();
await monitor.longestMs();
const told = new Promise((resolve) => process.once('SIGUSR2', resolve));
// Signals alone keep no process alive.
const alive = setInterval(() => {}, 1000);
process.stdout.write('ready');
await told;
clearInterval(alive);
const latenessMs = await monitor.longestMs();
await monitor[Symbol.asyncDispose]();
process.stdout.write(' ' + latenessMs);
`;

testRequiring('posix', processStates).serial(
  'the monitor thread detects a 60 ms stall of its process, and exits',
  async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'electorate-stall-'));
    t.teardown(() => rm(folder, { recursive: true }));
    const script = join(folder, 'watch.mjs');
    await writeFile(script, program);
    const running = promisify(execFile)(process.execPath, [script], {
      timeout: 60_000,
      killSignal: 'SIGKILL',
    });
    const { child } = running;
    await Promise.race([running, new Promise((resolve) => child.stdout?.once('data', resolve))]);
    child.kill('SIGSTOP');
    // On a busy machine the process keeps running until one of its threads is scheduled.
    while (!['T', ''].includes(stateOf(child.pid ?? 0)))
      await new Promise((resolve) => setImmediate(resolve));
    const stoppedMs = sharedNowMs();
    while (sharedNowMs() < stoppedMs + 60) await new Promise((resolve) => setImmediate(resolve));
    child.kill('SIGCONT');
    child.kill('SIGUSR2');
    const [, latenessMs] = (await running).stdout.split(' ');
    t.true(Number(latenessMs) >= 50, latenessMs);
  },
);
