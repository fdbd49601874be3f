/** Remembers the disk faults and the load that were injected into a node, because they survive its restarts. */
import type { Burden, WriteDelay } from '../actor/burden.js';
import type { NodeIncarnation } from './node-thread.js';

export class NodeFaults {
  /** When the disk stall ends, on the shared clock, or null if there is none. */
  stalledUntilMs: number | null = null;
  writeDelay: WriteDelay | null = null;
  readonly burdens: Map<Burden['type'], Burden> = new Map();

  isStalledAt(nowMs: number): boolean {
    return this.stalledUntilMs !== null && this.stalledUntilMs > nowMs;
  }

  /** Injects the faults into an incarnation that is about to participate. */
  applyTo(thread: NodeIncarnation): void {
    if (this.stalledUntilMs !== null) thread.stallDisk(this.stalledUntilMs);
    if (this.writeDelay !== null) thread.slowDisk(this.writeDelay);
    for (const burden of this.burdens.values()) thread.burden(burden);
  }
}
