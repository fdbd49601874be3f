/** Keeps the trials of a benchmark independent, although they share one cluster. */
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import { ElectorateError } from '../../base/errors.js';
import type { NodeId } from '../../raft/brands.js';

/**
 * Clears what the nodes remember of failed leaderships and transfers. A benchmark injects faults much faster than those
 * records fade, so a trial would otherwise measure the longer waits that the earlier ones have caused.
 * @throws The signal's reason.
 */
export async function forgetFailures(
  cluster: Cluster,
  ids: readonly NodeId[],
  signal: AbortSignal,
): Promise<void> {
  const { nodes } = clientOf(cluster);
  const forget = async (id: NodeId): Promise<void> => {
    try {
      await nodes.remote(id).forgetFailures({ signal });
    } catch (error) {
      // A node that is down restarts without the records.
      if (!(error instanceof ElectorateError && error.code === 'nodeDown')) throw error;
    }
  };
  await Promise.all(ids.map(forget));
}
