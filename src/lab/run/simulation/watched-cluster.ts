/** A simulated cluster without a fault, with the clients of its case and a count of its false elections. */
import type { NodeId } from '../../../raft/brands.js';
import type { CoreEvent } from '../../../raft/events.js';
import type { ActorEvent, EventStamp } from '../../../runtime/actor/node-events.js';
import { SimulatedClients } from '../../client/simulated-clients.js';
import { SimulatedWriter } from '../../client/simulated-writer.js';
import { joinObservers, type WorldObserver } from '../../core-simulator/observer.js';
import type { World } from '../../core-simulator/world.js';
import { loadPeriodOf } from '../../faults/fault-moments.js';
import { isStressCase, type Cell } from '../../model/cell.js';
import { preferredLeader } from '../../model/network.js';
import type { Leaders } from '../../result/figures/loads.js';
import { electionLimitMs } from '../../watch/waiting.js';
import { SimulatedGaps } from './simulated-gaps.js';
import { settledLeader } from './simulated-trial.js';
import { createWorld } from './simulated-world.js';
import type { TroubleWatch } from '../log/trouble-watch.js';
import { observerOf } from './world-log.js';

/** The nodes of a long run compact their logs after this many entries, which bounds its memory. */
const snapshotAfter = 10_000;

/** Runs until the first leader has committed an entry, and counts from then on. */
export class WatchedCluster {
  readonly world: World;
  /** Null if no leader got that far. */
  readonly firstLeader: NodeId | null;
  /** The client of a case with a load, or of a stress test. */
  readonly writer: SimulatedWriter | null = null;
  /** The heartbeat gaps of a long run. */
  gaps: SimulatedGaps = new SimulatedGaps();
  /** The clients of a benchmark without a load, which are those of its trials. */
  readonly #clients: SimulatedClients | null = null;
  #unplannedElections = 0;
  /** The term in which the target of a leadership transfer campaigns, until the next election. */
  #plannedTerm: number | null = null;
  #latestLeader: { readonly id: NodeId; readonly sinceMs: number } | null = null;
  readonly #ledMs = new Map<NodeId, number>();
  readonly #moves = new Map<string, { from: NodeId; to: NodeId; count: number }>();

  constructor(cell: Cell, seed: number, watch: TroubleWatch, length: 'brief' | 'long') {
    const observer = this.#observerOf(watch);
    const ofGaps: WorldObserver = {
      stepped: (node) => this.gaps.stepped(node),
      observed: (node, { event }) => this.gaps.see(node, event),
    };
    const world =
      length === 'long'
        ? createWorld(cell, seed, joinObservers([observer, ofGaps]), snapshotAfter)
        : createWorld(cell, seed, observer);
    this.world = world;
    const hasLoad = loadPeriodOf(cell) > 0;
    const hasLed = world.run(electionLimitMs(cell.cluster), () => this.#latestLeader !== null);
    if (hasLed && preferredLeader(cell) !== null && hasLoad) {
      // `@leader` and `@follower` must refer to the same leader as in the trials.
      this.#recordLeader(settledLeader(world, cell, world.random).id, world.nowMs);
      this.forget();
    }
    this.firstLeader = hasLed ? (world.leader()?.id ?? null) : null;
    if (this.firstLeader === null || cell.clients === null) return;
    const times = { delay: world.options.linkDelay, exitMs: 0 };
    if (hasLoad || isStressCase(cell))
      this.writer = new SimulatedWriter(world, cell.clients, this.firstLeader, seed);
    else this.#clients = new SimulatedClients(world, cell.clients, this.firstLeader, times, world.random);
  }

  run(forMs: number, until?: () => boolean): void {
    (this.writer ?? this.#clients ?? this.world).run(forMs, until);
    this.#clients?.forget();
    this.gaps.collect();
  }

  /** Discards the elections, the leaders and the gaps so far. */
  forget(): void {
    this.leaderships();
    this.#ledMs.clear();
    this.#moves.clear();
    this.#unplannedElections = 0;
    this.gaps = new SimulatedGaps();
  }

  /** The elections so far that no leadership transfer asked for. */
  get unplannedElections(): number {
    return this.#unplannedElections;
  }

  /** A leader that was lost counts even if it has no successor yet. */
  get falseElections(): number {
    return this.#unplannedElections + Number(this.world.leader() === undefined && this.#plannedTerm === null);
  }

  /** Returns for how long each node was the latest leader, and how often it passed that role to each other node. */
  leaderships(): Required<Pick<Leaders, 'periods' | 'moves'>> {
    if (this.#latestLeader !== null) this.#recordLeader(this.#latestLeader.id, this.world.nowMs);
    return {
      periods: [...this.#ledMs].map(([leader, ms]) => ({ leader, ms })),
      moves: [...this.#moves.values()],
    };
  }

  #observerOf(watch: TroubleWatch): WorldObserver {
    return {
      ...observerOf(false, (event, stamp) => {
        watch.seeSimulated(event, stamp);
        this.#see(event, stamp);
      }),
      replied: ({ id }, requestId, outcome) =>
        (this.writer ?? this.#clients)?.replied(requestId, outcome, id),
    };
  }

  #see(event: CoreEvent | ActorEvent, { node, atMs }: EventStamp): void {
    if (event.type === 'ready') this.#recordLeader(node, atMs);
    if (event.type === 'handedOver') this.#plannedTerm = event.term + 1;
    if (event.type !== 'elected') return;
    if (this.#latestLeader !== null && event.term !== this.#plannedTerm) this.#unplannedElections += 1;
    this.#plannedTerm = null;
    // A paused candidate can win its term after a later one has begun.
    if (this.writer !== null && this.world.leader()?.id === node) this.writer.elected(node);
  }

  #recordLeader(id: NodeId, nowMs: number): void {
    const last = this.#latestLeader;
    this.#latestLeader = { id, sinceMs: nowMs };
    if (last === null) return;
    this.#ledMs.set(last.id, (this.#ledMs.get(last.id) ?? 0) + nowMs - last.sinceMs);
    const key = `${last.id} ${id}`;
    this.#moves.set(key, { from: last.id, to: id, count: (this.#moves.get(key)?.count ?? 0) + 1 });
  }
}
