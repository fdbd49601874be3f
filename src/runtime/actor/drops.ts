/** Counts the input that a node rejects or drops, and reports it at a limited rate. */
import type { NodeId } from '../../raft/brands.js';
import type { Message } from '../../raft/messages.js';
import type { LaneName } from './mail.js';
import type { Mailbox } from './mailbox.js';
import type { ActorEvent } from './node-events.js';
import type { Delivery } from './node-ports.js';
import { Throttle } from './throttle.js';
import type { Sent } from './transport/packed.js';
import { parseMessage } from './transport/parse-message.js';
import { droppedBefore } from './transport/send-window.js';

export class Drops {
  readonly #mailbox: Mailbox;
  readonly #report: (event: ActorEvent) => void;
  readonly #rejected = new Throttle();
  readonly #dropped = { control: new Throttle(), data: new Throttle() };

  constructor(mailbox: Mailbox, report: (event: ActorEvent) => void) {
    this.#mailbox = mailbox;
    this.#report = report;
  }

  /** The number of invalid messages so far. */
  get rejected(): number {
    return this.#rejected.total;
  }

  /** Returns the valid ones among the messages from the router, which may have come from another process. */
  validate(deliveries: readonly Delivery[], peers: ReadonlySet<NodeId>, nowMs: () => number): Sent[] {
    const valid: Sent[] = [];
    for (const { message, sentMs } of deliveries) {
      const parsed = parseMessage(message, peers);
      if ('message' in parsed) valid.push({ message: parsed.message, sentMs });
      else if (this.#rejected.count(nowMs()) > 0) this.#report({ type: 'messageRejected', ...parsed });
    }
    return valid;
  }

  /** Counts the messages that the sender's windows dropped on behalf of this mailbox. */
  countBefore(message: Message, nowMs: number): void {
    const drops = droppedBefore(message);
    if (drops === null) return;
    for (const lane of ['control', 'data'] as const) {
      this.#mailbox.countDropped(lane, drops[lane]);
      if (drops[lane] > 0) this.report(lane, drops[lane], nowMs);
    }
  }

  report(lane: LaneName, count: number, nowMs: number): void {
    const dropped = this.#dropped[lane].count(nowMs, count);
    if (dropped > 0) this.#report({ type: 'mailboxFull', lane, dropped });
  }
}
