/** Says what the current faults mean for a cluster: which nodes run, which messages pass, and why there is no leader. */
import { medianDelayMs } from '../../base/options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import { counted, listed, named } from '../../base/text/format.js';
import type { NodeStatus } from '../actor/node-status.js';
import type { Leader } from '../supervision/leader-view.js';
import { dropsAll, isPerfect, layersOf, type ResolvedLinkPolicy } from '../supervision/routing/link.js';
import type { MessageKind } from '../supervision/routing/message-kind.js';
import { ActiveFaults, loadFaults } from './active-faults.js';
import { describeUnfitness } from '../../base/text/unfitness.js';

/** What the caller knows of the cluster, apart from the supervisor's events. */
interface Situation {
  readonly nodeIds: readonly NodeId[];
  readonly voters: readonly NodeId[];
  readonly leader: Leader | null;
  /** The status of the nodes that replied, or null if none was asked. */
  readonly statuses: ReadonlyMap<NodeId, NodeStatus> | null;
  /** The nodes that have reported being unfit to lead. A node's status takes precedence. */
  readonly unfit?: ReadonlyMap<NodeId, NodeStatus['unfit']>;
}

const replicationKinds = {
  requests: ['heartbeat', 'entries'],
  replies: ['heartbeatReply', 'entriesReply'],
} as const;

/** The condition of a cluster's nodes and links, for waits and error messages. */
export class Conditions {
  readonly faults: ActiveFaults = new ActiveFaults();
  readonly #nowMs: () => number;

  /** @param nowMs The clock of the events. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Returns the nodes to or from which a link of this node is cut. */
  cutOff(id: NodeId, nodeIds: readonly NodeId[]): NodeId[] {
    return nodeIds.filter((other) => this.faults.policy(id, other).cut || this.faults.policy(other, id).cut);
  }

  /**
   * Whether heartbeats, entries or their replies can never pass from one node to the other.
   *
   * @param only Considers only what a leader sends (`'requests'`), or only what a follower sends (`'replies'`).
   */
  blocks(from: NodeId, to: NodeId, only: 'requests' | 'replies'): boolean {
    return this.#drops(from, to, replicationKinds[only]);
  }

  /** Whether a node runs, and no injected fault separates it from this leader. */
  reaches(leader: NodeId, id: NodeId): boolean {
    return this.isRunning(id) && !this.blocks(leader, id, 'requests') && !this.blocks(id, leader, 'replies');
  }

  /** Whether a node runs, and at least one of heartbeats and entries passes from this leader to it, with its reply. */
  connects(leader: NodeId, id: NodeId): boolean {
    const passes = (request: MessageKind, reply: MessageKind): boolean =>
      !this.#drops(leader, id, [request]) && !this.#drops(id, leader, [reply]);
    return this.isRunning(id) && (passes('heartbeat', 'heartbeatReply') || passes('entries', 'entriesReply'));
  }

  /** Returns the median of the injected delay on the slowest link between these nodes. */
  slowestLinkMs(nodeIds: readonly NodeId[]): number {
    const policies = nodeIds.flatMap((from) => nodeIds.map((to) => this.faults.policy(from, to)));
    return Math.max(0, ...policies.map(totalDelayMs));
  }

