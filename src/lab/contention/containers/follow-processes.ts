/** Reports which process runs each node of a cluster, and which node leads. */
import { clientOf, type Cluster } from '../../../cluster/cluster.js';
import type { NodeId } from '../../../raft/brands.js';
import type { RunningLoad } from '../running-load.js';
import type { NodeProcesses } from './node-containers.js';

/** Resolves after the first report. Another follows each election, exit, restart and end of a hang, until `end`. */
export async function followProcesses(
  cluster: Cluster,
  first: NodeId,
  report: (processes: NodeProcesses) => void,
): Promise<RunningLoad> {
  let leader = { id: first, term: 0 };
  const read = async (): Promise<void> => {
    const pids = await clientOf(cluster).call((supervisor) => supervisor.processIds(cluster.nodeIds));
    report({ leader: leader.id, pids: new Map(pids) });
  };
  let reported = read();
  const unsubscribe = cluster.subscribe((event) => {
    if (event.type === 'elected' && event.term > leader.term) leader = { id: event.node, term: event.term };
    else if (!['exited', 'restarted', 'resumed'].includes(event.type)) return;
    reported = reported.then(read);
    // `end` reports the failure.
    reported.catch(() => {});
  });
  const end = async (): Promise<void> => {
    unsubscribe();
    await reported;
  };
  await reported.catch(end);
  return { end };
}
