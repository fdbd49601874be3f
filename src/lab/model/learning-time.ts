/** The time that a benchmark gives an adaptive timeout to learn its load. No side effects. */
import type { Cell } from './cell.js';

/**
 * Returns for how long a load must have run until an adaptive timeout is as it would be after any longer time, or 0
 * for a fixed timeout. By then, the timeout has forgotten any gap from before.
 * @param longestGapMs The longest heartbeat gap that the load is likely to cause, if that is known.
 */
export function learningMs({ cluster, contention }: Cell, longestGapMs: number = Infinity): number {
  const { adaptiveTimeout, heartbeatMs } = cluster;
  if (!adaptiveTimeout || (contention ?? 'none') === 'none') return 0;
  const { holdMs, halfLifeMs, maxMs } = adaptiveTimeout;
  return holdMs + halfLifeMs * Math.ceil(Math.log2(Math.min(maxMs, longestGapMs) / heartbeatMs));
}
