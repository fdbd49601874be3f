/** Reports the refusals that keep a replica from taking part, before its node has any connections. */
import { plainText } from '../../base/text/plain-text.js';
import { sharedNowMs } from '../../base/time/clock.js';
import type { NodeId } from '../../raft/brands.js';
import { Throttle } from '../../runtime/actor/throttle.js';
import type { Refusal } from '../../runtime/network/refusal.js';
import type { EventPort } from '../event-port.js';

export class StartRefusals {
  readonly #events: EventPort;
  readonly #throttles = new Map<NodeId, Throttle>();

  constructor(events: EventPort) {
    this.#events = events;
  }

  /** Emits `refused`, at most once a second for each member. The event causes a process warning. */
  report(by: NodeId, { reason, detail }: Refusal): void {
    const throttle = this.#throttles.getOrInsertComputed(by, () => new Throttle());
    if (throttle.count(sharedNowMs()) === 0) return;
    this.#events.emit({ type: 'refused', reason, detail: plainText(detail), by, blocksStart: true });
  }
}
