/** Tells loads with the target `@current-leader` who leads. */
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import type { NodeId } from '../../raft/brands.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import type { RunningLoad } from './running-load.js';

/**
 * Calls `report` with `first`, and then after each change of the leader, with null while no node leads. The calls do
 * not overlap. It resolves after the first one, and `end()` rejects if a later one failed.
 * @param alsoAfter Further events that cause a call.
 */
export async function trackLeader(
  cluster: Cluster,
  first: NodeId,
  report: (leader: NodeId | null) => Promise<void>,
  alsoAfter: readonly ClusterEvent['type'][] = [],
): Promise<RunningLoad> {
  let leader: NodeId | null = first;
  let reported = report(first);
  const update = (isForced: boolean): void => {
    const current = clientOf(cluster).nodes.view.elected?.id ?? null;
    if (current === leader && !isForced) return;
    leader = current;
    reported = reported.then(() => report(leader));
    reported.catch(() => {});
  };
  const unsubscribe = cluster.subscribe(({ type }) => update(alsoAfter.includes(type)));
  // A load that started earlier may have deposed `first` already.
  update(false);
  const end = async (): Promise<void> => {
    unsubscribe();
    await reported;
  };
  await reported.catch(end);
  return { end };
}
