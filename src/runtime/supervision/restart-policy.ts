/**
 * Decides whether and when to restart a node after an unplanned exit, like the restart intensity of an
 * Erlang/OTP supervisor.
 */
import type { RestartLimits } from '../../base/options/cluster-options.js';

/**
 * Caps the exponent of the backoff. A larger one could reach Infinity, which gives NaN with a backoff of 0.
 */
const maxDoublings = 31;

/**
 * Returns the backoff before the next restart, in ms, or null if there were too many exits. The backoff
 * doubles with each exit in the window.
 *
 * @param exitsMs The times of unplanned exits since the last `restart` call, oldest first.
 */
export function restartDelayMs(exitsMs: readonly number[], limits: RestartLimits): number | null {
  const latestMs = exitsMs.at(-1) ?? 0;
  const recent = exitsMs.filter((exitMs) => latestMs - exitMs < limits.withinMs).length;
  if (recent > limits.maxRestarts) return null;
  return Math.min(limits.maxBackoffMs, limits.backoffMs * 2 ** Math.min(recent - 1, maxDoublings));
}
