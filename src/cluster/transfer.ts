/** Leadership transfers of a cluster. */
import { ElectorateError } from '../base/errors.js';
import { timeLimit } from '../base/pending-calls.js';
import type { ResolvedClusterOptions } from '../base/options/cluster-options.js';
import type { NodeId } from '../raft/brands.js';
import { longestTimeout } from '../raft/options.js';
import { transferFailed } from '../runtime/client/call-errors.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import { followLeader, transferFrom } from '../runtime/client/follow-leader.js';
import type { Nodes } from '../runtime/client/nodes.js';
import type { Leader } from '../runtime/supervision/leader-view.js';

/** Transfers leadership to `wanted`, or with null to the best successor. Resolves with the new leader. */
export async function transfer(nodes: Nodes, wanted: NodeId | null, options: CallOptions): Promise<Leader> {
  nodes.checkRunning();
  const first = await nodes.wait(options);
  const isWanted = ({ id }: Leader): boolean => (wanted === null ? id !== first.id : id === wanted);
  for (let isRetry = false; ; isRetry = true) {
    const { asked, successor } = await followLeader(
      nodes,
      async (node, attempt, leader) => ({
        asked: leader,
        successor: isWanted(leader) ? null : await node.transfer(wanted, attempt),
      }),
      options,
    );
    if (successor === null) return asked;
    const next = await nodes.wait({ ...options, afterTerm: asked.term });
    if (isWanted(next)) return next;
    // A leader that was just cut off steps down although its TimeoutNow is lost, so ask the winner too. Further
    // attempts could go on for ever with a target that cannot win.
    if (isRetry || next.id === asked.id)
      throw transferFailed(next.id, `the chosen successor ${successor} did not win the election`);
  }
}

/**
 * Tries to transfer leadership before a shutdown. Times out after the time for one transfer and one
 * election, because a failed transfer must not prevent the shutdown.
 */
export async function tryTransfer(nodes: Nodes, options: ResolvedClusterOptions): Promise<void> {
  const limit = timeLimit(2 * longestTimeout(options), nodes.platform);
  try {
    await transferFrom(nodes, await nodes.wait({ signal: limit }), null, { signal: limit });
  } catch (error) {
    if (!limit.aborted && !(error instanceof ElectorateError)) throw error;
  }
}
