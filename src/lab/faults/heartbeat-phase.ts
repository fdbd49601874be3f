/**
 * Chooses when in the heartbeat interval a fault is injected. Evenly spread phases are used, because random
 * ones would cluster and add noise to the latency.
 */
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeId } from '../../raft/brands.js';
import { statusOf } from './settle.js';
import { pausePrecisely } from '../watch/waiting.js';

/**
 * The golden ratio conjugate. Its multiples modulo 1 never repeat, and any number of them are evenly spread.
 */
const step = (Math.sqrt(5) - 1) / 2;

/**
 * Returns the phase for the next fault.
 * @param share The previous phase as a fraction of the heartbeat interval, or any start value from 0 to 1.
 */
export function nextHeartbeatPhase(share: number): number {
  return (share + step) % 1;
}

/**
 * Waits at least `leastMs`, and then until the fraction `share` of the heartbeat interval has passed since
 * the followers last heard from the leader.
 * @throws The signal's reason.
 */
export async function waitForHeartbeatPhase(
  share: number,
  cluster: Cluster,
  followers: readonly NodeId[],
  { leastMs, signal }: { readonly leastMs: number; readonly signal: AbortSignal },
): Promise<void> {
  const { heartbeatMs } = cluster.options;
  const statuses = await statusOf(cluster, followers, signal);
  const silentMs = Math.min(...statuses.map(({ lastContactMs }) => lastContactMs ?? 0));
  const missingMs = (share * heartbeatMs - silentMs - leastMs) % heartbeatMs;
  await pausePrecisely(leastMs + missingMs + (missingMs < 0 ? heartbeatMs : 0), signal);
}
