/** Moves a load from each leader to the next, for the target `@current-leader`. */
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeId } from '../../raft/brands.js';
import { unlessDown } from './on-nodes.js';
import type { RunningLoad } from './running-load.js';

/**
 * Starts the load on `first`, and moves it whenever another node is elected. `end()` rejects if a move failed.
 * @param begin Starts the load on one node.
 */
export async function followLeader(
  cluster: Pick<Cluster, 'subscribe'>,
  first: NodeId,
  begin: (id: NodeId) => Promise<RunningLoad>,
): Promise<RunningLoad> {
  let leader = { id: first, term: 0 };
  let loaded: { readonly id: NodeId; readonly load: RunningLoad } | null = null;
  /** The ended loads of former leaders. A node that was down when its load ended gets it back at a restart. */
  const ended = new Map<NodeId, RunningLoad>();
  const move = async (): Promise<void> => {
    if (loaded?.id === leader.id) return;
    const before = loaded;
    loaded = null;
    if (before !== null) ended.set(before.id, before.load);
    await before?.load.end();
    const { id } = leader;
    await begin(id).then((load) => void (loaded = { id, load }), unlessDown);
  };
  let moves = move();
  const enqueue = (step: () => Promise<void>): void => {
    moves = moves.then(step);
    moves.catch(() => {});
  };
  const unsubscribe = cluster.subscribe((event) => {
    if (event.type === 'elected' && event.term > leader.term) {
      leader = { id: event.node, term: event.term };
      enqueue(move);
    } else if (event.type === 'restarted' && event.node !== null) {
      const { node } = event;
      enqueue(async () => (loaded?.id === node ? undefined : await ended.get(node)?.end()));
    }
  });
  const end = async (): Promise<void> => {
    unsubscribe();
    await moves.finally(() => loaded?.load.end());
  };
  await moves.catch(end);
  return { end };
}
