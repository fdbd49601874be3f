/**
 * Replicas in virtual time: each node of a world in a process of its own, with the very code that decides for how long its service may
 * act as leader. Checks what a service relies on: never two that act, terms that only rise, and that somebody acts soon whenever
 * enough of them are well.
 */
import type { Mandate } from '../mandate/mandates.js';
import { coreOptions } from '../options.js';
import { isQuorum } from '../raft/ballot.js';
import type { NodeId } from '../raft/brands.js';
import type { Configuration } from '../raft/configuration.js';
import type { ObserveEffect } from '../raft/effects.js';
import type { Input } from '../raft/inputs.js';
import { unreachable } from '../raft/invariant.js';
import { configurationInForce } from '../raft/log.js';
import type { Message } from '../raft/messages.js';
import { Agenda, type Run } from './agenda.js';
import type { ProcessFault } from './faults.js';
import type { SimulatedNode } from './node.js';
import { SimulatedProcess } from './process.js';
import { SafetyViolation } from './safety.js';
import type { Gate, World } from './world.js';

/** How often is looked whether somebody acts. */
const lookMs = 20;

/** Within so many of the longest promises, each with the election jitter, somebody has to act once a quorum is well. */
const patience = 6;

export class Replicas implements Gate {
  /** The first release is not safe as the only voter. */
  readonly leastVoters: number;
  readonly #world: World;
  readonly #agenda: Agenda;
  readonly #isUpgrade: boolean;
  readonly #upgraded = new Set<NodeId>();
  readonly #processes: SimulatedProcess[] = [];
  /** Each configuration that has counted while nobody acted, and when the last time. */
  readonly #countedMs = new Map<Configuration, number>();
  #lastTerm = 0;
  #lastActedMs = 0;
  #longestPromiseMs = 0;
  /** When each node was not well the last time, and when its link to each other one. */
  readonly #unwellMs: number[] = [];
  readonly #cutMs: number[][] = [];

  /** @param isUpgrade all begin with the first release */
  constructor(world: World, isUpgrade: boolean) {
    this.#world = world;
    this.#isUpgrade = isUpgrade;
    this.leastVoters = isUpgrade ? 2 : 1;
    const agenda = new Agenda(world);
    this.#agenda = agenda;
    const look = (): void => {
      this.#look();
      agenda.at(world.nowMs + lookMs, look);
    };
    agenda.at(lookMs, look);
  }

  /** Lets the world run, with all processes. */
  get run(): Run {
    return this.#agenda.run;
  }

  tellsPromises(id: NodeId): boolean {
    return !this.#isUpgrade || this.#upgraded.has(id);
  }

  stepped(node: SimulatedNode, input: Input): void {
    if (input.type === 'start') this.processOf(node).tellMembers();
  }

  written(node: SimulatedNode): void {
    this.processOf(node).tellMembers();
  }

  observed(node: SimulatedNode, { event }: ObserveEffect): void {
    const { authority, supervisor } = this.processOf(node);
    if (event.type === 'ready' || event.type === 'steppedDown')
      supervisor.soon(() => authority.observe(event));
    if (
      event.type === 'handedOver' &&
      !configurationInForce(node.state.log).configuration.voters.includes(event.to)
    )
      throw new SafetyViolation('hand-over', `${node.id} hands over to ${event.to}, which is no voter`);
  }

  letOut(node: SimulatedNode, message: Message): boolean {
    return this.processOf(node).letOut(message);
  }

  letIn(node: SimulatedNode, message: Message): Message {
    const process = this.processOf(node);
    const read = process.isOld ? withoutNewFields(message) : message;
    process.see(read);
    return read;
  }

  strike(fault: ProcessFault, id: NodeId): void {
    const node = this.#world.node(id);
    if (!node.up) return;
    const process = this.processOf(node);
    const { mandates, service, supervisor } = process;
    switch (fault.type) {
      case 'freeze':
        for (const thread of [service, supervisor]) thread.stand(fault.forMs);
        return this.#world.stall(id, fault.forMs);
      case 'sleep':
        return this.#world.suspend(id, fault.forMs);
      case 'block':
        return service.stand(fault.forMs);
      case 'windUp':
      case 'fail':
        return process[fault.type](fault.forMs);
      case 'setClock':
        // A sleep can't be found where the calendar is set back by just as much between the same two looks.
        process.aheadMs += process.acts ? fault.byMs : Math.abs(fault.byMs);
        if (process.acts) mandates.current?.isCurrent();
        return;
      case 'redeploy':
        this.#world.crash(id);
        return this.#world.restart(
          id,
          coreOptions({ electionTimeoutMs: fault.timeoutMs, priorities: node.state.options.priorities }),
        );
      case 'switchVersion':
        this.#world.crash(id);
        // The first release would keep no more of an adaptive promise than its least timeout.
        if (node.state.gaps !== null || !this.#upgraded.delete(id)) this.#upgraded.add(id);
        return this.#world.restart(id);
      default:
        unreachable(fault);
    }
  }

