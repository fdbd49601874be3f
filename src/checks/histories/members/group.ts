/**
 * The processes of a group whose nodes are stores: how each starts, what its supervisor knows, and where its
 * messages go.
 */
import { asNodeId, type NodeId } from '../../../raft/brands.js';
import type { Configuration } from '../../../raft/configuration.js';
import { invariant } from '../../../raft/invariant.js';
import { configurationInForce, type ConfigurationInForce } from '../../../raft/log.js';
import type { Message } from '../../../raft/messages.js';
import { drawBetween } from '../../../raft/random.js';
import { storedConfiguration } from '../../../raft/replication/snapshots.js';
import type { PersistEffect } from '../../../raft/effects.js';
import { drawInt } from '../faults.js';
import type { SimulatedNode } from '../../../lab/core-simulator/node.js';
import { Services } from '../services.js';
import { allMembers, byNode } from '../../../lab/core-simulator/stores.js';
import type { World } from '../../../lab/core-simulator/world.js';
import { Connections, type Endpoint } from './connections.js';
import { drawForeignDisk } from './foreign.js';
import type { MemberSettings, Source } from './plan.js';
import type { Report } from './situations.js';

/** A process, and what its node has reported to its supervisor. */
interface Supervised extends Endpoint {
  /** The newest configuration that the node has written. */
  written: ConfigurationInForce;
  /**
   * Whether the process is still starting, so that its supervisor knows only the configuration read from
   * disk.
   */
  isStarting: boolean;
}

/** The maximum number of stores, which bounds the cost of a history. */
const maxStores = 16;

export class Group extends Services {
  /** The foreign stores, from a different group, that the operator has not added. */
  readonly foreign: Set<NodeId> = new Set();
  readonly #world: World;
  /** The simulated connections, or null if a message reaches any process with the recipient's name. */
  readonly #connections: Connections | null;
  readonly #report: Report;
  /** The process of each node, by the node's index. */
  readonly #supervised: Supervised[] = [];

  constructor(world: World, { network, farewellMs }: MemberSettings, report: Report) {
    super(world, world.options.core.electionTimeoutMs / 2);
    this.#world = world;
    this.#report = report;
    this.#connections = network === 'any' ? null : new Connections(world, farewellMs, report);
  }

  /**
   * Starts a process under this member name, or reuses the one on the removed store. Returns undefined if
   * `maxStores` is reached.
   */
  start(name: NodeId, source: Source): SimulatedNode | undefined {
    const world = this.#world;
    const namesakes = world.nodes.filter(({ state }) => state.id === name);
    const removed = namesakes.find((node) => !this.foreign.has(node.id) && this.#isRemoved(node));
    if (source === 'removed' && removed !== undefined) {
      world.restart(removed.id);
      return removed;
    }
    if (world.nodes.length >= maxStores) return undefined;
    const id = asNodeId(`${name}${namesakes.length + 1}`);
    if (source === 'foreign') {
      this.foreign.add(id);
      world.add(id, name, drawForeignDisk(world.random, name, id, world.options.configuration));
      this.#report('starts with a store of another history', world.node(id));
    } else world.add(id, name);
    return world.node(id);
  }

  /**
   * Returns the configuration that a process reports when asked to introduce itself, or undefined if it does
   * not reply.
   */
  introduce(node: SimulatedNode): Configuration | undefined {
    const { isStarting, members, process } = this.#supervisedOf(node);
    if (!process.isAlive || process.supervisor.isStalled) return undefined;
    if (isStarting) this.#report('is asked for its store while it starts', node);
    return members.configuration;
  }

  hangUp(node: SimulatedNode): void {
    this.#connections?.hangUp(this.#supervisedOf(node));
  }

  opened(node: SimulatedNode): void {
    const process = this.processOf(node);
    const members = storedConfiguration(node.state);
    const supervised = { process, members, peers: new Map(), written: members, isStarting: true };
    this.#supervised[node.index] = supervised;
    this.#connections?.join(supervised);
    const startMs = drawBetween(this.#world.random, 0, node.state.timeoutMs / 4);
    process.supervisor.after(startMs, () => {
      supervised.isStarting = false;
      if (node.suspended === null) supervised.written = configurationInForce(node.state.log);
      this.#learn(supervised, supervised.written);
    });
  }

  override written(node: SimulatedNode, write: PersistEffect): void {
    super.written(node, write);
    const supervised = this.#supervisedOf(node);
    const members = configurationInForce(node.state.log);
    if (members === supervised.written) return;
    supervised.written = members;
    if (!supervised.isStarting) supervised.process.supervisor.soon(() => this.#learn(supervised, members));
  }

  /**
   * Routes a message. Without simulated connections, most messages reach all processes with the recipient's
   * name, and the rest reach one of them.
   */
  route(node: SimulatedNode, { to }: Message): readonly SimulatedNode[] {
    if (this.#connections !== null) return this.#connections.route(this.#supervisedOf(node), to);
    const { nodes, random } = this.#world;
    const running = nodes.filter(({ state, up }) => up && state.id === to);
    if (running.length <= 1 || drawInt(random, 8) > 0) return running;
    const at = drawInt(random, running.length);
    return running.slice(at, at + 1);
  }

  reaches(sender: SimulatedNode, node: SimulatedNode, sentNs: number): boolean {
    return this.#connections?.reaches(sender, this.#supervisedOf(node), sentNs) ?? true;
  }

  override receive(node: SimulatedNode, message: Message): void {
    if (message.toStore !== undefined && message.toStore !== node.id)
      this.#report('gets a message for another store', node);
    super.receive(node, message);
  }

  protected tick(): void {
    this.#connections?.maintain();
  }

  #learn(supervised: Supervised, members: ConfigurationInForce): void {
    if (supervised.members === members) return;
    supervised.members = members;
    this.#connections?.applyMembers(supervised);
  }

  /** Whether the store has taken part in the group but is no longer in the leader's configuration. */
  #isRemoved({ id, disk }: SimulatedNode): boolean {
    const leader = this.#world.leader();
    if (leader === undefined || disk.hardState.currentTerm === 0 || disk.hardState.lost === true)
      return false;
    return !allMembers(byNode(configurationInForce(leader.state.log).configuration)).includes(id);
  }

  #supervisedOf({ id, index }: SimulatedNode): Supervised {
    const supervised = this.#supervised[index];
    invariant(supervised !== undefined, () => `${id} has not started`);
    return supervised;
  }
}
