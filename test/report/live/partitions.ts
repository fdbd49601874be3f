/** Partitions of a simulated cluster of five nodes, for tests of what the page and the log say about them. */
import { setImmediate } from 'node:timers/promises';
import type { Cluster } from '../../../src/cluster/cluster.js';
import type { NodeId } from '../../../src/raft/brands.js';

/** Waits in virtual time. */
export async function pass(cluster: Cluster, ms: number): Promise<void> {
  await cluster.sleep(ms);
  await setImmediate();
}

/**
 * Cuts off the leader and one follower, which both keep three uncommitted entries. The majority then commits
 * `writes` entries, and the partition heals. Returns the old leader and its follower.
 */
export async function loseEntries(cluster: Cluster, writes: number): Promise<[NodeId, NodeId]> {
  const { id } = await cluster.settle();
  const follower = cluster.nodeIds.find((other) => other !== id) as NodeId;
  await cluster.partition([[id, follower]]);
  await Promise.allSettled(['a', 'b', 'c'].map((value) => cluster.node(id).propose(value)));
  const winner = await cluster.settle();
  for (let write = 0; write < writes; write += 1) await cluster.node(winner.id).propose(write);
  await pass(cluster, 500);
  await cluster.heal();
  await cluster.settle();
  return [id, follower];
}

/** Leaves no quorum for 10 s, while one node has a stale log, and then heals the cluster. */
export async function loseQuorum(
  cluster: Cluster,
  fault: 'partition' | 'crash' = 'partition',
): Promise<void> {
  const { id } = await cluster.settle();
  const [stale, ahead, ...others] = cluster.nodeIds.filter((other) => other !== id) as [
    NodeId,
    NodeId,
    ...NodeId[],
  ];
  await cluster.crash(stale);
  await cluster.node(id).propose('missed');
  await pass(cluster, 100);
  if (fault === 'partition') await cluster.partition([[stale, ahead], others, [id]]);
  else for (const node of [id, ...others]) await cluster.crash(node);
  await cluster.restart(stale);
  await pass(cluster, 10_000);
  if (fault === 'partition') await cluster.heal();
  else for (const node of others) await cluster.restart(node);
  await cluster.settle();
}
