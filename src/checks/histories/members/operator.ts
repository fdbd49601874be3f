/**
 * A simulated operator that removes, adds and replaces members. Like `Replica.changeMembers`, it builds each
 * request from the leader's configuration and from what the new processes report about themselves. Procedures
 * may overlap.
 */
import { belongsToGroup } from '../../../runtime/network/admission.js';
import type { NodeId } from '../../../raft/brands.js';
import { isVoter, placesOfMembers, type Configuration, type Members } from '../../../raft/configuration.js';
import type { Outcome } from '../../../raft/effects.js';
import { configurationInForce } from '../../../raft/log.js';
import { drawBetween } from '../../../raft/random.js';
import type { Fault } from '../faults.js';
import type { SimulatedNode } from '../../../lab/core-simulator/node.js';
import { nodeNamed } from '../../../lab/core-simulator/stores.js';
import type { World } from '../../../lab/core-simulator/world.js';
import type { Group } from './group.js';
import { firstNames, maxVoters, placeOf, type MemberFault, type Procedure } from './plan.js';
import type { Report } from './situations.js';

/** One call of `changeMembers`. */
interface Change {
  readonly procedure: Procedure;
  readonly removes: readonly NodeId[];
  readonly adds: readonly NodeId[];
  /** Runs when the change has succeeded. */
  readonly next: () => void;
}

/** Injects a fault. If the fault's target is a number, it hits `node`. */
type Inject = (fault: Fault | MemberFault, node: SimulatedNode) => void;

/** The operator abandons a procedure after this many attempts at one change. */
const maxAttempts = 12;

export class Operator {
  readonly #world: World;
  readonly #group: Group;
  readonly #inject: Inject;
  readonly #report: Report;
  /** For each member name, the process at the address that the operator uses when adding that member. */
  readonly #newest = new Map<NodeId, SimulatedNode>();
  /**
   * The pending requests by ID. The IDs are negative, so that they do not collide with those of the clients.
   */
  readonly #waiting = new Map<number, (outcome: Outcome | null) => void>();
  readonly #interruptions = new Map<SimulatedNode, { writes: number; readonly procedure: Procedure }>();
  #lastRequestId = 0;
  #changedMs = -1;
  #isStopped = false;

  constructor(world: World, group: Group, inject: Inject, report: Report) {
    this.#world = world;
    this.#group = group;
    this.#inject = inject;
    this.#report = report;
  }

