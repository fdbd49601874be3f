/** Imitates a node that has stopped replying by itself. */
import { clientOf, type Cluster } from '../../../../src/cluster/cluster.js';

/** Hangs a node, and removes that hang from the cluster's record of injected faults. */
export async function freeze(cluster: Cluster, id: string): Promise<void> {
  const [hung] = await Promise.all([cluster.waitFor('hung'), cluster.hang(id)]);
  clientOf(cluster).conditions.faults.see({ ...hung, type: 'resumed' }, []);
}
