/** Finds the trouble in the events of one measured cluster, on threads or in virtual time. */
import { briefText } from '../../../base/text/plain-text.js';
import type { NodeId } from '../../../raft/brands.js';
import type { CoreEvent } from '../../../raft/events.js';
import type { ActorEvent, EventStamp, NodeEvent } from '../../../runtime/actor/node-events.js';
import { classify, eventClasses, newEventContext } from '../../../runtime/supervision/event-classes.js';
import type { SupervisorEvent } from '../../../runtime/supervision/events.js';
import type { Trouble } from '../../result/format/trouble.js';

const maxMessageLength = 2_000;
/** The events of two nodes do not arrive this many terms apart. */
const rememberedTerms = 10_000;

/** Reports each event that `eventClasses` does not class as routine, and each term with two leaders. */
export class TroubleWatch {
  readonly #record: (trouble: Trouble) => void;
  readonly #context = newEventContext();
  readonly #leaders = new Map<number, NodeId>();

  constructor(record: (trouble: Trouble) => void) {
    this.#record = record;
  }

  /** Takes every event of a cluster, from before its start until after its stop. */
  see(event: NodeEvent | SupervisorEvent): void {
    if (event.type === 'elected') this.#checkOneLeader(event.node, event.term);
    const rule = classify(event, this.#context);
    if (rule === null) return;
    const message = briefText(rule.describe(event, this.#context), maxMessageLength);
    const source = event.type === 'snapshotFailed' && event.source && { source: event.source };
    this.#record({ type: event.type, class: rule.class, ...source, node: event.node, count: 1, message });
  }

  /** Takes an event of a simulated core. It copies no routine event, because that would slow the simulation. */
  seeSimulated(event: CoreEvent | ActorEvent, stamp: EventStamp): void {
    if (eventClasses[event.type] !== 'routine') this.see({ ...stamp, ...event });
    else if (event.type === 'elected') this.#checkOneLeader(stamp.node, event.term);
  }

  /** A node notices a second leader only if it hears from both. */
  #checkOneLeader(node: NodeId, term: number): void {
    const first = this.#leaders.get(term) ?? node;
    this.#leaders.set(term, first);
    this.#leaders.delete(term - rememberedTerms);
    if (first === node) return;
    const message = `Term ${term} had two leaders, ${first} and ${node}`;
    this.#record({ type: 'invariantViolated', class: 'unsafe', node, count: 1, message });
  }
}
