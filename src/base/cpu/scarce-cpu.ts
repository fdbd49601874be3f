/**
 * How a process saves CPU time under a small quota. Once the quota of a period is used up, the kernel stops all threads,
 * so any work can delay a heartbeat. Only Linux has such quotas.
 */
import { sharedNowMs } from '../time/clock.js';
import { followOwnCgroup } from './cgroup.js';
import { ownQuota } from './own-quota.js';

/** A quota of less than this many CPUs is scarce. With more, no burst of a node's own work outlasts one period. */
const scarceCpus = 0.5;

/** The quota that each batch of requests gets, in ms. A leader spends a quarter of it on the batch while its code is cold. */
const batchCpuMs = 14;

/** A longer interval would save little, because the heartbeats then take most of the CPU time. */
const maxIntervalMs = 300;

/** A process is short of CPU time if this share of its periods is throttled. A rare burst is not worth slower writes. */
const throttledShare = 0.3;

/** Requests are batched for this long after such a shortage, because the batching itself ends the throttling. */
const holdMs = 10_000;

/** The quota and its counters are read at most this often. Ten readings a second would cost 5 % of a quota of 100m. */
const readEveryMs = 1_000;

type Quota = ReturnType<typeof ownQuota>;

/** Whether this process has too small a CPU quota for optional work. */
export function isCpuScarce(): boolean {
  return (ownQuota()?.cpus ?? Infinity) < scarceCpus;
}

/**
 * Returns a function that gives the usual time between two batches of requests: 0 unless a scarce quota throttles.
 * It follows a quota that an operator changes while the process runs.
 */
export function watchBatchInterval(
  readQuota: () => Quota = quotaReader(),
  nowMs: () => number = sharedNowMs,
): () => number {
  let intervalMs = 0;
  let readMs = -Infinity;
  let throttledMs = -Infinity;
  let counters = { periods: 0, throttledPeriods: 0 };
  return () => {
    const atMs = nowMs();
    if (atMs - readMs >= readEveryMs) {
      const quota = readQuota();
      const before = counters;
      counters = quota?.throttling() ?? before;
      intervalMs =
        quota !== null && quota.cpus < scarceCpus ? Math.min(maxIntervalMs, batchCpuMs / quota.cpus) : 0;
      readMs = atMs;
      const throttled = counters.throttledPeriods - before.throttledPeriods;
      if (throttled > throttledShare * (counters.periods - before.periods)) throttledMs = atMs;
    }
    return atMs - throttledMs < holdMs ? intervalMs : 0;
  };
}

function quotaReader(): () => Quota {
  const cgroup = followOwnCgroup('cpu');
  return () => ownQuota(cgroup());
}
