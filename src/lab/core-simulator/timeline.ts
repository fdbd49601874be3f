/** The virtual clock of a simulated world, and its queue of future events. */
import type { TimerName } from '../../raft/inputs.js';
import type { Message } from '../../raft/messages.js';
import { EventQueue, type Scheduled } from '../../base/time/event-queue.js';
import type { ExitNotice, WorldEvent, SimulatedNode } from './node.js';

export class Timeline {
  /** The current virtual time. Only `World.run` advances it. */
  nowNs = 0;
  readonly queue: EventQueue<WorldEvent> = new EventQueue();
  /** What a caller has planned with `World.at`. Most worlds have no such plans. */
  actions: EventQueue<Scheduled & { readonly run: () => void }> | null = null;

  get nowMs(): number {
    return this.nowNs / 1e6;
  }

  /** Queues a call for the virtual time `atNs`. */
  plan(atNs: number, run: () => void): void {
    this.actions ??= new EventQueue();
    this.actions.push({ atNs, order: 0, run });
  }

  /** Queues an event for a node at the virtual time `atNs`. */
  schedule(
    atNs: number,
    type: WorldEvent['type'],
    node: SimulatedNode,
    message: Message | null = null,
    sender: SimulatedNode | null = null,
    cuts = 0,
    timer: TimerName | null = null,
    exit: ExitNotice | null = null,
  ): void {
    const { epoch } = node;
    const sinceNs = this.nowNs;
    this.queue.push({ atNs, order: 0, sinceNs, type, node, epoch, message, sender, cuts, timer, exit });
  }
}
