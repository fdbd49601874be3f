/** Tracks from events which nodes are unfit to lead, for the callers that cannot wait for a status. */
import type { NodeId } from '../../raft/brands.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { NodeStatus } from '../actor/node-status.js';

type BecameUnfit = Extract<NodeEvent, { type: 'becameUnfit' }>;

/** The unfit periods that one client knows of. All times are on the clock of the events. */
export class UnfitNodes {
  readonly #periods = new Map<NodeId, BecameUnfit>();
  readonly #incarnationOf: (id: NodeId) => number | undefined;

  /** @param incarnationOf Returns a node's latest incarnation. A restart ends an unfit period without an event. */
  constructor(incarnationOf: (id: NodeId) => number | undefined) {
    this.#incarnationOf = incarnationOf;
  }

  observe(event: Extract<NodeEvent, { type: 'becameUnfit' | 'becameFit' }>): void {
    if (event.type === 'becameUnfit') this.#periods.set(event.node, event);
    else this.#periods.delete(event.node);
  }

  /** Returns the events that began the periods which have not ended yet. */
  eventsAt(nowMs: number): BecameUnfit[] {
    return [...this.#periods.values()].filter(
      ({ node, incarnation, atMs, forMs }) =>
        incarnation === this.#incarnationOf(node) && nowMs < atMs + forMs,
    );
  }

  /** Returns what the status of each unfit node would say. */
  at(nowMs: number): Map<NodeId, NonNullable<NodeStatus['unfit']>> {
    return new Map(
      this.eventsAt(nowMs).map(({ node, reason, atMs, forMs }) => [
        node,
        { cause: reason, remainingMs: atMs + forMs - nowMs },
      ]),
    );
  }
}
