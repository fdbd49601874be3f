/**
 * Defines a settled cluster for scripts, benchmarks and the core simulator: every node follows one leader in its term,
 * and has reached the end of that leader's log. The caller chooses which nodes count.
 */
import type { NodeId, Term } from './brands.js';

interface LeaderPosition {
  readonly id: NodeId;
  readonly term: Term;
  readonly lastLogIndex: number;
}

/**
 * Compares a node with the leader. A `'stray'` node follows another leader or term, or none.
 *
 * @param index The node's commit index, or its applied index if its state machine counts too.
 */
export function settlingOf(
  leader: LeaderPosition,
  node: { readonly leaderId: NodeId | null; readonly term: Term } | undefined,
  index: number,
): 'stray' | 'behind' | 'settled' {
  if (node?.leaderId !== leader.id || node.term !== leader.term) return 'stray';
  return index < leader.lastLogIndex ? 'behind' : 'settled';
}
