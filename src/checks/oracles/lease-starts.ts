/** Tells from when a follower's lease must count, independently of the core. It knows the true rate of each clock. */
import type { NodeId, Term } from '../../raft/brands.js';
import type { Arrival } from '../../raft/inputs.js';
import type { SimulatedNode } from '../../lab/core-simulator/node.js';

export class LeaseStarts {
  /** The leaders of each term. The stores of another group can use the same terms. */
  readonly #leaders = new Map<Term, SimulatedNode[]>();

  /** Takes each node after each of its steps. */
  see(node: SimulatedNode): void {
    const { role, currentTerm } = node.state;
    if (role !== 'leader') return;
    const known = this.#leaders.get(currentTerm) ?? [];
    if (!known.includes(node)) this.#leaders.set(currentTerm, [...known, node]);
  }

  /**
   * Returns the earliest start of the lease for a message of the follower's term, on its `now` clock. That is the
   * arrival, unless the rule `backdateHeartbeats` takes back a stall. The lease must then still cover the true send time.
   * Histories stop only the clocks of replicas, which never backdate.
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
    const leader = this.#leaders.get(currentTerm)?.findLast(({ state }) => state.id === from);
    if (leader === undefined) return arrived.nowMs;
    return Math.max(stalledSinceMs, (sentMs / leader.clockRate) * follower.clockRate);
  }
}
