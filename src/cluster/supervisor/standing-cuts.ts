/** Remembers the isolations and the partition in force, because they also apply to nodes that are added later. */
import type { NodeId } from '../../raft/brands.js';
import type { Direction } from '../../supervision/events.js';

export class StandingCuts {
  #groups: readonly (readonly NodeId[])[] = [];
  /** The nodes that may not send, and those that may not receive. */
  readonly #senders = new Set<NodeId>();
  readonly #receivers = new Set<NodeId>();

  isolate(id: NodeId, direction: Direction): void {
    if (direction !== 'in') this.#senders.add(id);
    if (direction !== 'out') this.#receivers.add(id);
  }

  /** Replaces all earlier cuts. The nodes that are not listed form one more group. */
  partition(groups: readonly (readonly NodeId[])[]): void {
    this.#groups = groups;
    this.#senders.clear();
    this.#receivers.clear();
  }

  heal(): void {
    this.partition([]);
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#senders.has(from) || this.#receivers.has(to) || this.#groupOf(from) !== this.#groupOf(to);
  }

  #groupOf(id: NodeId): number {
    return this.#groups.findIndex((group) => group.includes(id));
  }
}
