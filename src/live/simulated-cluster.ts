/**
 * A simulated cluster with the fault-injection methods of `Cluster`. Its virtual time runs at a chosen
 * fraction of real time.
 */
import { resolveLinkPolicy, type LinkPolicy } from '../supervision/link.js';
import type { ClusterEvent, SupervisorObservation } from '../supervision/events.js';
import { ElectorateError } from '../base/errors.js';
import type { JsonValue } from '../base/json-value.js';
import { breaksLink, isLinkEvent } from '../lab/analysis/broken-links.js';
import type { Cell } from '../lab/result/cell.js';
import { createWorld, observerOf } from '../lab/run/simulated.js';
import type { ResolvedClusterOptions } from '../options/cluster-options.js';
import type { NodeId } from '../raft/brands.js';
import { lastPositionOf } from '../raft/log.js';
import type { World } from '../simulation/world.js';
import type { FeedCluster } from './feed.js';

/** The real-time interval at which virtual time advances, in ms. */
const sliceMs = 10;
/**
 * The most real time that one step accounts for, so that the simulation does not race to catch up after a
 * pause.
 */
const maxSliceMs = 100;
const foreverMs = 1e9;

interface Proposal {
  readonly committed: () => void;
  readonly lost: (error: unknown) => void;
}

export class SimulatedCluster implements FeedCluster, AsyncDisposable {
  readonly speed: number;
  readonly options: ResolvedClusterOptions;
  readonly #world: World;
  readonly #timer: NodeJS.Timeout;
  readonly #listeners = new Set<(event: ClusterEvent) => void>();
  readonly #proposals = new Map<number, Proposal>();
  /** For each node, the time of its last heartbeat and the heartbeat gaps since its last status request. */
  readonly #heartbeats = new Map<NodeId, { lastMs: number; gapsMs: number[] }>();
  #pendingEvents: ClusterEvent[] = [];
  #lastId = 0;

