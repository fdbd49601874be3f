/**
 * Routes messages between nodes and injects link faults. All it knows about Raft is the kind of each message,
 * and whether its term is stale.
 */
import { isDeepStrictEqual } from 'node:util';
import { TermWatch } from '../../actor/transport/send-window.js';
import type { SharedCounters } from '../../actor/shared-counters.js';
import type { Delivery } from '../../actor/node-ports.js';
import type { FlatMessage } from '../../../base/flat-entries.js';
import { maxDelayedMessages, maxDelayedStale } from '../../../base/limits.js';
import type { NodeId } from '../../../raft/brands.js';
import { createRandom, type RandomState } from '../../../raft/random.js';
import { checkAddresses } from './addresses.js';
import { DelayQueue, type SetAlarm } from './delay-queue.js';
import {
  appliesTo,
  drawCopies,
  dropsAll,
  isPerfect,
  layersOf,
  perfectLink,
  type ResolvedLinkPolicy,
} from './link.js';
import { kindOf, type MessageKind } from './message-kind.js';
import { RouterMeter, type RouterMetrics } from './router-metrics.js';
import type { RejectionReason } from '../events.js';
import type { Channels, NodeThread } from '../node-thread.js';
import { deriveSeed } from '../seeds.js';
import { PortChannels } from './port-channels.js';

interface RouterDeps<C> {
  readonly nowMs: () => number;
  readonly setAlarm: SetAlarm;
  /** Called for each message that is malformed or wrongly addressed. */
  readonly onRejected: (node: NodeId, reason: RejectionReason, detail: string) => void;
  /** The implementation of direct channels. The default uses MessagePorts between threads. */
  readonly channels?: Channels<C>;
}

/** One direction of the link between two nodes. */
interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
  policy: ResolvedLinkPolicy;
  readonly random: RandomState;
  readonly terms: TermWatch;
  /** The treatment of each kind of message that was sent under the current policy. */
  readonly treatments: Map<MessageKind, Treatment>;
  /** The due time of the last in-order message of each queue. Later ones are not delivered before it. */
  readonly lastDueMs: Map<string, number>;
}

/** What the policy of a link does to one kind of message. */
interface Treatment {
  readonly layers: readonly ResolvedLinkPolicy[];
  /** Kinds share a queue if the same delays apply to them, so that the delay of one kind holds up no other. */
  readonly queue: string;
}

/** An incarnation that is connected to the router. */
type Connected = Pick<NodeThread, 'id' | 'incarnation' | 'deliver'> & {
  /** The node's message counter, or null if it has no direct channels. */
  readonly counters: Pick<SharedCounters, 'sentDirect'> | null;
};

/** A message whose sender and receiver have been validated. */
interface Routed {
  readonly link: Link;
  readonly delivery: Delivery;
  /** The policy of the link when the message was sent. */
  readonly policy: ResolvedLinkPolicy;
}

/**
 * The router runs on the supervisor thread, and all its methods are synchronous.
 *
 * @typeParam C The type of the incarnations that it connects.
 */
export class Router<
  C extends Connected = Pick<NodeThread, 'id' | 'incarnation' | 'counters' | 'deliver' | 'join'>,
