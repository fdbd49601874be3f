/**
 * The restore that tests the user's `snapshot` and `restore` if a run had none. It follows the measurement, because
 * frequent snapshots would change the figures.
 */
import { ElectorateError } from '../../../base/errors.js';
import { runningTimeout } from '../../../base/time/ticker.js';
import { clientOf, type Cluster } from '../../../cluster/cluster.js';
import type { NodeId } from '../../../raft/brands.js';
import type { CallOptions } from '../../../runtime/client/call-options.js';
import type { Trouble } from '../../result/format/trouble.js';
import { finalStepLimitMs } from './final-writes.js';

/**
 * Restarts one follower from a snapshot, so that the final writes compare its state with that of the others. Returns
 * trouble if the time runs out or the restart fails. The caller must have ended its faults and loads.
 * @param interrupted Ends the wait at once, without any trouble.
 */
export async function restoreFollower(cluster: Cluster, interrupted: AbortSignal): Promise<Trouble[]> {
  const limitMs = finalStepLimitMs(cluster);
  const expired = new AbortController();
  const cancel = runningTimeout(limitMs, () => expired.abort(), clientOf(cluster).engine.platform);
  const limit = { signal: AbortSignal.any([interrupted, expired.signal]), timeoutMs: Infinity };
  let id: NodeId | null = null;
  try {
    id = await followerWithSnapshot(cluster, limit);
    if (id !== null) await cluster.crash(id);
  } catch (error) {
    if (interrupted.aborted) return [];
    // An event reports a node that has failed or halted.
    if (!expired.signal.aborted && !(error instanceof ElectorateError)) throw error;
    if (!expired.signal.aborted) return [];
    const message = `No follower had caught up and saved a snapshot ${limitMs / 1000} s after a run, so that run did not test \`restore\``;
    return [{ type: 'restoreUntested', class: 'trouble', node: null, count: 1, message }];
  } finally {
    cancel();
  }
  return id === null ? [] : await restart(cluster, id, interrupted);
}

/** Returns null if there is no follower, if its snapshot fails, or if a given `snapshotAfter` was not reached. */
async function followerWithSnapshot(cluster: Cluster, limit: CallOptions): Promise<NodeId | null> {
  // A restart would erase a deadlock, so every node must first apply all entries.
  const leader = await cluster.settle(limit);
  const { conditions, nodes } = clientOf(cluster);
  const id = cluster.nodeIds.find((each) => each !== leader.id && conditions.reaches(leader.id, each));
  if (id === undefined) return null;
  const hasSnapshot = async (): Promise<boolean> => (await cluster.node(id).status(limit)).snapshotIndex > 0;
  if (await hasSnapshot()) return id;
  if (cluster.options.isSnapshotAfterGiven === true) return null;
  if (!(await nodes.remote(id).takeSnapshot(limit))) return null;
  // The node reports the snapshot in a later turn, which the crash must not prevent.
  while (!(await hasSnapshot())) await cluster.sleep(1, limit);
  return id;
}

/** The supervisor limits the time of a start. */
async function restart(cluster: Cluster, id: NodeId, interrupted: AbortSignal): Promise<Trouble[]> {
  try {
    await cluster.restart(id, { signal: interrupted, timeoutMs: Infinity });
    return [];
  } catch (error) {
    if (interrupted.aborted) return [];
    if (!(error instanceof ElectorateError)) throw error;
    // A script may have stopped the cluster.
    if (error.code === 'clusterStopped') return [];
    const message = `Node ${id} could not restart from its snapshot after a run: ${error.message}`;
    return [{ type: 'restoreFailed', class: 'failure', node: id, count: 1, message }];
  }
}
