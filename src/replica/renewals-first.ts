/** Lets the renewal of the leader lease go before the clients' requests while a CPU quota throttles the replica. */
import { sharedNowMs } from '../base/time/clock.js';
import type { BatchIntervals } from '../base/platform.js';
import type { SharedLease } from '../runtime/lease/shared-lease.js';

/** A renewal is late once only this share of a lease's length is left. With the defaults, a heartbeat is then overdue. */
const lateShare = 0.5;

/** Adds a least time between batches to `intervalMs` while the leader lease is running out. */
export function yieldingToRenewals(
  intervalMs: () => number,
  lease: SharedLease,
  nowMs: () => number = sharedNowMs,
): () => BatchIntervals {
  return () => {
    const usualMs = intervalMs();
    if (usualMs === 0) return { minMs: 0, usualMs };
    const leftMs = lease.untilMs - nowMs();
    const isLate = leftMs > 0 && leftMs < lateShare * lease.lengthMs;
    // One batch per lease still goes out, because over a long link every renewal is late.
    return { minMs: isLate ? lease.lengthMs : 0, usualMs };
  };
}
