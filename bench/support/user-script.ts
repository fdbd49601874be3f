/**
 * Measures election latency as a user's script would: with only the `Cluster` API and a clock, without
 * `src/lab`.
 */
import { setTimeout } from 'node:timers/promises';
import { Cluster } from '../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';

/**
 * Crashes the leader of one cluster `count` times.
 *
 * @param delayMs the one-way delay of each link
 * @returns for each crash, the time in ms from calling `crash()` until `waitForLeader()` returns the next
 * leader
 */
export async function crashLeaders(
  options: ClusterOptions,
  delayMs: number,
  count: number,
): Promise<number[]> {
  await using cluster = await Cluster.start(options);
  for (const from of cluster.nodeIds) {
    for (const to of cluster.nodeIds) {
      if (from !== to) await cluster.setLink(from, to, { delay: { type: 'fixed', ms: delayMs } });
    }
  }
  const { heartbeatMs } = cluster.options;
  const times: number[] = [];
  while (times.length < count) {
    await cluster.waitForLeader();
    // Wait until a restarted node has caught up and the first leader has measured its link delays.
    await setTimeout(10 * heartbeatMs + 6 * delayMs);
    const { id, term } = await cluster.waitForLeader();
    // Spread the crashes evenly over the heartbeat interval.
    const follower = cluster.nodeIds.find((other) => other !== id) ?? id;
    const { lastContactMs } = await cluster.node(follower).status();
    const sentAgoMs = ((lastContactMs ?? 0) + delayMs) % heartbeatMs;
    await setTimeout(heartbeatMs * (1 + (times.length + 0.5) / count) - sentAgoMs);
    const beganMs = performance.now();
    await cluster.crash(id);
    await cluster.waitForLeader({ afterTerm: term });
    times.push(performance.now() - beganMs);
    await cluster.restart(id);
  }
  return times;
}
