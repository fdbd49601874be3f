/** Tracks the injected faults and the lifecycle of each node from the supervisor's events, and puts them in words. */
import type { NodeStatus } from '../../actor/protocol.js';
import type { NodeId } from '../../raft/brands.js';
import { listed, named } from '../../text/format.js';
import type { SupervisorEvent } from '../events.js';
import type { Leader } from '../leader-view.js';
import { isPerfect } from '../link.js';

/** What the caller knows of the cluster, apart from the supervisor's events. */
interface Situation {
  readonly nodeIds: readonly NodeId[];
  readonly voters: readonly NodeId[];
  readonly leader: Leader | null;
  /** The status of the nodes that replied, or null if none was asked. */
  readonly statuses: ReadonlyMap<NodeId, NodeStatus> | null;
}

export class Conditions {
  /** Why each node is not running. */
  readonly #stopped = new Map<NodeId, string>();
  /** The links that are cut, and those with other faults, as `from to`. */
  readonly #cut = new Set<string>();
  readonly #impaired = new Set<string>();
  /** When the disk stall of each node ends. */
  readonly #stalls = new Map<NodeId, number>();
  readonly #slowDisks = new Set<NodeId>();
  readonly #burdened = new Set<NodeId>();
  readonly #nowMs: () => number;

  /** @param nowMs The clock of the events. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  observe(event: SupervisorEvent, nodeIds: readonly NodeId[]): void {
    switch (event.type) {
      case 'healed':
        for (const faults of [this.#cut, this.#impaired, this.#stalls, this.#slowDisks, this.#burdened])
          faults.clear();
        return;
      case 'partitioned': {
        const groupOf = (id: NodeId): number => event.groups.findIndex((group) => group.includes(id));
        for (const from of nodeIds)
          for (const to of nodeIds) include(this.#cut, `${from} ${to}`, groupOf(from) !== groupOf(to));
        return;
      }
      case 'linkCut':
        this.#cut.add(`${event.from} ${event.to}`);
        if (!event.oneWay) this.#cut.add(`${event.to} ${event.from}`);
        return;
      case 'linkSet':
        include(this.#cut, `${event.from} ${event.to}`, event.policy.cut);
        return include(
          this.#impaired,
          `${event.from} ${event.to}`,
          !isPerfect({ ...event.policy, cut: false }),
        );
      default:
        if (event.node !== null) this.#observeNode(event.node, event, nodeIds);
    }
  }

  /** Returns the nodes to or from which a link of this node is cut. */
  cutOff(id: NodeId, nodeIds: readonly NodeId[]): NodeId[] {
    return nodeIds.filter((other) => this.#cut.has(`${id} ${other}`) || this.#cut.has(`${other} ${id}`));
  }

  isRunning(id: NodeId): boolean {
    return !this.#stopped.has(id);
  }

  /** Says who leads or why nobody does, and then gives a line for each node of which something is known. */
  describe(situation: Situation): string {
    const { nodeIds, voters, leader, statuses } = situation;
    const lines = nodeIds.flatMap((id) => {
      const state = this.#stopped.get(id) ?? (statuses === null ? null : describeStatus(statuses.get(id)));
      const facts = [...(state === null ? [] : [state]), ...this.#faultsOf(id, nodeIds)];
      return facts.length === 0 ? [] : [`  ${id}: ${facts.join('; ')}`];
    });
    const head =
      leader === null ? this.#whyNoLeader(voters) : `${leader.id} is the leader of term ${leader.term}.`;
    return [head, ...lines].join('\n');
  }

  #observeNode(node: NodeId, event: SupervisorEvent, nodeIds: readonly NodeId[]): void {
    switch (event.type) {
      case 'isolated':
        for (const other of nodeIds.filter((id) => id !== node)) {
          if (event.direction !== 'in') this.#cut.add(`${node} ${other}`);
          if (event.direction !== 'out') this.#cut.add(`${other} ${node}`);
        }
        return;
      case 'crashed':
      case 'hung':
        return void this.#stopped.set(node, event.type);
      case 'shutDown':
        return void this.#stopped.set(node, 'shut down');
      case 'exited':
        if (!event.planned || this.isRunning(node)) this.#stopped.set(node, `exited (${event.reason})`);
        return;
      case 'failed':
        return void this.#stopped.set(node, `failed (${event.reason})`);
      case 'nodeStarted':
      case 'restarted':
      case 'resumed':
        return void this.#stopped.delete(node);
      case 'diskStalled':
        return void this.#stalls.set(node, event.untilMs ?? Infinity);
      case 'diskSlowed':
        return void this.#slowDisks.add(node);
      case 'burdened':
        return include(this.#burdened, node, event.burden !== null);
      default:
      // Other events change no condition.
    }
  }

  #whyNoLeader(voters: readonly NodeId[]): string {
    const quorum = Math.floor(voters.length / 2) + 1;
    const running = voters.filter((id) => this.isRunning(id));
    const able = running.filter((id) => !this.#isStalled(id));
    const needs = `There is no leader: a quorum needs ${quorum} of the ${voters.length} voters`;
    if (running.length < quorum)
      return `${needs}, and ${running.length} ${running.length === 1 ? 'is' : 'are'} running.`;
    if (able.length < quorum) return `${needs}, and ${able.length} can write to a disk.`;
    if (able.some((id) => able.length - this.cutOff(id, able).length >= quorum))
      return 'There is no leader yet, although a quorum of the voters is running and connected.';
    return `${needs}, and cut links keep every running voter from reaching that many.`;
  }

  #isStalled(id: NodeId): boolean {
    return (this.#stalls.get(id) ?? -Infinity) > this.#nowMs();
  }

  #faultsOf(id: NodeId, nodeIds: readonly NodeId[]): string[] {
    const peers = (links: ReadonlySet<string>): NodeId[] => nodeIds.filter((to) => links.has(`${id} ${to}`));
    const [outgoing, incoming] = [peers(this.#cut), nodeIds.filter((from) => this.#cut.has(`${from} ${id}`))];
    const both = outgoing.filter((other) => incoming.includes(other));
    const unsent = outgoing.filter((other) => !both.includes(other));
    const unheard = incoming.filter((other) => !both.includes(other));
    const impaired = peers(this.#impaired);
    return [
      ...(both.length === 0 ? [] : [`cut off from ${named(both)}`]),
      ...(unsent.length === 0 ? [] : [`cannot send to ${named(unsent)}`]),
      ...(unheard.length === 0 ? [] : [`cannot receive from ${named(unheard)}`]),
      ...(impaired.length === 0 ? [] : [`injected delay or loss towards ${named(impaired)}`]),
      ...(this.#isStalled(id) ? ['disk stalled'] : []),
      ...(this.#slowDisks.has(id) ? ['disk slowed'] : []),
      ...(this.#burdened.has(id) ? ['under injected load'] : []),
    ];
  }
}

/** Describes a running node's role, term and known leader. Without a status, the node has not replied. */
export function describeStatus(status: NodeStatus | undefined): string {
  if (status === undefined) return 'running, but does not reply';
  const { role, learner, term, leaderId, participating, waitsFor } = status;
  const facts = [
    ...(role === 'leader' ? [] : [leaderId === null ? 'knows no leader' : `follows ${leaderId}`]),
    ...(participating ? [] : ['does not vote']),
    ...(waitsFor === undefined ? [] : [`waits for ${waitsFor}`]),
  ];
  return `${learner ? 'learner' : role} in term ${term}${facts.length === 0 ? '' : `, ${listed(facts)}`}`;
}

function include<T>(set: Set<T>, item: T, isIncluded: boolean): void {
  if (isIncluded) set.add(item);
  else set.delete(item);
}
