/**
 * The connections between simulated processes. Like `Network`, each process connects to the members that it
 * knows, and connects back to any process that connects to it. The production rules in `refusal.ts` and
 * `admission.ts` decide which connections open and close. There are no addresses: a connection attempt
 * reaches any running process with the member's name.
 */
import { isSuperseded, refuseDuplicate } from '../../../runtime/network/admission.js';
import type { Hello } from '../../../runtime/network/hello.js';
import { refuse } from '../../../runtime/network/refusal.js';
import type { NodeId } from '../../../raft/brands.js';
import type { ConfigurationInForce } from '../../../raft/log.js';
import { drawBetween } from '../../../raft/random.js';
import { drawInt } from '../faults.js';
import type { SimulatedNode } from '../../../lab/core-simulator/node.js';
import type { SimulatedProcess } from '../process.js';
import { allMembers, nodeNamed } from '../../../lab/core-simulator/stores.js';
import type { World } from '../../../lab/core-simulator/world.js';
import { firstNames, maxVoters, placeOf } from './plan.js';
import type { Report } from './situations.js';

/** The supervisor of one process, as the network sees it. */
export interface Endpoint {
  readonly process: SimulatedProcess;
  /** The newest configuration that the supervisor has learned. */
  members: ConfigurationInForce;
  /** The endpoint's peers, by member name. */
  readonly peers: Map<NodeId, Peer>;
}

/** An endpoint's connection state for one other member name. */
interface Peer {
  /** The newest handshake from the store that was last accepted. */
  hello: Hello | undefined;
  inbound: Connection | null;
  outbound: Connection | null;
  isCalling: boolean;
  /** The time at which a removed member is disconnected, or null if the peer has not been removed. */
  leavesMs: number | null;
}

/** A one-way connection that carries messages from its caller to its callee. */
interface Connection {
  readonly caller: Endpoint;
  readonly callee: Endpoint;
  readonly begunNs: number;
}

export class Connections {
  readonly #world: World;
  readonly #farewellMs: number;
  readonly #report: Report;
  #endpoints: Endpoint[] = [];

  constructor(world: World, farewellMs: number, report: Report) {
    this.#world = world;
    this.#farewellMs = farewellMs;
    this.#report = report;
  }

  /** Registers a process that has started. */
  join(endpoint: Endpoint): void {
    this.#endpoints.push(endpoint);
    this.applyMembers(endpoint);
  }

  /**
   * Opens and closes an endpoint's connections to match its configuration. Call this whenever its `members`
   * changes.
   */
  applyMembers(endpoint: Endpoint): void {
    const { members, peers, process } = endpoint;
    const names = allMembers(members.configuration);
    for (const name of names.length > 0 ? names : firstNames(maxVoters))
      if (name !== process.node.state.id) peerOf(endpoint, name);
    for (const [name, peer] of peers) {
      const connected = connectedHello(peer);
      if (connected !== undefined && isSuperseded(connected, members)) {
        this.#report('drops a store that its configuration has replaced', process.node);
        disconnect(peer);
      }
      if (names.length === 0 || names.includes(name)) peer.leavesMs = null;
      else peer.leavesMs ??= this.#world.nowMs + this.#farewellMs;
      this.#call(endpoint, name, peer);
    }
  }

  /**
   * Closes the connections of dead processes and removed members, and reconnects where a connection is
   * missing. Called periodically.
   */
  maintain(): void {
    this.#endpoints = this.#endpoints.filter(({ process }) => process.isAlive);
    for (const endpoint of this.#endpoints) {
      for (const [name, peer] of endpoint.peers) {
        if (peer.inbound?.caller.process.isAlive === false) end(peer.inbound);
        if (peer.outbound?.callee.process.isAlive === false) end(peer.outbound);
        if (peer.leavesMs === null || peer.leavesMs > this.#world.nowMs) {
          this.#call(endpoint, name, peer);
          continue;
        }
        if (connectedHello(peer) !== undefined)
          this.#report('disconnects a removed member after notifying it', endpoint.process.node);
        disconnect(peer);
        endpoint.peers.delete(name);
      }
    }
  }

  hangUp({ peers }: Endpoint): void {
    for (const peer of peers.values()) disconnect(peer);
  }

  /** Returns the node that receives the endpoint's messages for this member name, if any. */
  route({ peers }: Endpoint, name: NodeId): SimulatedNode[] {
    const callee = peers.get(name)?.outbound?.callee;
    return callee === undefined ? [] : [callee.process.node];
  }

