/** Reports which process runs each node of a cluster, and which node leads. */
import { clientOf, type Cluster } from '../../../cluster/cluster.js';
import type { NodeId } from '../../../raft/brands.js';
import type { RunningLoad } from '../running-load.js';
import type { NodeProcesses } from './node-containers.js';
import { trackLeader } from '../track-leader.js';

/** Resolves after the first report. Another follows each change of the leader, exit, restart and end of a hang, until `end`. */
export async function followProcesses(
  cluster: Cluster,
  first: NodeId,
  report: (processes: NodeProcesses) => void,
): Promise<RunningLoad> {
  const read = async (leader: NodeId | null): Promise<void> => {
    const pids = await clientOf(cluster).call((supervisor) => supervisor.processIds(cluster.nodeIds));
    report({ leader, pids: new Map(pids) });
  };
  return await trackLeader(cluster, first, read, ['exited', 'restarted', 'resumed']);
}
