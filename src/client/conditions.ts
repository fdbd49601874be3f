/** Tracks the injected faults and the lifecycle of each node from the supervisor's events, and puts them in words. */
import type { NodeStatus } from '../actor/node-ports.js';
import type { NodeId } from '../raft/brands.js';
import { counted, listed, named } from '../text/format.js';
import type { SupervisorEvent } from '../supervision/events.js';
import type { Leader } from '../supervision/leader-view.js';
import { dropsAll, isPerfect, layersOf, type ResolvedLinkPolicy } from '../supervision/routing/link.js';
import type { MessageKind } from '../supervision/routing/message-kind.js';

/** What the caller knows of the cluster, apart from the supervisor's events. */
interface Situation {
  readonly nodeIds: readonly NodeId[];
  readonly voters: readonly NodeId[];
  readonly leader: Leader | null;
  /** The status of the nodes that replied, or null if none was asked. */
  readonly statuses: ReadonlyMap<NodeId, NodeStatus> | null;
}

const replicationKinds = {
  requests: ['heartbeat', 'entries'],
  replies: ['heartbeatReply', 'entriesReply'],
} as const;

export class Conditions {
  /** Why each node is not running. */
  readonly #stopped = new Map<NodeId, string>();
  /** The links that are cut, and those with other faults, as `from to`. */
  readonly #cut = new Set<string>();
  readonly #impaired = new Map<string, ResolvedLinkPolicy>();
  /** When the disk stall of each node ends. */
  readonly #stalls = new Map<NodeId, number>();
  readonly #slowDisks = new Set<NodeId>();
  /** The types of load on each node. */
  readonly #burdened = new Map<NodeId, Set<string>>();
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
          for (const to of nodeIds)
            if (groupOf(from) !== groupOf(to)) this.#cut.add(`${from} ${to}`);
            else if (event.added !== true) this.#cut.delete(`${from} ${to}`);
        return;
      }
      case 'linkCut':
        this.#cut.add(`${event.from} ${event.to}`);
        if (!event.oneWay) this.#cut.add(`${event.to} ${event.from}`);
        return;
      case 'linkSet':
        if (event.policy.cut) this.#cut.add(`${event.from} ${event.to}`);
        else this.#cut.delete(`${event.from} ${event.to}`);
        return this.#impair(`${event.from} ${event.to}`, { ...event.policy, cut: false });
      default:
        if (event.node !== null) this.#observeNode(event.node, event, nodeIds);
    }
  }

  /** Returns the nodes to or from which a link of this node is cut. */
  cutOff(id: NodeId, nodeIds: readonly NodeId[]): NodeId[] {
    return nodeIds.filter((other) => this.#cut.has(`${id} ${other}`) || this.#cut.has(`${other} ${id}`));
  }

  /**
   * Whether heartbeats, entries or their replies can never pass from one node to the other.
   *
   * @param only Considers only what a leader sends (`'requests'`), or only what a follower sends (`'replies'`).
   */
  blocks(from: NodeId, to: NodeId, only?: 'requests' | 'replies'): boolean {
    return this.#drops(
      from,
      to,
      only === undefined ? Object.values(replicationKinds).flat() : replicationKinds[only],
    );
  }

  /** Whether an injected stall blocks the node's writes now. */
  #isStalled(id: NodeId): boolean {
    return (this.#stalls.get(id) ?? -Infinity) > this.#nowMs();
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
      case 'nodeHealed':
        for (const links of [this.#cut, this.#impaired])
          for (const link of links.keys()) if (link.split(' ').includes(node)) links.delete(link);
        for (const faults of [this.#stalls, this.#slowDisks, this.#burdened]) faults.delete(node);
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
        if (event.burden === null) return void this.#burdened.delete(node);
        return void this.#burdened.set(node, new Set(this.#burdened.get(node)).add(event.burden.type));
      case 'faultHealed':
        if (event.fault === 'stallDisk') this.#stalls.delete(node);
        if (event.fault === 'slowDisk') this.#slowDisks.delete(node);
        return void this.#burdened.get(node)?.delete(event.fault);
      default:
      // Other events change no condition.
    }
  }

  #whyNoLeader(voters: readonly NodeId[]): string {
    const quorum = Math.floor(voters.length / 2) + 1;
    const running = voters.filter((id) => this.isRunning(id));
    const able = running.filter((id) => !this.#isStalled(id));
    const needs = `There is no leader: a quorum needs ${voters.length === 1 ? 'the only voter' : `${quorum} of the ${counted(voters.length, 'voter')}`}`;
    if (running.length < quorum)
      return `${needs}, and ${running.length} ${running.length === 1 ? 'is' : 'are'} running.`;
    if (able.length < quorum) return `${needs}, and ${able.length} can write to a disk.`;
    if (able.some((id) => able.filter((voter) => this.#mayVote(voter, id)).length >= quorum))
      return 'There is no leader yet, although a quorum of the voters is running and connected.';
    if (able.some((id) => able.length - this.cutOff(id, able).length >= quorum))
      return `${needs}, and injected loss keeps every running voter from getting that many votes.`;
    return `${needs}, and cut links keep every running voter from reaching that many.`;
  }

  /** Whether a request for a vote, and its reply, can pass between two nodes. */
  #mayVote(voter: NodeId, candidate: NodeId): boolean {
    return (
      !this.#drops(candidate, voter, ['preVoteRequest', 'voteRequest']) &&
      !this.#drops(voter, candidate, ['preVoteReply', 'voteReply'])
    );
  }

  /** Whether the link drops every message of at least one of these kinds. */
  #drops(from: NodeId, to: NodeId, kinds: readonly MessageKind[]): boolean {
    const policy = this.#impaired.get(`${from} ${to}`);
    return (
      this.#cut.has(`${from} ${to}`) || (policy !== undefined && kinds.some((kind) => dropsAll(policy, kind)))
    );
  }

  #impair(link: string, policy: ResolvedLinkPolicy): void {
    if (isPerfect(policy)) this.#impaired.delete(link);
    else this.#impaired.set(link, policy);
  }

  /** Describes the policies of a node's outgoing links, with one phrase for the peers that share a policy. */
  #impairmentsOf(id: NodeId, nodeIds: readonly NodeId[]): string[] {
    const peers = new Map<string, NodeId[]>();
    for (const to of nodeIds) {
      const policy = this.#impaired.get(`${id} ${to}`);
      if (policy === undefined) continue;
      const faults = layersOf(policy)
        .filter((layer) => !isPerfect(layer))
        .map(describePolicy)
        .join(' plus ');
      peers.set(faults, [...(peers.get(faults) ?? []), to]);
    }
    return [...peers].map(([faults, ids]) => `injected ${faults} towards ${named(ids)}`);
  }

  #faultsOf(id: NodeId, nodeIds: readonly NodeId[]): string[] {
    const outgoing = nodeIds.filter((to) => this.#cut.has(`${id} ${to}`));
    const incoming = nodeIds.filter((from) => this.#cut.has(`${from} ${id}`));
    const both = outgoing.filter((other) => incoming.includes(other));
    const unsent = outgoing.filter((other) => !both.includes(other));
    const unheard = incoming.filter((other) => !both.includes(other));
    return [
      ...(both.length === 0 ? [] : [`cut off from ${named(both)}`]),
      ...(unsent.length === 0 ? [] : [`cannot send to ${named(unsent)}`]),
      ...(unheard.length === 0 ? [] : [`cannot receive from ${named(unheard)}`]),
      ...this.#impairmentsOf(id, nodeIds),
      ...(this.#isStalled(id) ? ['disk stalled'] : []),
      ...(this.#slowDisks.has(id) ? ['disk slowed'] : []),
      ...((this.#burdened.get(id)?.size ?? 0) > 0 ? ['under injected load'] : []),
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

function describePolicy({
  delay,
  loss,
  duplication,
  entriesLost,
  reordering,
  messages,
}: ResolvedLinkPolicy): string {
  const faults = listed([
    ...(delay === null ? [] : ['delay']),
    ...(loss === 0 ? [] : [loss === 1 ? 'total loss' : 'loss']),
    ...(entriesLost ? ['entry loss'] : []),
    ...(duplication === 0 ? [] : ['duplication']),
    ...(reordering.share === 0 ? [] : ['reordering']),
  ]);
  return messages === undefined ? faults : `${faults} of ${listed(messages)} messages`;
}
