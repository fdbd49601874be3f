/**
 * Gives each node of a world its own simulated process, which runs the production lease code. Checks that two
 * services never act as leader at the same time, that their terms only increase, and that their
 * writes enter the log only in their own terms.
 */
import { isLeaseEvent } from '../../runtime/lease/lease-manager.js';
import type { Lease } from '../../runtime/lease/service-lease.js';
import type { ObserveEffect, PersistEffect } from '../../raft/effects.js';
import type { Input } from '../../raft/inputs.js';
import { unreachable } from '../../raft/invariant.js';
import { configurationInForce } from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import { drawBetween } from '../../raft/random.js';
import type { Term } from '../../raft/brands.js';
import { Scheduler, type Run } from './scheduler.js';
import { pick, type ServiceFault } from './faults.js';
import type { SimulatedNode } from '../../lab/core-simulator/node.js';
import { SimulatedProcess } from './process.js';
import { SafetyViolation } from '../oracles/violation.js';
import type { Interceptor } from '../../lab/core-simulator/observer.js';
import type { World } from '../../lab/core-simulator/world.js';
import { isRecord } from '../../base/guards.js';

export abstract class Services implements Interceptor {
  readonly scheduler: Scheduler;
  /** The newest process of each node, by the node's index. */
  protected readonly processes: SimulatedProcess[] = [];
  /** The last time at which a service started acting as leader. */
  protected begunMs = 0;
  readonly #world: World;
  #lastTerm = 0;
  /** The term of each process's latest job. */
  readonly #jobTerms = new Map<SimulatedProcess, Term>();

  /** @param tickMs the interval at which `tick` is called */
  constructor(world: World, tickMs: number) {
    this.#world = world;
    this.scheduler = new Scheduler(world);
    const tick = (): void => {
      this.#checkSingleLeader();
      this.tick();
      this.scheduler.at(world.nowMs + tickMs, tick);
    };
    this.scheduler.at(tickMs, tick);
  }

  /** The periodic work of a subclass. */
  protected abstract tick(): void;

  /** Runs the world together with all its processes. */
  get run(): Run {
    return this.scheduler.run;
  }

  stepped(node: SimulatedNode, input: Input): void {
    if (input.type === 'start') this.processOf(node).reportConfiguration();
  }

  written(node: SimulatedNode, { entries }: PersistEffect): void {
    this.processOf(node).reportConfiguration();
    for (const { term, payload } of entries) {
      const command: unknown = payload.type === 'command' ? JSON.parse(payload.json) : null;
      if (isRecord(command) && 'jobTerm' in command && command['jobTerm'] !== term)
        throw new SafetyViolation(
          'mandate write',
          `${node.id} has ${JSON.stringify(command)} in term ${term}`,
        );
    }
  }

  observed(node: SimulatedNode, { event }: ObserveEffect): void {
    const { leaseManager, supervisor } = this.processOf(node);
    if (isLeaseEvent(event)) supervisor.soon(() => leaseManager.observe(event));
    if (
      event.type === 'handedOver' &&
      !configurationInForce(node.state.log).configuration.voters.includes(event.to)
    )
      throw new SafetyViolation(
        'hand-over',
        `${node.id} transfers leadership to ${event.to}, which is not a voter`,
      );
  }

  maySend(node: SimulatedNode, message: Message): boolean {
    return this.processOf(node).maySend(message);
  }

  receive(node: SimulatedNode, message: Message): void {
    this.processOf(node).observeIncoming(message);
  }

  /** A process that says no goodbye still ends its exit sockets, but only some peers have one. */
  exitNoticeDelayMs(): number {
    const { options, random } = this.#world;
    const { exitNoticeDelayMs: goodbyeMs, exitSocketShare = 0 } = options;
    if (exitSocketShare === 0) return goodbyeMs;
    if (drawBetween(random, 0, 1) >= exitSocketShare) return goodbyeMs;
    // The kernel frees the memory of a process before it closes its sockets, and a stalled peer reads late.
    return Math.min(goodbyeMs, drawBetween(random, 0.1, pick(random, [1, 20, 500])));
  }

  /** Injects a fault into the process of a node that is up. */
  injectServiceFault(fault: ServiceFault, node: SimulatedNode): void {
    const { id } = node;
    const process = this.processOf(node);
    const { serviceLease, service, supervisor } = process;
    switch (fault.type) {
      case 'freeze':
        // A frozen process stays starved, so that the histories also check what a starved leader leaves out.
        node.state.isStarved = true;
        for (const thread of [service, supervisor]) thread.stall(fault.forMs);
        return this.#world.stall(id, fault.forMs);
      case 'sleep':
        return this.#world.suspend(id, fault.forMs);
      case 'block':
        return service.stall(fault.forMs);
      case 'windUp':
      case 'fail':
        return process[fault.type](fault.forMs);
      case 'setClock':
        // A suspend is undetectable if the wall clock is set back by the same amount between two checks, so
        // avoid that case.
        process.aheadMs += process.acts ? fault.byMs : Math.abs(fault.byMs);
        if (process.acts) serviceLease.current?.isCurrent();
        return;
      default:
        unreachable(fault);
    }
  }

  /** Returns the process of a running node, creating it after each restart. */
  processOf(node: SimulatedNode): SimulatedProcess {
    const known = this.processes[node.index];
    if (known?.epoch === node.epoch) return known;
    const process = new SimulatedProcess(this.#world, this.scheduler, node, (lease) =>
      this.#checkBegun(node, lease),
    );
    this.processes[node.index] = process;
    return process;
  }

  #checkBegun(node: SimulatedNode, { term }: Lease): void {
    const { id } = node;
    if (term <= this.#lastTerm)
      throw new SafetyViolation(
        'fencing token',
        `${id} acts as leader in term ${term} after a leader acted in term ${this.#lastTerm}`,
      );
    this.#lastTerm = term;
    this.begunMs = this.#world.nowMs;
    this.#checkSingleLeader();
    this.#writeAsJobs(this.processOf(node), term);
  }

  /** Lets a new job write, and also each earlier one, as if it had been paused just before its write until now. */
  #writeAsJobs(process: SimulatedProcess, term: Term): void {
    const write = ({ node }: SimulatedProcess, jobTerm: Term): boolean =>
      this.#world.proposeInTerm(node.id, { jobTerm }, jobTerm);
    write(process, term);
    for (const [earlier, jobTerm] of this.#jobTerms)
      if (earlier.isAlive) write(earlier, jobTerm);
      else this.#jobTerms.delete(earlier);
    this.#jobTerms.set(process, term);
  }

  /** Checks that no service acts, or could act if it ran, in an earlier term than the latest one that has started. */
  #checkSingleLeader(): void {
    for (const {
      acts,
      mayAct,
      serviceLease: { current },
      node,
      sleptNs,
    } of this.processes) {
      if (!(acts || mayAct) || current === null || current.term === this.#lastTerm) continue;
      // After a suspend, a service learns that its leader lease has ended only when it calls `isCurrent`.
      if (node.sleptNs !== sleptNs && !current.isCurrent()) continue;
      throw new SafetyViolation(
        'two leaders',
        `${node.id} still acts as leader in term ${current.term}, while another node leads term ${this.#lastTerm}`,
      );
    }
  }
}
