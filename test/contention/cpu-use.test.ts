/** Tests the evidence of CPU loads on systems without run-queue delays. */
import os from 'node:os';
import test from 'ava';
import { watchCpuUse } from '../../src/contention/cpu-use.js';
import { replace } from '../support/replace.js';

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
