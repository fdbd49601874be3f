/** Tells from when a follower's lease must count, independently of the core. It knows the true time of each clock. */
import type { NodeId, Term } from '../../../raft/brands.js';
import type { Arrival } from '../../../raft/inputs.js';
import type { SimulatedNode } from '../node.js';

export class LeaseStarts {
  /** The leaders of each term, with the time for which their clocks had stopped until their election. */
  readonly #leaders = new Map<Term, { readonly node: SimulatedNode; readonly sleptNs: number }[]>();

  /** Takes each node after each of its steps. */
  see(node: SimulatedNode): void {
    const { role, currentTerm } = node.state;
    if (role !== 'leader') return;
    // The stores of another group can use the same terms.
    const known = this.#leaders.get(currentTerm) ?? [];
    if (!known.some((leader) => leader.node === node))
      this.#leaders.set(currentTerm, [...known, { node, sleptNs: node.sleptNs }]);
  }

  /**
   * Returns the earliest start of the lease for a message of the follower's term, on its `now` clock. That is the
   * arrival, unless the rule `backdateHeartbeats` takes back a stall. The lease must then still cover the true send time,
   * less the time for which the leader's clock has stopped in its term, which no follower can know.
   * @param sentMs The send time on the leader's clock.
   */
  startMs(
    follower: SimulatedNode,
    from: NodeId | null,
    sentMs: number,
    { arrived, stalledSinceMs }: Arrival,
  ): number {
    const { options, isReplica, currentTerm } = follower.state;
    if (stalledSinceMs === undefined || !options.rules.backdateHeartbeats || isReplica) return arrived.nowMs;
    const leader = this.#leaders.get(currentTerm)?.findLast(({ node }) => node.state.id === from);
    if (leader === undefined) return arrived.nowMs;
    const haveSleptAlike = leader.node.sleptNs === follower.sleptNs;
    const sentNs =
      (sentMs * 1e6 + (haveSleptAlike ? follower.sleptNs : leader.sleptNs)) / leader.node.clockRate;
    return Math.max(stalledSinceMs, (sentNs * follower.clockRate - follower.sleptNs) / 1e6);
  }
}
