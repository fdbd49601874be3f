/** When a replica batches its requests to save CPU time. */
import test from 'ava';
import { watchBatchInterval } from '../../../src/base/cpu/scarce-cpu.js';

/** Returns the interval after each second, in which this many of ten periods were throttled. */
function intervalsOf(
  cpus: number | ((second: number) => number | null),
  seconds: readonly number[],
): number[] {
  const counters = { periods: 0, throttledPeriods: 0, throttledMs: 0 };
  const intervalMs = watchBatchInterval(
    () => {
      const now = typeof cpus === 'number' ? cpus : cpus(counters.periods / 10);
      return now === null ? null : { cpus: now, throttling: () => ({ ...counters }) };
    },
    () => 100 * counters.periods,
  );
  return seconds.map((throttled) => {
    counters.periods += 10;
    counters.throttledPeriods += throttled;
    return Math.round(intervalMs());
  });
}

test('requests are not batched without a quota, under a large one, or after a rare burst', (t) => {
  t.is(watchBatchInterval(() => null)(), 0);
  t.deepEqual(intervalsOf(0.5, [10, 10]), [0, 0]);
  t.deepEqual(intervalsOf(0.1, [0, 3, 1]), [0, 0, 0]);
});

test('a smaller quota gets fewer batches, until ten seconds after it has throttled', (t) => {
  t.deepEqual(intervalsOf(0.25, [0, 4]), [0, 56]);
  t.deepEqual(intervalsOf(0.1, [9, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]).slice(-2), [140, 0]);
});

for (const [from, to, intervals] of [
  [0.1, 0.6, [140, 0]],
  [0.1, null, [140, 0]],
  [0.1, 0.25, [140, 56]],
  [0.6, 0.1, [0, 140]],
  [null, 0.1, [0, 140]],
] as const)
  test(`regression: a quota that changes in place from ${from} to ${to} CPUs takes effect within a second`, (t) => {
    t.deepEqual(
      intervalsOf((second) => (second === 1 ? from : to), [10, 10]),
      [...intervals],
    );
  });

test('the quota is read once a second, however many requests there are', (t) => {
  let reads = 0;
  let nowMs = 0;
  const readQuota = (): null => ((reads += 1), null);
  const intervalMs = watchBatchInterval(readQuota, () => nowMs);
  for (; nowMs < 3000; nowMs += 10) intervalMs();
  t.is(reads, 3);
});
