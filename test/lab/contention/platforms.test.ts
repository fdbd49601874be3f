/** Tests contentions on other systems, by imitating the platform. */
import childProcess from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { TreeSuspender } from '../../../src/base/process/tree-suspender.js';
import { whyUnavailable } from '../../../src/lab/contention/availability.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';
import { replace } from '../../support/replace.js';

const linuxOnly = ['quota:50', 'quota:10@leader', 'freeze:1/2', 'realtime:1/2', 'starve:1@leader'];
const posixOnly = ['stop:1/2', 'stop:1/2@all', 'spawns:1'];
const everywhere = ['burners:1', 'processes:1', 'hog:1/2@leader', 'flushes:1', 'disk:5'];

async function refusalsOn(
  t: ExecutionContext,
  platform: NodeJS.Platform,
): Promise<Record<string, string | null>> {
  imitate(t, platform);
  const reasons: Record<string, string | null> = {};
  for (const text of [...linuxOnly, ...posixOnly, ...everywhere])
    reasons[text] = (await generatorsOf(text)[0]?.refusal?.()) ?? null;
  return reasons;
}

test.serial('on macOS, contention that needs Linux is refused before it starts', async (t) => {
  const reasons = await refusalsOn(t, 'darwin');
  for (const text of linuxOnly) t.regex(reasons[text] ?? '', /only available on Linux/u, text);
  for (const text of [...posixOnly, ...everywhere]) t.is(reasons[text], null, text);
});

test.serial(
  'on Windows, contention that needs Linux, signals or POSIX programs is refused before it starts',
  async (t) => {
    const reasons = await refusalsOn(t, 'win32');
    for (const text of linuxOnly) t.regex(reasons[text] ?? '', /only available on Linux/u, text);
    for (const text of posixOnly) t.regex(reasons[text] ?? '', /Windows/u, text);
    for (const text of everywhere) t.is(reasons[text], null, text);
  },
);

for (const [platform, text, nearest] of [
  ['darwin', 'quota:10@leader+burners:1@leader', 'stop:90/100@current-leader'],
  ['darwin', 'quota:50+burners:2', 'stop:50/100@current-leader+burners:2'],
  ['darwin', 'quota:100m@all', 'stop:90/100@current-leader'],
  ['darwin', 'quota:667m@follower', 'stop:33/100@follower'],
  ['darwin', 'quota:50+freeze:1/2', 'stop:1/2@current-leader'],
  ['darwin', 'realtime:1/2+disk:5@leader', 'stop:1/2@current-leader+disk:5@current-leader'],
  ['darwin', 'starve:2x@leader', 'processes:2x'],
  ['win32', 'quota:50', 'hog:50/100@current-leader'],
  ['win32', 'stop:1/2@leader', 'hog:1/2@current-leader'],
  ['win32', 'spawns:3', 'processes:3'],
] as const) {
  test.serial(`on ${platform}, the nearest load to ${text} is ${nearest}`, async (t) => {
    imitate(t, platform);
    t.like(await whyUnavailable(text), { nearest });
    t.is(await whyUnavailable(nearest), null);
  });
}

test.serial('on macOS, a pause never waits for `ps`, and includes the processes that it finds', async (t) => {
  const signals: string[] = [];
  const answers: ((error: null, result: { stdout: string }) => void)[] = [];
  let nowMs = 0;
  imitate(t, 'darwin');
  t.teardown(replace(performance, { now: () => nowMs }));
  t.teardown(replace(process, { kill: (pid: number, signal: string) => signals.push(`${signal} ${pid}`) }));
  t.teardown(
    replace(childProcess, { execFile: (...args: typeof answers) => answers.push(...args.slice(-1)) }),
  );
  const tree = new TreeSuspender(() => [10]);
  const first = tree.suspend();
  t.is(signals.length, 0);
  answers.pop()?.(null, { stdout: '10 1 10\n11 10 10\n' });
  await first;
  tree.resume();
  t.deepEqual(signals.splice(0), ['SIGSTOP 10', 'SIGSTOP 11', 'SIGCONT 11', 'SIGCONT 10']);
  nowMs = 1000;
  await tree.suspend();
  t.deepEqual(signals.splice(0), ['SIGSTOP 10', 'SIGSTOP 11']);
  answers.pop()?.(null, {
    stdout: '10 1 10\n11 10 10\n12 10 12 sleep 1 10 10\n13 10 13 node w.js electorate-watchdog\n',
  });
  await setImmediate();
  tree.resume();
  t.deepEqual(signals, ['SIGSTOP 12', 'SIGCONT 12', 'SIGCONT 11', 'SIGCONT 10']);
});

function imitate(t: ExecutionContext, platform: NodeJS.Platform): void {
  const real = process.platform;
  t.teardown(() => Object.defineProperty(process, 'platform', { value: real }));
  Object.defineProperty(process, 'platform', { value: platform });
}
