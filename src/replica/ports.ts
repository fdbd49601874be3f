/**
 * Connects services to nodes through message ports. The local service gets ports to every node of the group,
 * local or remote, and the services of other replicas reach the local node through their connections.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { nodeEventLoop } from '../base/time/clock.js';
import type { NodeEvents } from '../runtime/actor/node-events.js';
import { eventSinkOf } from '../runtime/actor/port-host.js';
import type { NodeStatus } from '../runtime/actor/node-status.js';
import type { Requests } from '../runtime/actor/node-requests.js';
import { drain } from '../runtime/supervision/drain.js';
import { leaderEvents } from '../runtime/supervision/leader-view.js';
import type { InboundConnection } from '../runtime/network/peer-server.js';
import type { Frame, PortName } from '../runtime/network/frames.js';
import type { NodeId } from '../raft/brands.js';
import { checkReply, checkRequest } from './foreign-data.js';
import type { LocalNode } from './local-node.js';
import { RequestForwarder } from './request-forwarder.js';
import type { FromReplica } from './supervisor-messages.js';
import { RequestMultiplexer, type Client } from './request-multiplexer.js';

type PortFrame = Extract<Frame, { type: 'port' }>;

interface PortsDeps {
  /** Whether `monitorAt` is set. The monitor needs every event, even if the service has no subscriber. */
  readonly isMonitored: boolean;
  /** The capacity of the data lane in the node's mailbox. */
  readonly laneSize: number;
  /** The election timeout, for which a starved replica may hold proposals back. */
  readonly timeoutMs: number;
  isStarved(): boolean;
  /** Sends a frame to a peer. Returns false if the peer is not connected. */
  ask(id: NodeId, frame: PortFrame): boolean;
  /** Posts to the service's thread. */
  post(message: FromReplica, ports: MessagePort[]): void;
  /** Receives the local node's events before they are forwarded to peers. */
  observe(batch: NodeEvents): void;
}

/** The local ports that stand in for a remote node. The main thread holds their other ends. */
interface Bridge {
  readonly ports: Readonly<Record<PortName, MessagePort>>;
  readonly forwarder: RequestForwarder;
}

export class Ports {
  readonly #deps: PortsDeps;
  /** Shares the node's current incarnation. Null while the node is not running. */
  #multiplexer: RequestMultiplexer | null = null;
  readonly #remoteClients = new Map<InboundConnection, Client>();
  /** The events that made this node the leader, for processes that connect later. */
  #leading: NodeEvents = [];
  readonly #bridges = new Map<NodeId, Bridge>();

  constructor(deps: PortsDeps) {
    this.#deps = deps;
  }

