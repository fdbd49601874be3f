/** Injected allocations and the garbage collector, in a process whose heap no other test has filled. */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { allocate } from '../../../src/runtime/actor/burdens/garbage.js';
import { monitorGc } from '../../../src/runtime/actor/stalls/gc-monitor.js';
import { maxKeptMb } from '../../../src/base/limits.js';
import { Burdens } from '../../../src/runtime/actor/burdens/burdens.js';
import { FakeLoop } from './fake-loop.js';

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

test.serial(
  'some allocated memory is retained up to the limit, and released when the load is removed',
  (t) => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const heapMb = (): number => {
      collect();
      return process.memoryUsage().heapUsed / 1e6;
    };
    const loop = new FakeLoop();
    const burdens = new Burdens(loop, { peers: 0, sendNext() {} }, 1);
    const before = heapMb();
    burdens.set({ type: 'memory', megabytesPerSecond: 400 });
    loop.advance(1000);
    const kept = heapMb() - before;
    t.true(kept > maxKeptMb / 2 && kept < 1.5 * maxKeptMb, `${kept} MB`);
    burdens.set(null);
    t.true(heapMb() - before < maxKeptMb / 4);
  },
);
