/**
 * Replicas in virtual time. Adds a liveness check to the checks of `Services`: whenever a quorum is healthy,
 * some service must soon act as leader.
 */
import { coreOptions } from '../../base/options/core-options.js';
import { isQuorum } from '../../raft/ballot.js';
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import type { ProcessFault } from './faults.js';
import type { SimulatedNode } from '../../lab/core-simulator/node.js';
import type { SimulatedProcess } from './process.js';
import { SafetyViolation } from '../oracles/violation.js';
import { Services } from './services.js';
import type { World } from '../../lab/core-simulator/world.js';

/** The interval of the liveness check. */
const checkIntervalMs = 20;

/**
 * Once a quorum is healthy, a service must act within this multiple of the longest lease plus the election
 * jitter, and the wait for the longest claim.
 */
const livenessFactor = 6;

export class Replicas extends Services {
  readonly #world: World;
  /** Each configuration that was relevant while no service acted, with the last time at which it was. */
  readonly #countedMs = new Map<Configuration, number>();
  #lastActedMs = 0;
  #longestPromiseMs = 0;
  #longestClaimMs = 0;
  /** The last time at which each node was unhealthy. `#cutMs` holds the same for each link. */
  readonly #unhealthyMs: number[] = [];
  readonly #cutMs: number[][] = [];

  constructor(world: World) {
    super(world, checkIntervalMs);
    this.#world = world;
  }

  opened({ index }: SimulatedNode): void {
    this.#unhealthyMs[index] = this.#world.nowMs;
  }

  injectFault(fault: ProcessFault, id: NodeId): void {
    const node = this.#world.node(id);
    if (!node.up) return;
    switch (fault.type) {
      case 'redeploy':
        this.#world.crash(id);
        return this.#world.restart(
          id,
          coreOptions({ electionTimeoutMs: fault.timeoutMs, priorities: node.state.options.priorities }),
        );
      default:
        this.injectServiceFault(fault, node);
    }
  }

  protected tick(): void {
    const { nowMs, nodes, options } = this.#world;
    this.#lastActedMs = Math.max(this.#lastActedMs, this.begunMs);
    if (this.processes.some((process) => process.acts || isWaitedFor(process))) this.#lastActedMs = nowMs;
    else
      for (const configuration of configurationsThatCount(nodes)) this.#countedMs.set(configuration, nowMs);
    for (const node of nodes) {
      this.#longestPromiseMs = Math.max(
        this.#longestPromiseMs,
        node.state.timeoutMs,
        node.disk.hardState.promiseMs ?? 0,
      );
      this.#longestClaimMs = Math.max(this.#longestClaimMs, node.state.service.leaseMs ?? 0);
      if (!this.#isHealthy(node)) this.#unhealthyMs[node.index] = nowMs;
      const cuts = (this.#cutMs[node.index] ??= []);
      for (const peer of nodes)
        if (peer !== node && !this.#world.isGood(node, peer)) cuts[peer.index] = nowMs;
    }
    const electionsMs = livenessFactor * (this.#longestPromiseMs + options.core.electionJitterMs);
    const sinceMs = nowMs - electionsMs - this.#longestClaimMs;
    if (this.#lastActedMs > sinceMs) return;
    const healthy = this.#quorumHealthySince(sinceMs);
    if (healthy === null) return;
    throw new SafetyViolation(
      'service liveness',
      `${healthy.join(' ')} have been healthy since ${sinceMs} ms, but no service has acted as leader since ${this.#lastActedMs} ms`,
    );
  }

  #isHealthy(node: SimulatedNode): boolean {
    const { up, state, stalledUntilNs, diskStalledUntilNs, failingDisk } = node;
    if (!up || !state.participating || failingDisk || this.processOf(node).service.isStalled) return false;
    return stalledUntilNs === 0 && diskStalledUntilNs <= this.#world.nowNs;
  }

  /**
   * Returns nodes that have been healthy and connected since `sinceMs` and form a quorum of every
   * configuration relevant since then, or null.
   */
  #quorumHealthySince(sinceMs: number): readonly NodeId[] | null {
    const { nodes } = this.#world;
    const configurations = [...this.#countedMs].flatMap(([each, atMs]) => (atMs >= sinceMs ? [each] : []));
    for (let set = 1; set < 2 ** nodes.length; set += 1) {
      const members = nodes.filter(({ index }) => ((set >> index) & 1) === 1);
      const isConnected = members.every(({ index }) =>
        members.every((peer) => (this.#cutMs[index]?.[peer.index] ?? 0) <= sinceMs),
      );
      if (!isConnected || members.some(({ index }) => (this.#unhealthyMs[index] ?? 0) > sinceMs)) continue;
      const ids = members.map(({ id }) => id);
      if (configurations.every((configuration) => isQuorum(configuration, ids))) return ids;
    }
    return null;
  }
}

/**
 * Whether a leader is deliberately keeping leadership while its service is blocked or shutting down, which
 * its options limit in time.
 */
function isWaitedFor({ isAlive, node, service, supervisor, will }: SimulatedProcess): boolean {
  return (
    isAlive &&
    node.state.role === 'leader' &&
    !supervisor.isStalled &&
    (service.isStalled || will === 'shuttingDown')
  );
}

/** Returns the last committed configuration and all later ones in any node's log. */
function configurationsThatCount(nodes: readonly SimulatedNode[]): readonly Configuration[] {
  const [first] = nodes.toSorted((a, b) => b.state.commitIndex - a.state.commitIndex);
  const committed = first?.state.commitIndex ?? 0;
  const all = nodes.flatMap(({ state }) => state.log.configurations);
  const later = all.filter(({ position }) => position.index > committed);
  const last = first?.state.log.configurations.findLast(({ position }) => position.index <= committed);
  return [...(last === undefined ? [] : [last]), ...later].map(({ configuration }) => configuration);
}