  /** Whether the sender's connection to this endpoint has been open since `sentNs`. */
  reaches(sender: SimulatedNode, { peers }: Endpoint, sentNs: number): boolean {
    const connection = peers.get(sender.state.id)?.inbound;
    return connection?.caller.process.node === sender && connection.begunNs <= sentNs;
  }

  /**
   * Connects to a member. The callee validates the caller's handshake, and then the caller validates the
   * callee's. Either may be stale on arrival.
   */
  #call(caller: Endpoint, name: NodeId, peer: Peer): void {
    if (peer.outbound !== null || peer.isCalling) return;
    const callee = this.#find(caller, name, peer);
    if (callee === undefined) return;
    peer.isCalling = true;
    const hello = helloOf(caller);
    const delayMs = drawBetween(this.#world.random, 1, 5);
    caller.process.supervisor.after(delayMs, () => {
      const connection = this.#accept(caller, callee, hello);
      peer.isCalling = connection !== null;
      if (connection === null) return;
      const reply = helloOf(callee);
      caller.process.supervisor.after(delayMs, () => {
        peer.isCalling = false;
        if (callee.peers.get(hello.id)?.inbound !== connection) return;
        if (caller.peers.get(name) === peer && this.#admit(caller, reply)) peer.outbound = connection;
        else end(connection);
      });
    });
  }

  /**
   * Picks the process that a connection attempt reaches: usually the connected or configured store, and
   * sometimes any store with that name.
   */
  #find({ members }: Endpoint, name: NodeId, peer: Peer): Endpoint | undefined {
    const { random } = this.#world;
    const running = this.#endpoints.filter(
      ({ process }) => process.node.state.id === name && process.isAlive,
    );
    if (running.length <= 1) return running[0];
    const likeliest = connectedHello(peer)?.store ?? nodeNamed(members.configuration, name);
    const found =
      drawInt(random, 4) === 0 ? undefined : running.find(({ process }) => process.node.id === likeliest);
    return found ?? running[drawInt(random, running.length)];
  }

  #accept(caller: Endpoint, callee: Endpoint, hello: Hello): Connection | null {
    const { isAlive, node, supervisor } = callee.process;
    if (!isAlive || supervisor.isStalled || !this.#world.isLinked(caller.process.node, node)) return null;
    if (!this.#admit(callee, hello)) return null;
    const peer = peerOf(callee, hello.id);
    if (peer.inbound !== null) end(peer.inbound);
    const connection = { caller, callee, begunNs: this.#world.nowNs };
    peer.inbound = connection;
    this.#call(callee, hello.id, peer);
    return connection;
  }

  /**
   * Validates a handshake. If it is accepted, closes the connections to any other store or earlier process
   * with that name.
   */
  #admit(endpoint: Endpoint, hello: Hello): boolean {
    const { node } = endpoint.process;
    if (refuse(hello, node.state, endpoint.members, null) !== null) {
      this.#report('refuses a connection', node);
      return false;
    }
    const peer = peerOf(endpoint, hello.id);
    const connected = connectedHello(peer);
    if (refuseDuplicate(hello, connected) !== null) {
      this.#report('refuses a second store of a connected name', node);
      return false;
    }
    if (connected !== undefined && connected.store !== hello.store)
      this.#report('drops a connected store for a newer one', node);
    if (connected?.store !== hello.store || connected.incarnation !== hello.incarnation) disconnect(peer);
    peer.hello = hello;
    return true;
  }
}

function helloOf({ process: { node }, members }: Endpoint): Hello {
  const { group, id, incarnation } = node.state;
  const { address, store } = placeOf(node.id);
  return { group, id, address, store, incarnation, configured: members.position };
}

function peerOf({ peers }: Endpoint, name: NodeId): Peer {
  const known = peers.get(name);
  if (known !== undefined) return known;
  const peer = { hello: undefined, inbound: null, outbound: null, isCalling: false, leavesMs: null };
  peers.set(name, peer);
  return peer;
}

function connectedHello({ hello, inbound, outbound }: Peer): Hello | undefined {
  return inbound === null && outbound === null ? undefined : hello;
}

function disconnect({ inbound, outbound }: Peer): void {
  if (inbound !== null) end(inbound);
  if (outbound !== null) end(outbound);
}

function end(connection: Connection): void {
  const { caller, callee } = connection;
  const calling = caller.peers.get(callee.process.node.state.id);
  if (calling?.outbound === connection) calling.outbound = null;
  const called = callee.peers.get(caller.process.node.state.id);
  if (called?.inbound === connection) called.inbound = null;
}
