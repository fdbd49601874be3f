/**
 * The leader lease of a group without a claim (see `gate.ts`). It lasts only as long as the follower leases of a quorum,
 * during which no other node can be elected.
 */
import type { NodeId } from '../../../raft/brands.js';
import { isVoter, type Configuration } from '../../../raft/configuration.js';
import { isPromiseMs } from '../../storage/parse-stored.js';
import { trustedShare } from '../shared-lease.js';

/** The follower leases that one term's leader has been granted. */
export class FollowerLeases {
  /** For each peer, the lease that ends last. `untilMs` is the end of the part that the leader relies on. */
  readonly #leases = new Map<NodeId, { readonly untilMs: number; readonly lengthMs: number }>();

  /** @param promiseMs The unvalidated length in the peer's reply to the message of `sentMs`. */
  add(from: NodeId, sentMs: number, promiseMs: unknown): void {
    if (!isPromiseMs(promiseMs) || promiseMs === 0) return;
    const untilMs = sentMs + trustedShare * promiseMs;
    if (untilMs > this.untilMsOf(from)) this.#leases.set(from, { untilMs, lengthMs: promiseMs });
  }

  delete(id: NodeId): void {
    this.#leases.delete(id);
  }

  untilMsOf(id: NodeId): number {
    return this.#leases.get(id)?.untilMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Returns the length of the shortest voter's lease that lasts until `untilMs`, or null if none does. */
  shortestMs(configuration: Configuration, untilMs: number): number | null {
    const counted = [...this.#leases].filter(
      ([id, lease]) => isVoter(configuration, id) && lease.untilMs >= untilMs,
    );
    return counted.length === 0 ? null : Math.min(...counted.map(([, { lengthMs }]) => lengthMs));
  }
}
