/**
 * A history of the `members` profile: the fault phase, and the recovery phase in which every configured store
 * must follow the leader.
 */
import type { Configuration } from '../../../raft/configuration.js';
import { configurationInForce, lastIndexOf } from '../../../raft/log.js';
import { longestTimeout } from '../../../raft/options.js';
import { drawBetween } from '../../../raft/random.js';
import type { Run } from '../scheduler.js';
import { injectFault, type Fault, type Target } from '../faults.js';
import type { SimulatedNode } from '../../../lab/core-simulator/node.js';
import { type SafetyChecker } from '../../oracles/safety.js';
import { SafetyViolation } from '../../oracles/violation.js';
import { livenessProbe } from '../../../lab/core-simulator/settled.js';
import { allMembers, byNode } from '../../../lab/core-simulator/stores.js';
import { joinObservers, type WorldObserver } from '../../../lab/core-simulator/observer.js';
import { World } from '../../../lab/core-simulator/world.js';
import type { WorldOptions } from '../../../lab/core-simulator/world-options.js';
import { Group } from './group.js';
import { Operator } from './operator.js';
import { firstTerm, type MemberFault, type MemberSettings } from './plan.js';
import { reportEvent, reportFault, type Report, type SituationObserver } from './situations.js';

export class MemberHistory {
  readonly world: World;
  readonly run: Run;
  readonly steps: number;
  readonly slowness = 8;
  #group!: Group;
  #operator!: Operator;
  readonly #checker: SafetyChecker;
  readonly #report: Report;

