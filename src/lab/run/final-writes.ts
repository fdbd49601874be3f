/**
 * The writes that test the last `restore` of a run. Nodes compare only the results of commands, and the clients may have
 * stopped before the last restarted node has caught up.
 */
import { ElectorateError } from '../../base/errors.js';
import { runningTimeout } from '../../base/time/ticker.js';
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import type { Commands } from '../client/commands.js';
import type { Trouble } from '../result/trouble.js';

/** A short list is repeated, because a lost state may show only after several commands. */
const minWrites = 10;
/** A slow state machine can be minutes behind, and a stuck one never catches up. */
const limitMs = 10_000;

/**
 * Lets every node catch up, and then apply each command once more. The cluster compares their results before it stops.
 * Returns trouble if the time ran out before the first command. The caller must have ended its faults and loads.
 * @param interrupted Ends the writes at once, without any trouble.
 */
export async function sendFinalWrites(
  cluster: Cluster,
  commands: Commands,
  interrupted: AbortSignal,
): Promise<Trouble[]> {
  const expired = new AbortController();
  const cancel = runningTimeout(limitMs, () => expired.abort(), clientOf(cluster).engine.platform);
  // The default timeout of `settle` would count a suspension.
  const limit = { signal: AbortSignal.any([interrupted, expired.signal]), timeoutMs: Infinity };
  const writes = Math.max(minWrites, commands.length);
  let applied = 0;
  try {
    await cluster.settle(limit);
    for (; applied < writes; applied += 1) {
      await commands.commit((command) => cluster.propose(command, limit));
      // A node that fell behind would get another snapshot instead of the command.
      await cluster.settle(limit);
    }
  } catch (error) {
    // An event reports a node that has failed or halted.
    if (!limit.signal.aborted && !(error instanceof ElectorateError)) throw error;
  } finally {
    cancel();
  }
  if (applied > 0 || !expired.signal.aborted) return [];
  const message = `A node was still behind ${limitMs / 1000} s after a run, so the last \`restore\` may be untested`;
  return [{ type: 'restoreUntested', class: 'trouble', node: null, count: 1, message }];
}