  /** @param speed The speed relative to real time: 0.05 is 20 times slower. */
  constructor(cell: Cell, speed: number) {
    this.speed = speed;
    this.options = cell.cluster;
    this.#world = createWorld(cell, cell.cluster.seed, {
      ...observerOf(true, (event, stamp) => this.#emit({ ...event, ...stamp })),
      stepped: ({ id, state: { contact } }) => {
        const heard = this.#heartbeats.get(id) ?? { lastMs: 0, gapsMs: [] };
        if (contact === null || contact.nowMs === heard.lastMs) return;
        heard.gapsMs.push(contact.nowMs - heard.lastMs);
        heard.lastMs = contact.nowMs;
        this.#heartbeats.set(id, heard);
      },
      replied: (_node, requestId, { type }) => {
        if (type === 'committed') this.#proposals.get(requestId)?.committed();
        else this.#proposals.get(requestId)?.lost(noLeaderError());
        this.#proposals.delete(requestId);
      },
    });
    let lastMs = performance.now();
    this.#timer = setInterval(() => {
      const nowMs = performance.now();
      this.#world.run(Math.min(maxSliceMs, nowMs - lastMs) * speed);
      lastMs = nowMs;
      const told = this.#pendingEvents;
      this.#pendingEvents = [];
      for (const event of told) for (const listener of this.#listeners) listener(event);
    }, sliceMs);
  }

  get nodeIds(): readonly NodeId[] {
    return this.#world.nodes.map(({ id }) => id);
  }

  /** Returns the current virtual time, which is the clock that timestamps the events. */
  nowMs(): number {
    return this.#world.nowMs;
  }

  subscribe(listener: (event: ClusterEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  node(id: NodeId): ReturnType<FeedCluster['node']> {
    return {
      status: async () => {
        const { up, stalledUntilNs, state } = this.#world.node(id);
        if (!up || stalledUntilNs > 0) throw new ElectorateError('nodeDown', `${id} does not reply`);
        const heard = this.#heartbeats.get(id);
        const isFollower = state.role === 'follower' && state.contact !== null;
        return {
          role: state.role,
          term: state.currentTerm,
          leaderId: state.leaderId,
          lastLogIndex: lastPositionOf(state.log).index,
          commitIndex: state.commitIndex,
          snapshotIndex: state.snapshot?.position.index ?? 0,
          electionTimeoutMs: state.timeoutMs,
          lastContactMs: isFollower ? this.#world.nowMs - (state.contact?.nowMs ?? 0) : null,
          strain: { heartbeatGaps: (heard?.gapsMs.splice(0) ?? []).map((gap) => gap / state.timeoutMs) },
        };
      },
    };
  }

  async crash(id: NodeId): Promise<void> {
    this.#world.crash(id);
    this.#injectFault({ type: 'crashed' }, id);
  }

  async restart(id: NodeId): Promise<void> {
    this.#world.restart(id);
    this.#injectFault({ type: 'restarted', threadId: null, term: this.#world.node(id).state.currentTerm, restarts: 0 }, id); // prettier-ignore
  }

  async hang(id: NodeId): Promise<void> {
    this.#world.stall(id, foreverMs);
    this.#injectFault({ type: 'hung' }, id);
  }

  async resume(id: NodeId): Promise<void> {
    this.#world.node(id).stalledUntilNs = this.#world.nowNs;
    this.#world.stall(id, 0);
    this.#injectFault({ type: 'resumed' }, id);
  }

  async isolate(id: NodeId): Promise<void> {
    this.#injectFault({ type: 'isolated', direction: 'both' }, id);
  }

  async cut(from: NodeId, to: NodeId): Promise<void> {
    this.#injectFault({ type: 'linkCut', from, to, oneWay: false });
  }

  async partition(groups: readonly (readonly NodeId[])[]): Promise<void> {
    this.#injectFault({ type: 'partitioned', groups });
  }

  async setLink(from: NodeId, to: NodeId, given: LinkPolicy): Promise<void> {
    const policy = resolveLinkPolicy(given);
    const { cut, delay, loss } = policy;
    this.#injectFault({ type: 'linkSet', from, to, policy });
    this.#world.setLink(from, to, { up: !cut, delay: delay ?? this.#world.options.linkDelay, loss });
  }

  async heal(): Promise<void> {
    this.#world.heal();
    this.#injectFault({ type: 'healed' });
  }

  async transferLeadership(to: NodeId): Promise<void> {
    this.#world.transfer(this.#leader(), to);
  }

  /** Resolves when the value is committed. Unlike `Cluster.propose`, this method does not retry. */
  async propose(value: JsonValue): Promise<void> {
    const leader = this.#leader();
    this.#lastId += 1;
    await new Promise<void>((committed, lost) => {
      this.#proposals.set(this.#lastId, { committed, lost });
      if (!this.#world.propose(leader, value, this.#lastId)) lost(noLeaderError());
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
  }

  /** @throws {ElectorateError} `leaderUnconfirmed` if there is no leader. */
  #leader(): NodeId {
    const leader = this.#world.leader();
    if (leader === undefined) throw noLeaderError();
    return leader.id;
  }

  /**
   * Emits the supervisor event for an injected fault, and applies the fault to the simulated links if it
   * affects them.
   */
  #injectFault(observation: SupervisorObservation, node: NodeId | null = null): void {
    this.#lastId += 1;
    const incarnation = node === null ? 0 : this.#world.node(node).state.incarnation;
    const stamp = { id: this.#lastId, cause: null, node, incarnation, atMs: this.#world.nowMs };
    const event = { ...observation, ...stamp };
    this.#emit(event);
    if (!isLinkEvent(event) || event.type === 'linkSet') return;
    for (const from of this.nodeIds)
      for (const to of this.nodeIds) {
        const breaks = from === to ? null : breaksLink(event, from, to);
        if (breaks !== null) this.#world.setLink(from, to, { up: !breaks });
      }
  }

  #emit(event: object): void {
    const told = { ...event, at: new Date() } as ClusterEvent;
    this.#pendingEvents.push(told);
    if (told.type !== 'elected') return;
    // The previous leader can no longer reply to its pending proposals, so reject them.
    for (const { lost } of this.#proposals.values()) lost(noLeaderError());
    this.#proposals.clear();
  }
}

function noLeaderError(): ElectorateError {
  return new ElectorateError('leaderUnconfirmed', 'The cluster has no leader. Retry after the next election');
}
