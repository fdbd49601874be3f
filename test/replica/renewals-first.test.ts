/** The batches of a throttled leader give way to the renewal of its lease. */
import test from 'ava';
import { SharedLease } from '../../src/runtime/lease/shared-lease.js';
import { asTerm } from '../../src/raft/brands.js';
import { yieldingToRenewals } from '../../src/replica/renewals-first.js';

test('batches are further apart only while a throttled leader has a lease that is running out', (t) => {
  const lease = new SharedLease(SharedLease.allocate());
  const intervalAt = (nowMs: number, usualMs = 100): number[] =>
    Object.values(
      yieldingToRenewals(
        () => usualMs,
        lease,
        () => nowMs,
      )(),
    );
  t.deepEqual(intervalAt(1000), [0, 100]);
  lease.grant(asTerm(1), 1400, 500);
  t.deepEqual(
    [intervalAt(1100), intervalAt(1200), intervalAt(1400), intervalAt(1200, 0)],
    [
      [0, 100],
      [500, 100],
      [0, 100],
      [0, 0],
    ],
  );
});
