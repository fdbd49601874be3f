/**
 * Keeps the node of a load on `@follower` from leading when a benchmark injects its fault. That fault would leave no
 * follower with the load, which a simulated trial always has.
 */
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeId } from '../../raft/brands.js';
import { chosenNodes } from '../load/selector.js';
import { loadsOf } from '../load/loads.js';
import type { Cell } from '../model/cell.js';
import { keepsFollowerLoaded } from '../result/cases/loaded-follower.js';
import { settleCase, tryTransfer, type Settled } from './settle.js';

/** A further load can depose each new leader, so a trial goes ahead after this many transfers. */
const maxTransfers = 5;

/**
 * Like {@link settleCase}, but moves the leadership from the loaded follower to a node without a load of its own.
 * @param firstLeader The leader when the loads began, relative to which they chose their nodes.
 */
export async function settleUnderLoad(
  cluster: Cluster,
  cell: Cell,
  firstLeader: NodeId,
  signal: AbortSignal,
): Promise<Settled> {
  let settled = await settleCase(cluster, cell, signal);
  if (!keepsFollowerLoaded(cell)) return settled;
  const [follower] = chosenNodes('follower', firstLeader, cell.cluster.voters);
  const target = unloadedVoter(cell, firstLeader);
  if (target === undefined) return settled;
  for (let transfers = 0; settled.leader === follower && transfers < maxTransfers; transfers++) {
    await tryTransfer(cluster, target, signal);
    settled = await settleCase(cluster, cell, signal);
  }
  return settled;
}

function unloadedVoter(cell: Cell, firstLeader: NodeId): NodeId | undefined {
  const { voters } = cell.cluster;
  const fixed = loadsOf(cell).flatMap(({ nodes }) =>
    nodes === null || nodes === 'all' || nodes === 'current-leader'
      ? []
      : chosenNodes(nodes, firstLeader, voters),
  );
  const loaded = new Set(fixed);
  return [firstLeader, ...voters].find((id) => !loaded.has(id));
}
