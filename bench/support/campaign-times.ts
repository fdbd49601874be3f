/** Measures how long the nodes of a campaign run on a CPU, and how long they wait for one. It needs Linux. */
import { readFileSync } from 'node:fs';
import { parseSchedstat, type ThreadTimes } from '../../src/base/cpu/readings.js';
import type { Cluster } from '../../src/cluster/cluster.js';

/**
 * Adds the scheduler times of each campaign to `samples`, summed over the threads of all nodes but the hung leader.
 * A sample begins while the followers still wait for their timeout, and ends when the election is reported.
 */
export function watchCampaigns(cluster: Cluster, samples: ThreadTimes[]): void {
  let threads: readonly { readonly id: string; readonly threadId: number | null }[] = [];
  void cluster.status().then(({ nodes }) => (threads = nodes));
  let begun: { readonly hung: string | null; readonly times: ThreadTimes } | null = null;
  const read = (hung: string | null): ThreadTimes => {
    const all = threads.flatMap(({ id, threadId }) =>
      id === hung || threadId === null
        ? []
        : (parseSchedstat(readFileSync(`/proc/self/task/${threadId}/schedstat`, 'utf8')) ?? []),
    );
    return {
      ranMs: all.reduce((sum, { ranMs }) => sum + ranMs, 0),
      waitedMs: all.reduce((sum, { waitedMs }) => sum + waitedMs, 0),
    };
  };
  cluster.subscribe(({ type, node }) => {
    if (type === 'hung')
      setTimeout(() => (begun = { hung: node, times: read(node) }), cluster.options.electionTimeoutMs / 2);
    if (type !== 'elected' || begun === null) return;
    const before = begun.times;
    const after = read(begun.hung);
    samples.push({ ranMs: after.ranMs - before.ranMs, waitedMs: after.waitedMs - before.waitedMs });
    begun = null;
  });
}