  /** The process of a node that is up. */
  processOf(node: SimulatedNode): SimulatedProcess {
    const known = this.#processes[node.index];
    if (known?.life === node.life) return known;
    const process = new SimulatedProcess(this.#world, this.#agenda, node, (mandate) =>
      this.#checkBegun(node, mandate),
    );
    this.#processes[node.index] = process;
    this.#unwellMs[node.index] = this.#world.nowMs;
    return process;
  }

  #checkBegun(node: SimulatedNode, { term }: Mandate): void {
    const { id } = node;
    if (term <= this.#lastTerm)
      throw new SafetyViolation('fencing token', `${id} acts in term ${term} after term ${this.#lastTerm}`);
    this.#lastTerm = term;
    this.#lastActedMs = this.#world.nowMs;
    this.#checkAlone();
  }

  /** Nobody acts in an earlier term than the last that has begun. */
  #checkAlone(): void {
    for (const {
      acts,
      mandates: { current },
      node,
      sleptNs,
    } of this.#processes) {
      if (!acts || current === null || current.term === this.#lastTerm) continue;
      // A machine that wakes up finds out when it looks at its clock.
      if (node.sleptNs !== sleptNs && !current.isCurrent()) continue;
      throw new SafetyViolation(
        'two leaders',
        `${node.id} acts in term ${current.term}, and another one in ${this.#lastTerm}`,
      );
    }
  }

  #look(): void {
    const { nowMs, nodes, options } = this.#world;
    this.#checkAlone();
    if (this.#processes.some((process) => process.acts || isWaitedFor(process))) this.#lastActedMs = nowMs;
    else
      for (const configuration of configurationsThatCount(nodes)) this.#countedMs.set(configuration, nowMs);
    for (const node of nodes) {
      this.#longestPromiseMs = Math.max(
        this.#longestPromiseMs,
        node.state.timeoutMs,
        node.disk.hardState.promiseMs ?? 0,
      );
      if (!this.#isWell(node)) this.#unwellMs[node.index] = nowMs;
      const cuts = (this.#cutMs[node.index] ??= []);
      for (const peer of nodes)
        if (peer !== node && !this.#world.isGood(node, peer)) cuts[peer.index] = nowMs;
    }
    const sinceMs = nowMs - patience * (this.#longestPromiseMs + options.core.electionJitterMs);
    if (this.#lastActedMs > sinceMs) return;
    const well = this.#quorumWellSince(sinceMs);
    if (well === null) return;
    throw new SafetyViolation(
      'somebody acts',
      `${well.join(' ')} have been well since ${sinceMs} ms, and nobody has acted since ${this.#lastActedMs} ms`,
    );
  }

  #isWell(node: SimulatedNode): boolean {
    const { up, state, stalledUntilNs, diskStalledUntilNs, failingDisk } = node;
    if (!up || !state.participating || failingDisk || this.processOf(node).service.stands) return false;
    return stalledUntilNs === 0 && diskStalledUntilNs <= this.#world.nowNs;
  }

  /** Nodes that have been well since then, have reached each other, and are a quorum of every configuration that has counted since. */
  #quorumWellSince(sinceMs: number): readonly NodeId[] | null {
    const { nodes } = this.#world;
    const configurations = [...this.#countedMs].flatMap(([each, atMs]) => (atMs >= sinceMs ? [each] : []));
    for (let set = 1; set < 2 ** nodes.length; set += 1) {
      const members = nodes.filter(({ index }) => ((set >> index) & 1) === 1);
      const isConnected = members.every(({ index }) =>
        members.every((peer) => (this.#cutMs[index]?.[peer.index] ?? 0) <= sinceMs),
      );
      if (!isConnected || members.some(({ index }) => (this.#unwellMs[index] ?? 0) > sinceMs)) continue;
      const ids = members.map(({ id }) => id);
      if (configurations.every((configuration) => isQuorum(configuration, ids))) return ids;
    }
    return null;
  }
}

/** A leader whose service blocks or winds up keeps its place on purpose, for a time that its options bound. */
function isWaitedFor({ isAlive, node, service, supervisor, will }: SimulatedProcess): boolean {
  return (
    isAlive && node.state.role === 'leader' && !supervisor.stands && (service.stands || will === 'windsUp')
  );
}

/** A message as the first release reads it. */
function withoutNewFields(message: Message): Message {
  if (message.type !== 'appendEntriesReply') return message;
  const { isWilling: _isWilling, promiseMs: _promiseMs, ...known } = message;
  return known;
}

/** The last one that is committed, and those that a log has behind it. */
function configurationsThatCount(nodes: readonly SimulatedNode[]): readonly Configuration[] {
  const [first] = nodes.toSorted((a, b) => b.state.commitIndex - a.state.commitIndex);
  const committed = first?.state.commitIndex ?? 0;
  const all = nodes.flatMap(({ state }) => state.log.configurations);
  const later = all.filter(({ position }) => position.index > committed);
  const last = first?.state.log.configurations.findLast(({ position }) => position.index <= committed);
  return [...(last === undefined ? [] : [last]), ...later].map(({ configuration }) => configuration);
}
