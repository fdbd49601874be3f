/**
 * The writes that test the last `restore` of a run. Nodes compare only the results of commands, and the clients may have
 * stopped before the last restarted node has caught up.
 */
import { ElectorateError } from '../../../base/errors.js';
import { counted } from '../../../base/text/format.js';
import { runningTimeout } from '../../../base/time/ticker.js';
import { clientOf, type Cluster } from '../../../cluster/cluster.js';
import { keptShare } from '../../../raft/replication/snapshots.js';
import { snapshotBytes } from '../../../base/limits.js';
import type { CallOptions } from '../../../runtime/client/call-options.js';
import type { Commands } from '../../client/commands.js';
import type { Trouble } from '../../result/format/trouble.js';

/** A short list is repeated, because a lost state may show only after several commands. */
const minWrites = 10;
/** A slow state machine can be minutes behind, and a stuck one never catches up. */
const minLimitMs = 10_000;
/** The limit also covers this many of the longest election timeouts, for a restart wait and an election. */
const limitTimeouts = 5;
/** A batch that the time limit interrupts stays in the queue of a slow state machine. */
const maxBatchSize = 50;

/**
 * Lets every node catch up, and then apply each command once more. The cluster compares their results before it stops.
 * Returns trouble unless they have applied all. The caller must have ended its faults and loads.
 * @param interrupted Ends the writes at once, without any trouble.
 */
export async function sendFinalWrites(
  cluster: Cluster,
  commands: Commands,
  interrupted: AbortSignal,
): Promise<Trouble[]> {
  const limitMs = finalStepLimitMs(cluster);
  const expired = new AbortController();
  const cancel = runningTimeout(limitMs, () => expired.abort(), clientOf(cluster).engine.platform);
  // The default timeout of `settle` would count a suspension.
  const limit = { signal: AbortSignal.any([interrupted, expired.signal]), timeoutMs: Infinity };
  const writes = Math.max(minWrites, commands.length);
  const batchSize = batchSizeOf(cluster, commands);
  let applied = 0;
  const write = async (): Promise<void> => {
    await commands.commit((command) => cluster.propose(command, limit));
    applied += 1;
  };
  try {
    await cluster.settle(limit);
    for (let sent = 0; sent < writes; sent += batchSize) {
      await Promise.all(Array.from({ length: Math.min(batchSize, writes - sent) }, write));
      await awaitReplication(cluster, limit);
    }
    await cluster.settle(limit);
    return [];
  } catch (error) {
    // An event reports a node that has failed or halted.
    if (!limit.signal.aborted && !(error instanceof ElectorateError)) throw error;
  } finally {
    cancel();
  }
  if (interrupted.aborted) return [];
  const what =
    applied === writes
      ? 'A node was still behind'
      : `Only ${applied.toLocaleString('en')} of ${counted(writes, 'final write')} had been applied`;
  const message = `${what} ${expired.signal.aborted ? `${limitMs / 1000} s ` : ''}after a run, so the last \`restore\` may be untested`;
  return [{ type: 'restoreUntested', class: 'trouble', node: null, count: 1, message }];
}

/** Returns the running time that the final restore may take, and then the final writes. */
export function finalStepLimitMs({ options }: Cluster): number {
  return Math.max(minLimitMs, limitTimeouts * (options.electionTimeoutMs + options.electionJitterMs));
}

/**
 * Returns the number of entries that a leader keeps in its log after a snapshot. A follower that fell further behind
 * would get that snapshot instead of the commands, which would erase the state that it has restored.
 */
function batchSizeOf({ options }: Cluster, commands: Commands): number {
  const entriesPerSnapshot = Math.min(options.snapshotAfter, snapshotBytes / commands.maxBytes);
  return Math.max(1, Math.min(maxBatchSize, Math.floor(keptShare * entriesPerSnapshot)));
}

/** Resolves once every reachable follower has the committed entries. `settle` would also wait for the next heartbeat. */
async function awaitReplication(cluster: Cluster, limit: CallOptions): Promise<void> {
  const { conditions } = clientOf(cluster);
  const leader = cluster.node((await cluster.waitForLeader(limit)).id);
  let status = await leader.status(limit);
  const { id, commitIndex } = status;
  while (status.peers.some((peer) => peer.matchIndex < commitIndex && conditions.reaches(id, peer.id))) {
    await cluster.sleep(1, limit);
    status = await leader.status(limit);
  }
}