  /** Starts to add, remove or replace members. Does nothing if there is no leader. */
  begin(procedure: Procedure): void {
    const leader = this.#world.leader();
    if (leader === undefined) return;
    const { type, node, count } = procedure;
    const { configuration } = configurationInForce(leader.state.log);
    const { voters } = configuration;
    const unused = firstNames(maxVoters).filter((name) => !voters.includes(name));
    if (type === 'add') return this.#add(procedure, unused.slice(0, count), () => {});

    const first = node === 'leader' ? Math.max(0, voters.indexOf(leader.state.id)) : node % voters.length;
    const inTurn = [...voters.slice(first), ...voters.slice(0, first)];
    const nodes = inTurn.map((name) => this.#world.node(nodeNamed(configuration, name)));
    const leaving = nodes.slice(0, Math.max(1, Math.min(count, nodes.length - 1)));
    if (type === 'remove') return this.#remove(procedure, leaving, () => {});
    const sleeper = procedure.hasSleeper && nodes.length - leaving.length >= 3 ? nodes.at(-1) : undefined;
    const replace = (): void => this.#replace(procedure, leaving, sleeper === leader ? undefined : sleeper);
    // A sole voter cannot be removed until the group has a second voter.
    if (voters.length > 1) replace();
    else this.#add({ ...procedure, source: 'empty', interruption: null }, unused.slice(0, 1), replace);
  }

  /** Records that a new process has taken over the address of its member name. */
  noteStarted(node: SimulatedNode): void {
    this.#newest.set(node.state.id, node);
  }

  /** Stops the operator from sending further requests. */
  stop(): void {
    this.#isStopped = true;
  }

  replied(requestId: number, outcome: Outcome): void {
    if (requestId < 0) this.#after(0, () => this.#settle(requestId, outcome));
  }

  /**
   * Proposes a write just after the entry that removes the leader. The leader must then wait for its
   * successor to catch up, so another change can still reach it.
   */
  configured(node: SimulatedNode, configuration: Configuration): void {
    const { id, role } = node.state;
    if (role !== 'leader' || isVoter(configuration, id)) return;
    this.#after(drawBetween(this.#world.random, 0, 2), () => this.#world.propose(node.id, 0));
  }

  written(node: SimulatedNode): void {
    const watched = this.#interruptions.get(node);
    if (watched === undefined) return;
    const { interruption } = watched.procedure;
    watched.writes += 1;
    if (watched.writes !== interruption?.afterWrites) return;
    this.#interruptions.delete(node);
    this.#after(0, () => {
      for (const fault of interruption.faults) this.#inject(fault, node);
    });
  }

  #replace(procedure: Procedure, leaving: readonly SimulatedNode[], sleeper?: SimulatedNode): void {
    const world = this.#world;
    const names = leaving.map(({ state }) => state.id);
    const leader = world.leader();
    if (sleeper !== undefined) {
      const forMs = 8 * world.options.core.electionTimeoutMs;
      this.#inject({ type: 'crash', node: 0, keepWrite: false, forMs }, sleeper);
    }
    const finish = (): void => {
      for (const old of leaving) this.#reportReplaced(old, old === leader);
      const successor = this.#newest.get(names[0] as NodeId);
      if (sleeper === undefined || successor === undefined) return;
      this.#inject({ type: 'handOver', node: 0 }, successor);
      this.#after(world.options.core.heartbeatMs, () => world.restart(sleeper.id));
    };
    this.#remove(procedure, leaving, () => this.#add(procedure, names, finish));
  }

  #remove(procedure: Procedure, leaving: readonly SimulatedNode[], then: () => void): void {
    const { old } = procedure;
    if (old === 'isCutOff')
      for (const node of leaving)
        this.#after(1, () => this.#inject({ type: 'isolate', node: 0, direction: 'in' }, node));
    const next = (): void => {
      if (old === 'stops') for (const { id } of leaving) this.#world.crash(id);
      then();
    };
    this.#attempt({ procedure, removes: leaving.map(({ state }) => state.id), adds: [], next }, 1);
  }

  #add(procedure: Procedure, names: readonly NodeId[], next: () => void): void {
    for (const name of names) {
      const node = this.#group.start(name, procedure.source);
      if (node === undefined) return;
      this.noteStarted(node);
      if (procedure.interruption !== null) this.#interruptions.set(node, { writes: 0, procedure });
    }
    if (names.length > 0) this.#attempt({ procedure, removes: [], adds: names, next }, 1);
  }

  #attempt(change: Change, attempt: number): void {
    const { electionTimeoutMs } = this.#world.options.core;
    const { gapMs, lateMs } = change.procedure;
    const retry = (): void => {
      if (attempt < maxAttempts) this.#after(electionTimeoutMs / 2, () => this.#attempt(change, attempt + 1));
    };
    const leader = this.#world.leader();
    if (leader === undefined) return retry();
    const known = configurationInForce(leader.state.log).configuration;
    const target = this.#targetOf(change, known);
    if (target === null) return retry();
    if (this.#changedMs === this.#world.nowMs)
      this.#report('gets a membership change right after the previous one', leader);
    if (!isVoter(known, leader.state.id))
      this.#report('gets a membership change that removes it as leader', leader);
    this.#lastRequestId -= 1;
    const requestId = this.#lastRequestId;
    this.#waiting.set(requestId, (outcome) => {
      if (outcome?.type !== 'membersChanged') return retry();
      this.#changedMs = this.#world.nowMs;
      this.#reportAdded(change, known, target);
      this.#after(gapMs, change.next);
    });
    this.#world.changeMembers(leader.id, target, known, requestId);
    this.#after(4 * electionTimeoutMs, () => this.#settle(requestId, null));
    if (lateMs !== null) this.#after(lateMs, () => this.#repeat(target, known, lateMs));
  }

  /** Builds the target membership for a change, or returns null if the change cannot be requested now. */
  #targetOf({ removes, adds }: Change, known: Configuration): Members | null {
    const voters = [...new Set([...known.voters.filter((name) => !removes.includes(name)), ...adds])];
    if (voters.length === 0) return null;
    const places = placesOfMembers(known);
    for (const name of adds) {
      // A voter keeps its store, even while it is being removed.
      if (isVoter(known, name)) {
        places.set(name, placeOf(nodeNamed(known, name)));
        continue;
      }
      const node = this.#newest.get(name);
      const configuration = node && this.#group.introduce(node);
      if (node === undefined || configuration === undefined) return null;
      if (!belongsToGroup({ id: name, store: node.id, configuration }, known)) {
        if (this.#group.foreign.has(node.id)) this.#report('is refused as a store of another history', node);
        // Wipe the data directory and start again, as the real error message advises.
        this.#world.crash(node.id);
        this.noteStarted(this.#group.start(name, 'empty') ?? node);
        return null;
      }
      this.#group.foreign.delete(node.id);
      places.set(name, placeOf(node.id));
    }
    return { voters, learners: [], places: Object.fromEntries(places) };
  }

  /** Delivers a delayed duplicate of a request to whichever node is the leader by then. */
  #repeat(target: Members, known: Configuration, lateMs: number): void {
    const leader = this.#world.leader();
    if (leader === undefined) return;
    const { configuration } = configurationInForce(leader.state.log);
    const isOutdated = (name: NodeId): boolean =>
      isVoter(configuration, name) && nodeNamed(configuration, name) !== target.places?.[name]?.store;
    if (lateMs >= 1000 && target.voters.some(isOutdated))
      this.#report('gets a delayed membership change with outdated store names', leader);
    this.#world.changeMembers(leader.id, target, known);
  }

  /**
   * Completes a pending request.
   * @param outcome the leader's reply, or null if the request timed out
   */
  #settle(requestId: number, outcome: Outcome | null): void {
    const settle = this.#waiting.get(requestId);
    this.#waiting.delete(requestId);
    settle?.(outcome);
  }

  #reportAdded({ adds }: Change, known: Configuration, target: Members): void {
    for (const name of adds) {
      const node = this.#world.node(nodeNamed({ ...target, oldVoters: null }, name));
      const isSame = nodeNamed(known, name) === node.id;
      if (known.learners.includes(name) && !isSame) this.#report('replaces a learner', node);
      if (isSame && !isVoter(known, name) && !known.learners.includes(name))
        this.#report('is added again after its removal', node);
    }
  }

  #reportReplaced(old: SimulatedNode, hasLed: boolean): void {
    const node = this.#newest.get(old.state.id);
    if (node === undefined || node === old) return;
    this.#report(`replaces a store whose process ${old.up ? 'is still running' : 'has stopped'}`, node);
    if (hasLed) this.#report('replaces the leader', node);
    if (old.index === 0 && this.#world.options.configuration.voters.length === 1)
      this.#report('replaces the founder of a group of one', node);
  }

  #after(delayMs: number, run: () => void): void {
    this.#group.scheduler.at(this.#world.nowMs + delayMs, () => {
      if (!this.#isStopped) run();
    });
  }
}
