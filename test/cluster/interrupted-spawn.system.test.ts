/** A child process ignores Ctrl-C only once it has loaded. These tests end the watchdog and a node before that. */
import childProcess from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { interruptions } from '../../src/base/process/child-process.js';
import { LocalProcess } from '../../src/cluster/hosts/local-process.js';
import { Watchdog } from '../../src/cluster/watchdog.js';
import { replace } from '../support/replace.js';
import { testRequiring } from '../support/requirements.js';
import { eventually, temporaryFolder } from './support.js';

const withSignals = testRequiring('posix').serial;
const { spawn } = childProcess;

type Spawn = (options: childProcess.SpawnOptions) => childProcess.ChildProcess;

/** The process never handles a signal, so that the test does not race with the loading of the real program. */
function interruptedBy(signal: NodeJS.Signals): Spawn {
  return (options) => {
    const child = spawn('sleep', ['60'], options);
    child.kill(signal);
    return child;
  };
}

/** Node.js throws some errors of a spawn, and emits the others. */
const refusals: Record<string, Spawn> = {
  throws: () => {
    throw Object.assign(new Error('spawn ENOMEM'), { code: 'ENOMEM' });
  },
  'emits an error': (options) => spawn('/no/such/program', [], options),
};

/** Takes the next processes from `queue`, which it empties. Later ones are real. */
function spawnFirst(t: ExecutionContext, method: 'spawn' | 'fork', queue: Spawn[]): void {
  const real = childProcess[method];
  const fake = (...args: object[]) => queue.shift()?.(args.at(-1) ?? {}) ?? Reflect.apply(real, null, args);
  t.teardown(replace(childProcess, { [method]: fake }));
}

for (const signal of interruptions)
  for (const moment of ['before', 'during'])
    withSignals(
      `regression: a watchdog that ${signal} ends twenty times ${moment} its disposal still cleans up`,
      async (t) => {
        await using temporary = await temporaryFolder();
        const newFolder = () => mkdtempSync(join(temporary.path, 'electorate-'));
        const held = newFolder();
        const released = newFolder();
        const queue = Array.from({ length: 20 }, () => interruptedBy(signal));
        spawnFirst(t, 'spawn', queue);
        {
          await using watchdog = await Watchdog.start();
          watchdog.holdFolder(held);
          watchdog.holdFolder(released);
          if (moment === 'before') await eventually(async () => queue.length === 0);
          watchdog.releaseFolder(released);
        }
        t.deepEqual([existsSync(held), existsSync(released)], [false, true]);
      },
    );

for (const [name, queue] of [
  ['that is killed', [interruptedBy('SIGKILL')]],
  ['that is interrupted without end', Array.from({ length: 1000 }, () => interruptedBy('SIGINT'))],
  ...Object.entries(refusals).map(
    ([how, refusal]) => [`whose replacement ${how}`, [interruptedBy('SIGINT'), refusal]] as const,
  ),
] as const)
  withSignals(`a watchdog ${name} can be disposed of, and accepts no further folder`, async (t) => {
    await using temporary = await temporaryFolder();
    const folder = mkdtempSync(join(temporary.path, 'electorate-'));
    spawnFirst(t, 'spawn', [...queue]);
    const watchdog = await Watchdog.start();
    watchdog.holdFolder(folder);
    await watchdog[Symbol.asyncDispose]();
    t.true(existsSync(folder), 'no real watchdog has run');
    const isRefused = name.includes('replacement');
    const { cause } = t.throws(() => watchdog.holdFolder(folder), {
      code: 'startFailed',
      message: isRefused ? /can't be restarted/u : /process [1-9]\d*, has exited/u,
    });
    t.is(cause instanceof Error, isRefused);
  });

for (const [how, refusal] of Object.entries(refusals))
  withSignals(`regression: a watchdog whose first spawn ${how} fails with startFailed`, async (t) => {
    spawnFirst(t, 'spawn', [refusal]);
    const { cause } = await t.throwsAsync(Watchdog.start(), { code: 'startFailed' });
    t.regex(String(cause), /ENOMEM|ENOENT/u);
  });

for (const [how, refusal] of Object.entries(refusals))
  withSignals(`regression: a node's process whose replacement ${how} reports its exit`, async (t) => {
    await using watchdog = await Watchdog.start();
    const queue = [interruptedBy('SIGINT'), refusal];
    spawnFirst(t, 'fork', queue);
    const child = new LocalProcess(watchdog).on('error', () => {});
    const exit = await new Promise((resolve) => child.once('exit', (...status) => resolve(status)));
    t.deepEqual(exit, [null, how === 'throws' ? 'SIGINT' : null]);
    t.is(queue.length, 0);
  });