  /** Whether an injected stall blocks the node's writes now. */
  #isStalled(id: NodeId): boolean {
    const stall = this.faults.eventOf(id, 'stallDisk');
    return stall?.type === 'diskStalled' && (stall.untilMs ?? Infinity) > this.#nowMs();
  }

  isRunning(id: NodeId): boolean {
    return this.#whyStopped(id) === null;
  }

  /** Says who leads or why nobody does, and then gives a line for each node of which something is known. */
  describe(situation: Situation): string {
    const { nodeIds, voters, leader, statuses } = situation;
    const lines = nodeIds.flatMap((id) => {
      const state = this.#whyStopped(id) ?? (statuses === null ? null : describeStatus(statuses.get(id)));
      const unfit = this.isRunning(id) && statuses?.has(id) !== true ? situation.unfit?.get(id) : undefined;
      const facts = [
        ...(state === null ? [] : [state]),
        ...(unfit === undefined ? [] : [describeUnfitness(unfit)]),
        ...this.#faultsOf(id, nodeIds),
      ];
      return facts.length === 0 ? [] : [`  ${id}: ${facts.join('; ')}`];
    });
    const head =
      leader === null ? this.#whyNoLeader(voters) : `${leader.id} is the leader of term ${leader.term}.`;
    return [head, ...lines].join('\n');
  }

  #whyStopped(id: NodeId): string | null {
    const event = this.faults.eventOf(id, 'down') ?? this.faults.eventOf(id, 'hung');
    if (event === null) return null;
    if (event.type === 'shutDown') return 'shut down';
    return 'reason' in event ? `${event.type} (${event.reason})` : event.type;
  }

  #whyNoLeader(voters: readonly NodeId[]): string {
    const quorum = Math.floor(voters.length / 2) + 1;
    const running = voters.filter((id) => this.isRunning(id));
    const able = running.filter((id) => !this.#isStalled(id));
    const needs = `There is no leader: a quorum needs ${voters.length === 1 ? 'the only voter' : `${quorum} of the ${counted(voters.length, 'voter')}`}`;
    if (running.length < quorum)
      return `${needs}, and ${running.length} ${running.length === 1 ? 'is' : 'are'} running.`;
    if (able.length < quorum) return `${needs}, and ${able.length} can write to a disk.`;
    const winners = able.filter((id) => able.filter((voter) => this.#mayVote(voter, id)).length >= quorum);
    if (winners.some((id) => able.some((to) => this.faults.policy(id, to).entriesLost)))
      return 'There is no leader yet. A quorum can vote, but a winner whose entries get lost cannot commit.';
    if (winners.length > 0)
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
    return kinds.some((kind) => dropsAll(this.faults.policy(from, to), kind));
  }

  /** Describes the policies of a node's outgoing links, with one phrase for the peers that share a policy. */
  #impairmentsOf(id: NodeId, nodeIds: readonly NodeId[]): string[] {
    const peers = new Map<string, NodeId[]>();
    for (const to of nodeIds) {
      const policy = { ...this.faults.policy(id, to), cut: false };
      if (isPerfect(policy)) continue;
      const faults = layersOf(policy)
        .filter((layer) => !isPerfect(layer))
        .map(describePolicy)
        .join(' plus ');
      peers.getOrInsert(faults, []).push(to);
    }
    return [...peers].map(([faults, ids]) => `injected ${faults} towards ${named(ids)}`);
  }

  #faultsOf(id: NodeId, nodeIds: readonly NodeId[]): string[] {
    const outgoing = nodeIds.filter((to) => this.faults.policy(id, to).cut);
    const incoming = nodeIds.filter((from) => this.faults.policy(from, id).cut);
    const both = outgoing.filter((other) => incoming.includes(other));
    const unsent = outgoing.filter((other) => !both.includes(other));
    const unheard = incoming.filter((other) => !both.includes(other));
    return [
      ...(both.length === 0 ? [] : [`cut off from ${named(both)}`]),
      ...(unsent.length === 0 ? [] : [`cannot send to ${named(unsent)}`]),
      ...(unheard.length === 0 ? [] : [`cannot receive from ${named(unheard)}`]),
      ...this.#impairmentsOf(id, nodeIds),
      ...(this.#isStalled(id) ? ['disk stalled'] : []),
      ...(this.faults.eventOf(id, 'slowDisk') === null ? [] : ['disk slowed']),
      ...(loadFaults.some((load) => this.faults.eventOf(id, load) !== null) ? ['under injected load'] : []),
    ];
  }
}

/** Describes a running node's role, term, known leader and unfitness. Without a status, the node has not replied. */
export function describeStatus(status: NodeStatus | undefined): string {
  if (status === undefined) return 'running, but does not reply';
  const { role, learner, term, leaderId, participating, waitsFor, unfit } = status;
  const facts = [
    ...(role === 'leader' ? [] : [leaderId === null ? 'knows no leader' : `follows ${leaderId}`]),
    ...(participating ? [] : ['does not vote']),
    ...(waitsFor === undefined ? [] : [`waits for ${waitsFor}`]),
  ];
  const state = `${learner ? 'learner' : role} in term ${term}${facts.length === 0 ? '' : `, ${listed(facts)}`}`;
  return unfit === undefined ? state : `${state}; ${describeUnfitness(unfit)}`;
}

function totalDelayMs(policy: ResolvedLinkPolicy): number {
  return layersOf(policy).reduce((sum, { delay }) => sum + (delay === null ? 0 : medianDelayMs(delay)), 0);
}

function describePolicy(policy: ResolvedLinkPolicy): string {
  const { delay, loss, duplication, entriesLost, reordering, messages } = policy;
  const faults = listed([
    ...(delay === null ? [] : ['delay']),
    ...(loss === 0 ? [] : [loss === 1 ? 'total loss' : 'loss']),
    ...(entriesLost ? ['entry loss'] : []),
    ...(duplication === 0 ? [] : ['duplication']),
    ...(reordering.share === 0 ? [] : ['reordering']),
  ]);
  return messages === undefined ? faults : `${faults} of ${listed(messages)} messages`;
}