  constructor(
    options: WorldOptions,
    settings: MemberSettings,
    checker: SafetyChecker,
    observer: WorldObserver,
    { met = () => {} }: SituationObserver,
  ) {
    this.steps = settings.steps;
    this.#checker = checker;
    this.#report = met;
    this.world = new World(options, joinObservers([observer, this.#observer()]), (world) => {
      this.#group = new Group(world, settings, met);
      this.#operator = new Operator(world, this.#group, (fault, node) => this.#inject(fault, node), met);
      return this.#group;
    });
    this.run = this.#group.run;
  }

  /** Injects a fault of the plan, and schedules its end. */
  injectFault(fault: Fault | MemberFault): null {
    const { nodes } = this.world;
    const running = nodes.filter(({ up }) => up);
    const at = 'node' in fault && fault.node !== 'leader' ? fault.node : 0;
    const node = running[at % running.length];
    if (node !== undefined) this.#inject(fault, node);
    return null;
  }

  /**
   * Ends the faults and starts the stores that a configuration may still need. Replaced and wiped processes
   * keep running.
   * @throws SafetyViolation unless, within the time limit, a service acts as leader and every store in its
   * configuration applies a new write
   */
  recover(): void {
    const { world } = this;
    const { core } = world.options;
    this.#operator.stop();
    world.heal();
    // Remove the foreign stores that the network cannot reject. One with later terms looks like a member with
    // a newer configuration. One from before a recovery is stopped by `Generations`, which is not simulated.
    for (const id of this.#group.foreign) {
      const isLater = configurationInForce(world.node(id).state.log).position.term > firstTerm;
      if (isLater || world.options.configuration.generation !== undefined) world.remove(id);
    }
    const boundMs = 40 * (longestTimeout(core) + core.electionJitterMs);
    for (const endMs = world.nowMs + boundMs; world.nowMs < endMs;) {
      for (const configuration of this.#configurationsThatCount())
        for (const id of allMembers(byNode(configuration))) world.restart(id);
      const leader = world.leader();
      if (leader !== undefined && !leader.machine.registers.has(livenessProbe.write))
        world.propose(leader.id, livenessProbe);
      this.run(core.heartbeatMs);
      if (this.#laggards()?.length === 0) return;
    }
    const laggards = this.#laggards()?.join(' ');
    const what =
      laggards === undefined ? 'no service acts as leader' : `the members ${laggards} have not caught up`;
    throw new SafetyViolation('liveness', `${what} ${boundMs} ms after the last fault`);
  }

  /**
   * Injects a fault.
   * @param given the node to inject it into, unless the fault targets the leader
   */
  #inject(fault: Fault | MemberFault, given: SimulatedNode): void {
    const { world } = this;
    const { scheduler } = this.#group;
    const target: Target = 'node' in fault ? fault.node : 0;
    const node = (target === 'leader' ? world.leader() : undefined) ?? given;
    reportFault(world, node, fault.type, this.#report);
    switch (fault.type) {
      case 'replace':
      case 'remove':
      case 'add':
        return this.#operator.begin(fault);
      case 'impersonate':
        return this.#impersonate(fault, node);
      case 'hangUp':
        return this.#group.hangUp(node);
      case 'handOver': {
        const leader = world.leader();
        if (leader !== undefined) world.transfer(leader.id, leader === node ? null : node.state.id);
        return;
      }
      case 'freeze':
      case 'block':
      case 'windUp':
        if (node.up) this.#group.injectServiceFault(fault, node);
        return;
      case 'isolate':
      case 'partition':
      case 'degrade': {
        const forMs = world.options.core.electionTimeoutMs * drawBetween(world.random, 0.5, 4);
        scheduler.at(world.nowMs + forMs, () => world.heal());
        break;
      }
      default:
    }
    const ending = injectFault(world, 'node' in fault ? { ...fault, node: node.index } : fault);
    if (ending !== null) scheduler.at(world.nowMs + ending.afterMs, ending.end);
  }

  #impersonate({ source, stops }: Extract<MemberFault, { type: 'impersonate' }>, node: SimulatedNode): void {
    const { world } = this;
    const started = this.#group.start(node.state.id, source);
    if (started === undefined || started === node) return;
    if (started.state.currentTerm === 0)
      this.#report('starts with an empty store that is never added', started);
    this.#operator.noteStarted(started);
    if (!stops) return;
    world.crash(node.id);
    this.#group.scheduler.at(world.nowMs + 6 * world.options.core.electionTimeoutMs, () =>
      world.restart(node.id),
    );
  }

  /**
   * Returns an observer that runs the safety checks, skipping each foreign store until the operator adds it.
   */
  #observer(): WorldObserver {
    const checks = this.#checker.observer();
    const isChecked = ({ id }: SimulatedNode): boolean => !this.#group.foreign.has(id);
    return {
      stepped: (node, input, time, effects) => {
        if (isChecked(node)) checks.stepped(node, input, time, effects);
      },
      observed: (node, effect, nowMs) => {
        if (!isChecked(node)) return;
        const { event } = effect;
        reportEvent(this.world, node, event, this.#report);
        if (event.type === 'configurationInForce') this.#operator.configured(node, event.configuration);
        if (event.type === 'storeLost') this.#checkLeaving(node);
        else checks.observed(node, effect, nowMs);
      },
      written: (node, write, nowMs) => {
        if (isChecked(node)) checks.written(node, write, nowMs);
        this.#operator.written(node);
      },
      replied: (node, requestId, outcome, nowMs) => {
        checks.replied(node, requestId, outcome, nowMs);
        this.#operator.replied(requestId, outcome);
      },
      sent: (node, message, nowMs) => {
        // Skip a store that accepted another store's messages: such a heartbeat can refer to entries that
        // this store is still writing.
        if (isChecked(node)) checks.sent(node, message, nowMs);
      },
    };
  }

  /** Simulated stores never lose data, so no node may report `storeLost`. */
  #checkLeaving({ id }: SimulatedNode): void {
    throw new SafetyViolation(
      'sound store',
      `${id} left the group permanently although its store lost nothing`,
    );
  }

  /** The last committed configuration, and all later ones that a log holds. */
  #configurationsThatCount(): Configuration[] {
    const last = this.#checker.committed.findLast(({ payload }) => payload.type === 'configuration');
    const committed =
      last?.payload.type === 'configuration' ? last.payload.configuration : this.world.options.configuration;
    const later = this.world.nodes
      .filter(({ id }) => !this.#group.foreign.has(id))
      .flatMap(({ state }) => state.log.configurations)
      .filter(({ position }) => position.index > (last?.index ?? 0));
    return [committed, ...later.map(({ configuration }) => configuration)];
  }

  /**
   * Returns the stores in the leader's configuration that have not caught up with it, or undefined if no
   * service acts as leader.
   */
  #laggards(): string[] | undefined {
    const leader = this.world.leader();
    if (leader === undefined || !this.#group.processOf(leader).acts) return undefined;
    const { currentTerm, id: name, log } = leader.state;
    return allMembers(byNode(configurationInForce(log).configuration)).filter((id) => {
      const { disk, machine, state, up } = this.world.node(id);
      if (disk.hardState.lost === true) return false;
      const follows = up && state.leaderId === name && state.currentTerm === currentTerm;
      return !follows || state.commitIndex < lastIndexOf(log) || !machine.registers.has(livenessProbe.write);
    });
  }
}
