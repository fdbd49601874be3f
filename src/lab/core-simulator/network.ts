/** The links between the nodes of a simulated world, and the messages in flight on them. */
import { drawDelayNs } from '../../base/options/delay.js';
import { invariant } from '../../raft/invariant.js';
import type { Message } from '../../raft/messages.js';
import {
  addBacklog,
  createLink,
  drawArrivalNs,
  goodQuality,
  queuedArrivalNs,
  setQuality,
  type Link,
} from './links.js';
import type { ExitNotice, WorldEvent, SimulatedNode } from './node.js';
import type { Interceptor, WorldContext } from './observer.js';
import type { Timeline } from './timeline.js';
import { happens } from '../../raft/random.js';

export class SimulatedNetwork {
  readonly #world: WorldContext;
  readonly #timeline: Timeline;
  readonly #interceptor: Interceptor | null;
  /** The links, indexed by sender and then by receiver. */
  readonly #links: Link[][] = [];

  constructor(world: WorldContext, timeline: Timeline, interceptor: Interceptor | null) {
    this.#world = world;
    this.#timeline = timeline;
    this.#interceptor = interceptor;
  }

  /** Creates healthy links to and from the node with the next index. */
  addNode(): void {
    const quality = goodQuality(this.#world.options.linkDelay);
    for (const links of this.#links) links.push(createLink(quality));
    const own: Link[] = [];
    this.#links.push(own);
    while (own.length < this.#links.length) own.push(createLink(quality));
  }

  /** Restores every link to its initial quality. */
  heal(): void {
    const quality = goodQuality(this.#world.options.linkDelay);
    for (const link of this.#links.flat()) setQuality(link, quality);
  }

  send(node: SimulatedNode, message: Message): void {
    this.#world.observer.sent?.(node, message, this.#timeline.nowMs);
    if (this.#interceptor?.maySend(node, message) !== false) this.transmit(node, message);
  }

  transmit(node: SimulatedNode, message: Message): void {
    if (message.type === 'appendEntries') node.termSeen = message.term;
    const addressees = this.#interceptor?.route?.(node, message);
    if (addressees === undefined) this.#transmitTo(node, this.#world.node(message.to), message);
    else for (const to of addressees) this.#transmitTo(node, to, this.stamp(node, message));
  }

  /** Adds the sender's store ID, as the receiving replica's supervisor does. */
  stamp<T extends Message | ExitNotice>({ id, state }: SimulatedNode, sent: T): T {
    return id === state.id ? sent : { fromStore: id, ...sent };
  }

  #transmitTo(node: SimulatedNode, to: SimulatedNode, message: Message): void {
    const link = this.link(node, to);
    const arrivalNs = drawArrivalNs(link, this.#timeline.nowNs, this.#world.random);
    if (arrivalNs < 0 || (link.quality.entriesLost && hasData(message))) return;
    const delivered = addBacklog(message, link, this.link(to, node), this.#timeline.nowMs);
    this.#timeline.schedule(
      queuedArrivalNs(link, delivered, this.#timeline.nowNs, arrivalNs),
      'deliver',
      to,
      delivered,
      node,
      link.cuts,
    );
    if (!happens(link.quality.duplication, this.#world.random)) return;
    const againNs = this.#timeline.nowNs + drawDelayNs(link.quality.delay, this.#world.random);
    this.#timeline.schedule(
      queuedArrivalNs(link, delivered, this.#timeline.nowNs, againNs),
      'deliver',
      to,
      delivered,
      node,
      link.cuts,
    );
  }

  /** Whether a message was lost in flight, because its link was cut or its sender was reported dead. */
  isLostOnTheWay({ node, message, sender, cuts }: WorldEvent): boolean {
    if (message === null || sender === null) return true;
    return message.incarnation <= sender.announcedDead || this.link(sender, node).cuts !== cuts;
  }

  link(from: SimulatedNode, to: SimulatedNode): Link {
    const link = this.#links[from.index]?.[to.index];
    invariant(link !== undefined, () => `no link ${from.id} → ${to.id}`);
    return link;
  }
}

function hasData(message: Message): boolean {
  return (
    message.type === 'snapshotPart' ||
    (message.type === 'appendEntries' && message.entries.length > 0) ||
    (message.type === 'preVoteReply' && message.missing !== undefined)
  );
}