> {
  readonly #links = new Map<NodeId, Map<NodeId, Link>>();
  readonly #connected = new Map<NodeId, C>();
  readonly #deps: RouterDeps<C>;
  readonly #delayed: DelayQueue<Routed>;
  readonly #seed: number;
  readonly #meter = new RouterMeter();
  readonly #channels: Channels<C>;

  constructor(ids: readonly NodeId[], seed: number, deps: RouterDeps<C>) {
    this.#deps = deps;
    this.#delayed = new DelayQueue(deps.nowMs, deps.setAlarm, (due) => this.#deliver(due));
    this.#seed = seed;
    this.#channels = deps.channels ?? (new PortChannels() as Channels<unknown>);
    for (const id of ids) this.add(id);
  }

  /**
   * Adds fault-free links between this node and all others. A removed node keeps its links, and messages to
   * it are dropped.
   */
  add(id: NodeId): void {
    if (this.#links.has(id)) return;
    const row = this.#links.size;
    const own = new Map<NodeId, Link>();
    let column = 0;
    const linkOf = (from: NodeId, to: NodeId, place: readonly [number, number]): Link => {
      const random = createRandom(deriveSeed(this.#seed, ...place));
      return {
        from,
        to,
        policy: perfectLink,
        random,
        terms: new TermWatch(),
        treatments: new Map(),
        lastDueMs: new Map(),
      };
    };
    for (const [other, links] of this.#links) {
      own.set(other, linkOf(id, other, [row, column]));
      links.set(id, linkOf(other, id, [column, row]));
      column += 1;
    }
    this.#links.set(id, own);
  }

  /** The ids of all nodes that were ever added, including removed ones. */
  get ids(): readonly NodeId[] {
    return [...this.#links.keys()];
  }

  /**
   * Makes this incarnation the receiver for its id. Its messages do not queue behind those of earlier
   * incarnations.
   */
  connect(node: C): void {
    const { id } = node;
    for (const other of this.#links.keys())
      for (const link of [this.#link(id, other), this.#link(other, id)]) link?.lastDueMs.clear();
    this.#connected.delete(id);
    this.#rewire(id);
    this.#connected.set(id, node);
    this.#rewire(id);
  }

  /**
   * Drops all messages from and to this incarnation, except those that it has already posted to a peer. Later
   * incarnations are not affected.
   *
   * @returns False if this incarnation was not connected.
   */
  disconnect(id: NodeId, incarnation: number): boolean {
    const node = this.#connected.get(id);
    if (node?.incarnation !== incarnation) return false;
    this.#connected.delete(id);
    this.#rewire(id);
    this.#meter.direct += node.counters?.sentDirect ?? 0;
    return true;
  }

  /**
   * Validates a batch of messages from one node, applies the link faults, and delivers the rest.
   *
   * @param messages The unvalidated values that the node posted.
   */
  route(sender: NodeId, incarnation: number, messages: readonly unknown[], sentMs: number): void {
    const nowMs = this.#deps.nowMs();
    const lagMs = Math.max(0, nowMs - sentMs);
    this.#meter.recordBatch(messages.length, lagMs, this.#delayed.size);
    if (this.#connected.get(sender)?.incarnation !== incarnation) {
      this.#meter.dropped.dead += messages.length;
      return;
    }
    const atOnce: Routed[] = [];
    for (const message of messages) {
      const link = this.#linkOf(sender, incarnation, message);
      if (link === null) continue;
      const delivery = { message: message as FlatMessage, sentMs };
      this.#send({ link, delivery, policy: link.policy }, nowMs, atOnce);
    }
    // The alarm may be late, and a message that drew no delay must not overtake those that are due.
    if (atOnce.length > 0) this.#delayed.releaseOverdue(nowMs);
    this.#deliver(atOnce);
  }

  /**
   * Sets the policy of a link. Delayed messages still arrive at their due time, unless the new policy cuts the
   * link or their kind. If the delay changes, new messages do not wait for them: the old delay would stay in force.
   */
  setLink(from: NodeId, to: NodeId, policy: ResolvedLinkPolicy): void {
    const link = this.#link(from, to);
    if (link === undefined) return;
    const old = link.policy;
    link.policy = policy;
    link.treatments.clear();
    if (isPerfect(old) !== isPerfect(policy)) this.#rewirePair(from, to);
    const [before, after] = [old, policy].map((each) => delayingLayers(each).map(({ delay }) => delay));
    if (policy.cut || !isDeepStrictEqual(before, after)) link.lastDueMs.clear();
    const cutting = layersOf(policy).filter(({ cut, messages }) => cut || messages !== undefined);
    if (cutting.length === 0) return;
    this.#meter.dropped[policy.cut ? 'cut' : 'lost'] += this.#delayed.remove(
      (routed) =>
        routed.link === link && cutting.some((layer) => dropsAll(layer, kindOf(routed.delivery.message))),
    );
  }

  /** Returns the metrics. The lag figures cover the time since the previous call. */
  metrics(): RouterMetrics {
    const live = [...this.#connected.values()].map(({ counters }) => counters?.sentDirect ?? 0);
    return this.#meter.read(
      this.#delayed.size,
      live.reduce((sum, sent) => sum + sent, 0),
    );
  }

  /** Drops all delayed messages and disconnects all nodes. */
  close(): void {
    this.#delayed.clear();
    for (const { id, incarnation } of this.#connected.values()) this.disconnect(id, incarnation);
  }

  #linkOf(sender: NodeId, incarnation: number, message: unknown): Link | null {
    const links = this.#links.get(sender);
    const rejection = checkAddresses(message, sender, incarnation, (to) => links?.has(to) === true);
    if (rejection === null) return links?.get((message as FlatMessage).to) ?? null;
    this.#meter.dropped.rejected += 1;
    this.#deps.onRejected(sender, rejection.reason, rejection.detail);
    return null;
  }

  #send(routed: Routed, nowMs: number, atOnce: Routed[]): void {
    const { link } = routed;
    if (link.policy.cut) {
      this.#meter.dropped.cut += 1;
      return;
    }
    const kind = kindOf(routed.delivery.message);
    const { layers, queue } = treatmentOf(link, kind);
    if (layers.length === 0) {
      atOnce.push(routed);
      return;
    }
    if (dropsAll(link.policy, kind)) {
      this.#meter.dropped.lost += 1;
      return;
    }
    const limit = link.terms.isStale(routed.delivery.message) ? maxDelayedStale : maxDelayedMessages;
    const copies = drawCopies(layers, link.random);
    if (copies.length === 0) this.#meter.dropped.lost += 1;
    for (const { delayMs, reordered } of copies) {
      const dueMs = reordered ? nowMs + delayMs : Math.max(nowMs + delayMs, link.lastDueMs.get(queue) ?? 0);
      if (!reordered) link.lastDueMs.set(queue, dueMs);
      if (dueMs <= nowMs) atOnce.push(routed);
      else if (this.#delayed.size < limit) this.#delayed.add(routed, dueMs);
      else this.#meter.dropped.overflow += 1;
    }
  }

  /**
   * Delivers messages in one batch per receiver. A message is dropped if its sender or receiver has been
   * disconnected in the meantime, unless the link's messages outlive their sender.
   */
  #deliver(routed: readonly Routed[]): void {
    const batches = new Map<C, Delivery[]>();
    for (const { link, delivery, policy } of routed) {
      const to = this.#connected.get(link.to);
      const from = this.#connected.get(link.from);
      const isSenderGone =
        from?.incarnation !== delivery.message.incarnation &&
        !outlivesSender(policy, kindOf(delivery.message));
      if (to === undefined || isSenderGone) {
        this.#meter.dropped.dead += 1;
      } else {
        this.#meter.routed += 1;
        const batch = batches.get(to);
        if (batch === undefined) batches.set(to, [delivery]);
        else batch.push(delivery);
      }
    }
    for (const [node, deliveries] of batches) node.deliver(deliveries);
  }

  #rewire(id: NodeId): void {
    for (const other of this.#links.keys()) if (other !== id) this.#rewirePair(id, other);
  }

  /**
   * Opens a direct channel if both nodes are connected and neither direction has a fault. Otherwise closes
   * it.
   */
  #rewirePair(a: NodeId, b: NodeId): void {
    const first = this.#connected.get(a);
    const second = this.#connected.get(b);
    const isClear = isPerfect(this.#policyOf(a, b)) && isPerfect(this.#policyOf(b, a));
    if (first !== undefined && second !== undefined && isClear) this.#channels.open(first, second);
    else
      for (const [from, to] of [
        [a, b],
        [b, a],
      ] as const)
        this.#closeChannel(from, to);
  }

  /** Closes one direction of a channel. Posted messages still arrive, as in a network, unless their receiver is gone. */
  #closeChannel(from: NodeId, to: NodeId): void {
    const lost = this.#channels.close(from, to, this.#connected.has(to));
    this.#meter.dropped.dead += lost;
    this.#meter.direct -= lost;
  }

  #policyOf(from: NodeId, to: NodeId): ResolvedLinkPolicy {
    return this.#link(from, to)?.policy ?? perfectLink;
  }

  #link(from: NodeId, to: NodeId): Link | undefined {
    return this.#links.get(from)?.get(to);
  }
}

function treatmentOf({ policy, treatments }: Link, kind: MessageKind): Treatment {
  let treatment = treatments.get(kind);
  if (treatment === undefined) {
    const applies = (layer: ResolvedLinkPolicy): boolean => appliesTo(layer, kind);
    treatment = {
      layers: layersOf(policy).filter(applies),
      queue: delayingLayers(policy).map(applies).join(),
    };
    treatments.set(kind, treatment);
  }
  return treatment;
}

function delayingLayers(policy: ResolvedLinkPolicy): ResolvedLinkPolicy[] {
  return layersOf(policy).filter(({ delay }) => delay !== null);
}

function outlivesSender(policy: ResolvedLinkPolicy, kind: MessageKind): boolean {
  return layersOf(policy).some((layer) => layer.outlivesSender === true && appliesTo(layer, kind));
}
