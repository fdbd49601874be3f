/** When a replica batches its requests to save CPU time. */
import test from 'ava';
import { watchBatchInterval } from '../../../src/base/cpu/scarce-cpu.js';

/** Returns the interval after each second, in which this many of ten periods were throttled. */
function intervalsOf(cpus: number, seconds: readonly number[]): number[] {
  const counters = { periods: 0, throttledPeriods: 0, throttledMs: 0 };
  const intervalMs = watchBatchInterval(
    { cpus, throttling: () => ({ ...counters }) },
    () => 100 * counters.periods,
  );
  return seconds.map((throttled) => {
    counters.periods += 10;
    counters.throttledPeriods += throttled;
    return Math.round(intervalMs());
  });
}

test('requests are not batched without a quota, under a large one, or after a rare burst', (t) => {
  t.is(watchBatchInterval(null)(), 0);
  t.deepEqual(intervalsOf(0.5, [10, 10]), [0, 0]);
  t.deepEqual(intervalsOf(0.1, [0, 3, 1]), [0, 0, 0]);
});

test('a smaller quota gets fewer batches, until ten seconds after it has throttled', (t) => {
  t.deepEqual(intervalsOf(0.25, [0, 4]), [0, 56]);
  t.deepEqual(intervalsOf(0.1, [9, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]).slice(-2), [140, 0]);
});
