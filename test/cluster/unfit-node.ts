/** Makes a node unfit to lead through the public fault methods. */
import type { Cluster } from '../../src/cluster/cluster.js';
import type { NodeId } from '../../src/raft/brands.js';

/** Deposes the leader by a stalled write, heals its disk, and returns its id once it is unfit. */
export async function makeLeaderUnfit(cluster: Cluster): Promise<NodeId> {
  const { id, term } = await cluster.waitForLeader();
  await cluster.stallDisk(id);
  void cluster.propose('stalled').catch(() => {});
  await cluster.waitForLeader({ afterTerm: term });
  const unfit = cluster.waitFor((event) => event.type === 'becameUnfit' && event.node === id);
  await cluster.heal();
  await cluster.settle();
  await unfit;
  return id;
}
