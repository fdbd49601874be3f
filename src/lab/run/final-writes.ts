/**
 * The writes that test the last `restore` of a run. Nodes compare only the results of commands, and the clients may have
 * stopped before the last restarted node has caught up.
 */
import { ElectorateError } from '../../base/errors.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { Commands } from '../client/commands.js';
import { within } from '../faults/waiting.js';

/** The result of a single command may not depend on the state. */
const writes = 10;
/** A slow state machine can be minutes behind, and a stuck one never catches up. */
const limitMs = 10_000;

/**
 * Lets every node catch up, and then apply a few more commands. The cluster compares their results before it stops.
 * The caller must have ended its faults and loads.
 * @param interrupted Ends the writes at once.
 */
export async function sendFinalWrites(
  cluster: Cluster,
  commands: Commands,
  interrupted: AbortSignal,
): Promise<void> {
  try {
    await within(limitMs, interrupted, async (signal) => {
      await cluster.settle({ signal });
      for (let sent = 0; sent < writes; sent += 1) {
        await commands.commit((command) => cluster.propose(command, { signal }));
        // A node that fell behind would get another snapshot instead of the command.
        await cluster.settle({ signal });
      }
    });
  } catch (error) {
    // An event or the final check reports a node that has failed, has halted or is stuck.
    if (!interrupted.aborted && !(error instanceof ElectorateError)) throw error;
  }
}
