/** Tracks the current leader from the events that have reached this thread. It does no I/O. */
import type { NodeEvent } from '../actor/node-events.js';
import { isTime } from '../network/frames.js';
import { isNodeId } from '../../base/options/members.js';
import { asTerm, type NodeId, type Term } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import { isCount, isRecord } from '../../base/guards.js';
import type { SupervisorEvent } from './events.js';

/** The types of node events that affect who the leader is. */
export const leaderEvents: ReadonlySet<unknown> = new Set<NodeEvent['type']>([
  'elected',
  'ready',
  'handedOver',
  'steppedDown',
]);

/** Validates a node event from another process, as far as leader tracking depends on its fields. */
export function isNodeEvent(value: unknown): value is NodeEvent {
  if (!isRecord(value)) return false;
  const { type, node, incarnation, atMs, term, to } = value;
  if (typeof type !== 'string' || !isNodeId(node) || !isCount(incarnation) || !isTime(atMs)) return false;
  return (!leaderEvents.has(type) || isCount(term)) && (type !== 'handedOver' || isNodeId(to));
}

/**
 * An elected leader that has committed an entry of its own term, as returned by {@link
 * Cluster.waitForLeader}.
 */
export interface Leader {
  /** The id of the leader. */
  readonly id: NodeId;
  /** The term in which the leader was elected. */
  readonly term: Term;
}

interface Leadership extends Leader {
  readonly incarnation: number;
  /** Whether the leader has committed an entry of its own term. */
  readonly ready: boolean;
  /** The latest configuration that the leader has appended in its term, if any. */
  readonly appended: Configuration | null;
}

/**
 * Derives the leader from events. Events from different sources may arrive out of order, so each leadership
 * records its incarnation. A leadership of an ended incarnation never counts, even if its event arrives after
 * the exit event.
 */
export class LeaderView {
  readonly #leaderships = new Map<NodeId, Leadership>();
  /** The latest ended incarnation of each node. */
  readonly #lastEnded = new Map<NodeId, number>();
  readonly #hung = new Map<NodeId, number>();
  /**
   * The highest term with an elected leader. The leader of an earlier term may not know yet that it was
   * replaced.
   */
  #newestTerm = 0;
  /** The latest transfer target or expected candidate, and the term in which it is expected to lead. */
  #successor: (Leader & { readonly isSuccessor: true }) | null = null;

  /**
   * Returns the ready leader of the highest term, or null if there is none or it is hung, down or has stepped
   * down.
   */
  current(afterTerm = 0): Leader | null {
    const { elected } = this;
    if (elected === null || !elected.ready || elected.term <= afterTerm) return null;
    return { id: elected.id, term: elected.term };
  }

  /**
   * The node to send proposals to: the elected leader, or a transfer target or candidate, which buffers
   * proposals until it is elected.
   */
  get proposedTo(): Leader | null {
    const successor = this.#successor;
    return successor !== null && successor.term > this.#newestTerm && !this.#hung.has(successor.id)
      ? successor
      : this.elected;
  }

  /** The leader of the highest term, even if it has not yet committed an entry of that term. */
  get elected(): Leadership | null {
    for (const leadership of this.#leaderships.values())
      if (leadership.term === this.#newestTerm && this.#isUp(leadership)) return leadership;
    return null;
  }

  /** Returns the term that this incarnation leads as far as it knows, or null if it does not lead. */
  termLedBy(id: NodeId, incarnation: number): Term | null {
    const leadership = this.#leaderships.get(id);
    return leadership?.incarnation === incarnation ? leadership.term : null;
  }

  observe(event: NodeEvent | SupervisorEvent): void {
    switch (event.type) {
      case 'elected':
      case 'ready': {
        const { node: id, term, incarnation, type } = event;
        this.#newestTerm = Math.max(this.#newestTerm, term);
        const earlier = this.#leaderships.get(id);
        const appended = earlier?.term === term ? earlier.appended : null;
        this.#leaderships.set(id, { id, term, incarnation, ready: type === 'ready', appended });
        return;
      }
      case 'configurationInForce': {
        const leadership = this.#leaderships.get(event.node);
        if (leadership?.incarnation === event.incarnation)
          this.#leaderships.set(event.node, { ...leadership, appended: event.configuration });
        return;
      }
      case 'handedOver':
        this.expect({ id: event.to, term: asTerm(event.term + 1) });
        return;
      case 'steppedDown':
        if (event.from === 'leader') this.#leaderships.delete(event.node);
        return;
      case 'hung':
        if (event.node !== null) this.#hung.set(event.node, event.incarnation);
        return;
      case 'resumed':
        if (event.node !== null) this.#hung.delete(event.node);
        return;
      case 'crashed':
      case 'shutDown':
      case 'exited':
        if (event.node !== null) this.endIncarnation(event.node, event.incarnation);
        return;
      default:
      // Other events do not affect the leader.
    }
  }

  /** Directs proposals to a candidate until its term has a leader, or until the candidate refuses one. */
  expect({ id, term }: Leader): void {
    this.#successor = { id, term, isSuccessor: true };
  }

  /** Records the end of an incarnation. Callers may learn of it from a closed port, before any event. */
  endIncarnation(id: NodeId, incarnation: number): void {
    this.#lastEnded.set(id, Math.max(incarnation, this.#lastEnded.get(id) ?? 0));
    this.#forgetSuccessor(id);
  }

  /**
   * Forgets a leader that has replied that it is not the leader. The corresponding event is still in flight.
   */
  retire(leader: Leader): void {
    // A successor may have replied before it learned of the transfer, and may be the leader by now.
    if ('isSuccessor' in leader) this.#forgetSuccessor(leader.id);
    else if (this.#leaderships.get(leader.id)?.term === leader.term) this.#leaderships.delete(leader.id);
  }

  #forgetSuccessor(id: NodeId): void {
    if (this.#successor?.id === id) this.#successor = null;
  }

  #isUp({ id, incarnation }: Leadership): boolean {
    return incarnation > (this.#lastEnded.get(id) ?? 0) && this.#hung.get(id) !== incarnation;
  }
}
