/** Lets a test cause a failure on purpose, without waiting for its event. */
import type { Cluster } from '../../src/cluster/cluster.js';
import type { ClusterEvent } from '../../src/runtime/supervision/events.js';

/** Keeps `stop()` from rejecting with failures of this type, which may or may not happen. Other failures still count. */
export function expectFailure<M>(cluster: Cluster<M>, type: ClusterEvent['type']): void {
  void cluster.waitFor(type, { where: isUnplanned, timeoutMs: Infinity });
}

function isUnplanned(event: ClusterEvent): boolean {
  return event.type !== 'exited' || !event.planned;
}
