/** Remembers the disk faults and the load that were injected into a node, because they survive its restarts. */
import type { Burden, WriteDelay } from '../actor/burden.js';
import type { SupervisedIncarnation } from './incarnation.js';

/** A node has at most one fault of each of these types. */
export type NodeFaultType = 'stallDisk' | 'slowDisk' | Burden['type'];

export class NodeFaults {
  /** When the disk stall ends, on the shared clock, or null if there is none. */
  stalledUntilMs: number | null = null;
  writeDelay: WriteDelay | null = null;
  readonly burdens: Map<Burden['type'], Burden> = new Map();

  isStalledAt(nowMs: number): boolean {
    return this.stalledUntilMs !== null && this.stalledUntilMs > nowMs;
  }

  has(type: NodeFaultType, nowMs: number): boolean {
    if (type === 'stallDisk') return this.isStalledAt(nowMs);
    return type === 'slowDisk' ? this.writeDelay !== null : this.burdens.has(type);
  }

  /** Ends one fault, also in the incarnation that has received the faults, if there is one. */
  end(type: NodeFaultType, thread: SupervisedIncarnation | undefined): void {
    if (type === 'stallDisk') {
      this.stalledUntilMs = null;
      thread?.stallDisk(null);
    } else if (type === 'slowDisk') {
      this.writeDelay = null;
      thread?.slowDisk(null);
    } else {
      this.burdens.delete(type);
      // A node can only remove all of its load.
      for (const burden of [null, ...this.burdens.values()]) thread?.burden(burden);
    }
  }

  /** Injects the faults into an incarnation that is about to participate. */
  applyTo(thread: SupervisedIncarnation): void {
    if (this.stalledUntilMs !== null) thread.stallDisk(this.stalledUntilMs);
    if (this.writeDelay !== null) thread.slowDisk(this.writeDelay);
    for (const burden of this.burdens.values()) thread.burden(burden);
  }
}
