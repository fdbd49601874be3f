/** Tests the evidence that CPU times give of a load. */
import fs from 'node:fs';
import os from 'node:os';
import test, { type ExecutionContext } from 'ava';
import { mayUseOtherCpus, ownCpus } from '../../../src/base/process/cpu-lists.js';
import { watchBusyCpus, watchCpuUse, watchTimes } from '../../../src/lab/contention/cpu-use.js';
import { replace } from '../../support/replace.js';

for (const [what, count, ownMs, busyMs, exerted] of [
  ['fill both cores', 8, 1900, 2000, true],
  ['fill what other programs leave', 8, 600, 2000, true],
  ['leave half of the time idle', 8, 1000, 1000, false],
  ['are fewer than the cores', 1, 1000, 2000, false],
  ['never ran', 8, 0, 2000, false],
] as const) {
  test.serial(`without run-queue delays, burners that ${what} are ${exerted ? '' : 'no '}evidence`, (t) => {
    let seconds = 0;
    const times = () => ({
      user: seconds * busyMs,
      idle: seconds * (2000 - busyMs),
      nice: 0,
      sys: 0,
      irq: 0,
    });
    t.teardown(replace(os, { cpus: () => [{ times: times() }] }));
    t.teardown(replace(performance, { now: () => 1000 * seconds }));
    const judge = watchCpuUse({ count, cpuMs: () => seconds * ownMs }, 2);
    seconds = 1;
    t.is(judge().exerted, exerted);
  });
}

/** CPUs 0, 1, 4 and 5 are online, and process 1 may use all but the first. */
function fakeProc(t: ExecutionContext, allowed: string, usable: number): void {
  t.teardown(replace(os, { availableParallelism: () => usable }));
  const files: Record<string, string> = {
    '/sys/devices/system/cpu/online': '0-1,4-5\n',
    '/proc/1/status': 'Cpus_allowed_list:\t1-255\n',
    '/proc/self/status': `Cpus_allowed_list:\t${allowed}\n`,
  };
  const { readFileSync } = fs;
  t.teardown(
    replace(fs, { readFileSync: (path: string, how: 'utf8') => files[path] ?? readFileSync(path, how) }),
  );
}

test.serial('regression: a process may run only on online CPUs', (t) => {
  fakeProc(t, '1-127', 3);
  t.deepEqual(ownCpus(), [1, 4, 5]);
  t.false(mayUseOtherCpus(1));
});

for (const allowed of ['4-7', '8-11'])
  test.serial(
    `regression: a container that renumbers CPUs ${allowed} of its host may run on all four`,
    (t) => {
      fakeProc(t, allowed, 4);
      t.deepEqual(ownCpus(), [0, 1, 4, 5]);
      t.true(mayUseOtherCpus(1));
      t.false(mayUseOtherCpus(-1), 'a process that is gone');
    },
  );

// The nodes may use two of four online CPUs. The times are per second, and `busyMs` is per allowed CPU.
for (const [what, count, ranMs, waitedMs, busyMs, isLowered, isBusy] of [
  ['fill the CPUs of the nodes', 2, 1900, 100, 1000, false, true],
  ['share them with other programs', 2, 900, 1100, 1000, false, true],
  ['sleep while their children fill them', 8, 1900, 100, 1000, false, true],
  ['leave one to other programs', 1, 1000, 0, 1000, false, false],
  ['mostly rest while other programs fill them', 8, 600, 1800, 1000, false, false],
  ['wait beside idle CPUs', 2, 500, 1500, 250, false, false],
  ['have a lowered priority', 2, 1900, 100, 1000, true, false],
] as const)
  test.serial(`burners that ${what} ${isBusy ? 'keep' : 'do not keep'} every CPU busy`, (t) => {
    let seconds = 0;
    const cpuOf = (ms: number) => ({
      times: { user: seconds * ms, idle: seconds * (1000 - ms), nice: 0, sys: 0, irq: 0 },
    });
    t.teardown(replace(os, { cpus: () => [0, busyMs, 0, busyMs].map(cpuOf) }));
    t.teardown(replace(performance, { now: () => 1000 * seconds }));
    fakeProc(t, '1,5', 2);
    const times = watchTimes([1], () => ({ ranMs: 5000 + seconds * ranMs, waitedMs: seconds * waitedMs }));
    const judge = watchBusyCpus({ count, isLowered, times }, [1, 5]);
    seconds = 1;
    t.is(judge() !== null, isBusy);
  });