  /** Makes a new incarnation of the local node available to the local service and to peers. */
  handOut(node: LocalNode): void {
    const control = new MessageChannel();
    const requests = new MessageChannel();
    const events = new MessageChannel();
    const multiplexer = new RequestMultiplexer(node, this.#deps.laneSize);
    this.#multiplexer = multiplexer;
    this.#leading = [];
    const ports = { control: control.port2, requests: requests.port2 };
    const service: Client = { reply: (port, data) => ports[port].postMessage(data) };
    for (const port of ['control', 'requests'] as const)
      ports[port].on('message', (data: unknown) => multiplexer.ask(service, port, data));
    const toService = eventSinkOf(events.port2);
    const { isMonitored } = this.#deps;
    node.serve({
      events: {
        get hasListeners() {
          return isMonitored || toService.hasListeners;
        },
        post: (batch) => {
          if (this.#multiplexer !== multiplexer) return;
          toService.post(batch);
          this.#deps.observe(batch);
          this.#notifyRemoteClients(batch);
        },
      },
      reply: (replies) => multiplexer.reply(replies),
      close: () => {
        this.#multiplexer = null;
        requests.port2.close();
        events.port2.close();
      },
    });
    // The replies to the node's last calls precede this event.
    node.controlPort.once('close', () => control.port2.close());
    this.#postPorts(node.id, node.incarnation, [control.port1, requests.port1, events.port1]);
  }

  /** Returns the status of the local node, or null if it is not running. */
  async nodeStatus(): Promise<NodeStatus | null> {
    return await (this.#multiplexer?.status() ?? null);
  }

  /**
   * Forwards a reply or events from a remote node to the local service. Throws if the data is malformed.
   */
  reply(from: NodeId, { port, data }: PortFrame): void {
    checkReply(from, port, data);
    const bridge = this.#bridges.get(from);
    bridge?.ports[port].postMessage(data);
    if (port === 'requests') bridge?.forwarder.flush();
  }

  /** Forwards a peer's request to the local node. Throws if the request is malformed. */
  call(inbound: InboundConnection, { port, data }: PortFrame): void {
    if (port === 'events') return this.#subscribe(inbound);
    checkRequest(port, data);
    const client = this.#remoteClients.get(inbound);
    if (client === undefined) throw new Error('the peer sent a request before subscribing to events');
    this.#multiplexer?.ask(client, port, data);
  }

  /** Gives the local service ports to a remote node, which behave like those of a local one. */
  bridge(id: NodeId, incarnation: number): void {
    this.unbridge(id);
    const control = new MessageChannel();
    const requests = new MessageChannel();
    const events = new MessageChannel();
    const ports = { control: control.port2, requests: requests.port2, events: events.port2 };
    const forward = (port: PortName, data: unknown): void => {
      // A reply on a later connection could match the id of a new request.
      if (this.#bridges.get(id)?.ports !== ports) return;
      if (!this.#deps.ask(id, { type: 'port', port, data })) this.unbridge(id);
    };
    const { isStarved, timeoutMs: maxHoldMs } = this.#deps;
    const send = (batch: Requests): void => forward('requests', batch);
    const forwarder = new RequestForwarder({ loop: nodeEventLoop, maxHoldMs, isStarved, send });
    ports.control.on('message', (data: unknown) => forward('control', data));
    ports.requests.on('message', (first: Requests) => {
      const batches = [first];
      drain(ports.requests, (next: Requests) => batches.push(next));
      forwarder.forward(batches);
    });
    this.#bridges.set(id, { ports, forwarder });
    this.#deps.ask(id, { type: 'port', port: 'events', data: null });
    this.#postPorts(id, incarnation, [control.port1, requests.port1, events.port1]);
  }

  /** Closes the ports to a remote node, which fails the pending calls to it. */
  unbridge(id: NodeId): void {
    const bridge = this.#bridges.get(id);
    this.#bridges.delete(id);
    bridge?.forwarder.discard();
    for (const port of Object.values(bridge?.ports ?? {})) port.close();
  }

  close(): void {
    for (const id of this.#bridges.keys()) this.unbridge(id);
  }

  #notifyRemoteClients(batch: NodeEvents): void {
    const changes = batch.filter(({ type }) => leaderEvents.has(type));
    for (const event of changes) {
      if (event.type === 'elected') this.#leading = [event];
      else if (event.type === 'ready') this.#leading = [...this.#leading, event];
      else if (event.type === 'steppedDown' && event.from === 'leader') this.#leading = [];
    }
    if (changes.length > 0)
      for (const inbound of this.#remoteClients.keys()) inbound.send(eventFrame(changes));
  }

  /**
   * Registers a peer as a client of the local node, and subscribes it to leadership events. A peer may
   * subscribe repeatedly.
   */
  #subscribe(inbound: InboundConnection): void {
    if (this.#multiplexer !== null && this.#leading.length > 0) inbound.send(eventFrame(this.#leading));
    if (this.#remoteClients.has(inbound)) return;
    const client: Client = { reply: (port, data) => inbound.send({ type: 'port', port, data }) };
    this.#remoteClients.set(inbound, client);
    inbound.onEnd(() => {
      this.#remoteClients.delete(inbound);
      this.#multiplexer?.forget(client);
    });
  }

  #postPorts(
    node: NodeId,
    incarnation: number,
    ports: readonly [control: MessagePort, requests: MessagePort, events: MessagePort],
  ): void {
    const [controlPort, requestPort, eventPort] = ports;
    this.#deps.post({ type: 'incarnation', node, incarnation, controlPort, requestPort, eventPort }, [
      ...ports,
    ]);
  }
}

function eventFrame(data: NodeEvents): Frame {
  return { type: 'port', port: 'events', data };
}
