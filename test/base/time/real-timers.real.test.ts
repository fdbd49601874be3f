/** Timeouts and alarms on the real event loop. */
import { once } from 'node:events';
import { performance } from 'node:perf_hooks';
import { getActiveResourcesInfo } from 'node:process';
import { setTimeout as elapse } from 'node:timers/promises';
import test from 'ava';
import { realSleep, realTimeout } from '../../../src/base/time/real-timers.js';
import { timeLimit } from '../../../src/base/pending-calls.js';
import { alarmsOn } from '../../../src/runtime/supervision/routing/delay-queue.js';

test('real timeouts fire in order, and a cancelled one does not', async (t) => {
  const keepAlive = setTimeout(() => {}, 60_000);
  t.teardown(() => clearTimeout(keepAlive));
  const fired: string[] = [];
  realTimeout(0, () => fired.push('first'));
  realTimeout(1, () => fired.push('cancelled'))();
  await Promise.resolve();
  t.deepEqual([...fired], []);
  await realSleep(20);
  await realSleep(1);
  t.deepEqual(fired, ['first']);
});

test('a timeout may be any number of milliseconds, as computed timeouts are', async (t) => {
  const alive = setInterval(() => {}, 1000);
  t.teardown(() => clearInterval(alive));
  for (const ms of [0, 0.4, 1.5]) {
    const limit = timeLimit(ms);
    if (!limit.aborted) await once(limit, 'abort');
    t.is((limit.reason as Error).name, 'TimeoutError');
  }
  // The first value is a computed timeout with a rounding error. The second exceeds the timer range and must not expire
  // at once.
  const limits = [28_389.999999999996, 1e12].map((ms) => timeLimit(ms));
  await elapse(5);
  t.deepEqual(
    limits.map(({ aborted }) => aborted),
    [false, false],
  );
});

test.serial(
  'an alarm never fires early, even by a fraction of a millisecond, and never synchronously',
  async (t) => {
    const setAlarm = alarmsOn(() => performance.now());
    for (const delayMs of [0, 0.3, 1.7, 2.2, 5.5, 12.25]) {
      const dueMs = performance.now() + delayMs;
      let inside = true;
      const rangAtMs = await new Promise<number>((resolve) => {
        setAlarm(dueMs, () => {
          t.false(inside);
          resolve(performance.now());
        });
        inside = false;
      });
      t.true(rangAtMs >= dueMs, `${delayMs} ms rang ${dueMs - rangAtMs} ms early`);
    }
  },
);

test.serial('an alarm cancelled while it spins does not fire', async (t) => {
  let nowMs = 0;
  const setAlarm = alarmsOn(() => nowMs);
  const rung: string[] = [];
  const cancel = setAlarm(1.5, () => rung.push('cancelled'));
  setAlarm(1.5, () => rung.push('left alone'));
  for (let turn = 0; turn < 3; turn += 1) await nextTurn();
  cancel();
  nowMs = 2;
  for (let turn = 0; turn < 3; turn += 1) await nextTurn();
  t.deepEqual(rung, ['left alone']);
});

test.serial('an alarm beyond the maximum timer delay sleeps for that maximum', async (t) => {
  let looks = 0;
  const setAlarm = alarmsOn(() => {
    looks += 1;
    return 0;
  });
  const warnings: Error[] = [];
  const note = (warning: Error): unknown => warnings.push(warning);
  process.on('warning', note);
  t.teardown(() => process.off('warning', note));
  const cancel = setAlarm(2 ** 32, () => t.fail());
  t.teardown(cancel);
  for (let turn = 0; turn < 3; turn += 1) await nextTurn();
  t.is(looks, 1);
  // An overflowed timer would be set to 1 ms and fire before this one, however busy the machine.
  await new Promise((resolve) => setTimeout(resolve, 1));
  t.is(looks, 1);
  t.deepEqual(warnings, []);
});

test.serial('an alarm cancelled while it sleeps leaves no timer', async (t) => {
  const setAlarm = alarmsOn(() => 0);
  const before = timers();
  const cancel = setAlarm(60_000, () => t.fail());
  await nextTurn();
  t.is(timers(), before + 1);
  cancel();
  t.is(timers(), before);
});

function timers(): number {
  return getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
