import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { sharedNowMs } from '../../src/base/clock.js';
import { allocate } from '../../src/actor/burdens/garbage.js';
import { monitorGc } from '../../src/actor/gc-monitor.js';

/** Allocates and retains many objects, and returns the interval that this took. */
function litter(): [fromMs: number, untilMs: number] {
  const fromMs = sharedNowMs();
  const kept = Array.from({ length: 20 }, () => allocate(2));
  const untilMs = sharedNowMs();
  return kept.length > 0 ? [fromMs, untilMs] : [0, 0];
}

test.serial('garbage collection time is attributed only to the interval in which it occurred', async (t) => {
  const watch = monitorGc();
  const [fromMs, untilMs] = litter();
  await setImmediate();
  const collectedMs = watch.overlapMs(fromMs, untilMs);
  t.true(collectedMs > 0);
  t.true(collectedMs <= untilMs - fromMs);
  t.is(watch.overlapMs(fromMs - 1000, fromMs - 500), 0);
  t.is(watch.overlapMs(fromMs, untilMs), collectedMs, 'asked again');
  watch.close();
});

test.serial('a closed monitor records no further garbage collections', async (t) => {
  const watch = monitorGc();
  watch.close();
  const [fromMs, untilMs] = litter();
  await setImmediate();
  t.is(watch.overlapMs(fromMs, untilMs), 0);
});
