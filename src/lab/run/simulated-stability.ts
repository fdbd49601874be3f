/**
 * Counts the false elections of a simulated case. Its trials are too short to see them, and start over if the leader
 * changes. A cluster of its own therefore runs without a fault, which leaves the seeded elections as they are.
 */
import { sharedNowMs } from '../../base/time/clock.js';
import { realImmediate } from '../../base/time/real-timers.js';
import type { NodeId } from '../../raft/brands.js';
import type { CoreEvent } from '../../raft/events.js';
import { longestTimeout } from '../../raft/options.js';
import type { ActorEvent, EventStamp } from '../../runtime/actor/node-events.js';
import { SimulatedClients } from '../client/simulated-clients.js';
import { declaredLoads } from '../contention/contentions.js';
import type { World } from '../core-simulator/world.js';
import { loadPeriodOf } from '../faults/fault-moments.js';
import type { Cell } from '../model/cell.js';
import { hasPlainLinks, preferredLeader } from '../model/network.js';
import { reachOf } from '../result/loads.js';
import type { CellResult } from '../result/result.js';
import { electionLimitMs } from '../watch/waiting.js';
import { pauseLoadsOf, SimulatedPauses } from './simulated-pauses.js';
import { settledLeader } from './simulated-trial.js';
import { createWorld } from './simulated-world.js';
import type { TroubleWatch } from './trouble-watch.js';
import { observerOf } from './world-log.js';

const defaultPeriods = 1000;
const maxDefaultMs = 3_600_000;
/** A long run yields after this much real time, so that progress shows and an abort takes effect. */
const sliceMs = 40;
/** A long run looks at the real clock after this many heartbeat intervals. */
const heartbeatsPerStep = 20;
/** A leader that a pause costs is lost within this many timeouts after it, which includes two quorum checks. */
const aftermathTimeouts = 3;
/** The nodes of a long run compact their logs after this many entries, which bounds its memory. */
const snapshotAfter = 10_000;

/** Returns the length of the run that a duration or a load asks for, or null if a brief run is enough. */
export function longRunMs(cell: Cell): number | null {
  const periodMs = loadPeriodOf(cell);
  return cell.durationMs ?? (periodMs === 0 ? null : Math.min(maxDefaultMs, defaultPeriods * periodMs));
}

/** Returns the stability of a brief run, or undefined if no leader commits an entry. */
export function simulateBriefRun(cell: Cell, seed: number, watch: TroubleWatch): CellResult['stability'] {
  const cluster = new WatchedCluster(cell, seed, watch);
  const { world, firstLeader } = cluster;
  if (firstLeader === null) return undefined;
  const beganMs = world.nowMs;
  const lastStep = world.steps + maxStepsPerNode(cell) * world.nodes.length;
  cluster.run(
    briefDurationMs(cell, world.node(firstLeader).state.unfit !== null),
    () => world.steps >= lastStep,
  );
  return {
    durationMs: Math.max(1, Math.round(world.nowMs - beganMs)),
    falseElections: cluster.falseElections,
  };
}

interface LongRun {
  readonly durationMs: number;
  readonly seed: number;
  readonly watch: TroubleWatch;
  /** Ends the run early. The result then covers the time up to that point. */
  readonly signal: AbortSignal;
  readonly onProgress: (share: number) => void;
}

/** Returns the stability under the case's loads, or undefined if no leader commits an entry before they begin. */
export async function simulateLongRun(
  cell: Cell,
  { durationMs, seed, watch, signal, onProgress }: LongRun,
): Promise<CellResult['stability']> {
  const cluster = new WatchedCluster(cell, seed, watch, snapshotAfter);
  const { world, firstLeader: leader } = cluster;
  if (leader === null) return undefined;
  const { heartbeatMs, voters } = cell.cluster;
  const beganMs = world.nowMs;
  const loads = pauseLoadsOf(cell);
  const pauses = new SimulatedPauses(world, loads, { seed, leader, fromMs: 0, untilMs: durationMs });
  const coveredMs = (): number => Math.min(durationMs, Math.max(1, Math.round(world.nowMs - beganMs)));
  // The election that the last pause causes counts, although it comes after the run.
  const aftermathMs = aftermathTimeouts * longestTimeout(cell.cluster);
  const leftMs = (): number =>
    pauses.haveAllBegun
      ? Math.max(beganMs + durationMs, pauses.lastEndMs + aftermathMs) - world.nowMs
      : Infinity;
  for (let yieldMs = -Infinity; leftMs() > 0.001 && !signal.aborted;) {
    if (sharedNowMs() >= yieldMs) {
      onProgress(coveredMs() / durationMs);
      await realImmediate();
      yieldMs = sharedNowMs() + sliceMs;
    }
    cluster.run(Math.min(leftMs(), heartbeatsPerStep * heartbeatMs));
  }
  const stability = { durationMs: coveredMs(), falseElections: cluster.falseElections };
  if (loads.length === 0) return stability;
  const leaders = { ids: voters, first: leader, periods: cluster.timesAsLeader() };
  const exerted = loads.map((load) => pauses.exerted.has(load));
  return {
    ...stability,
    loads: declaredLoads(cell.contention ?? 'none', voters).map((load, at) => ({
      ...load,
      exerted: exerted[at] === true,
      ...reachOf(load, leaders),
    })),
  };
}

/** A cluster without a fault, with the clients of its case. It counts from the first leader's first commit on. */
class WatchedCluster {
  readonly world: World;
  /** Null if no leader got that far. */
  readonly firstLeader: NodeId | null;
  readonly #clients: SimulatedClients | null = null;
  #unplannedElections = 0;
  /** The term in which the target of a leadership transfer campaigns, until the next election. */
  #plannedTerm: number | null = null;
  #latestLeader: { readonly id: NodeId; readonly sinceMs: number } | null = null;
  readonly #ledMs = new Map<NodeId, number>();

  constructor(cell: Cell, seed: number, watch: TroubleWatch, entriesPerSnapshot?: number) {
    const observer = observerOf(false, (event, stamp) => {
      watch.seeSimulated(event, stamp);
      this.#see(event, stamp);
    });
    const world = createWorld(
      cell,
      seed,
      { ...observer, replied: (_node, requestId, outcome) => this.#clients?.replied(requestId, outcome) },
      entriesPerSnapshot,
    );
    this.world = world;
    const hasLed = world.run(electionLimitMs(cell.cluster), () => this.#latestLeader !== null);
    if (hasLed && preferredLeader(cell) !== null && loadPeriodOf(cell) > 0) {
      // `@leader` and `@follower` must refer to the same leader as in the trials.
      this.#recordLeader(settledLeader(world, cell, world.random).id, world.nowMs);
      this.#ledMs.clear();
      this.#unplannedElections = 0;
    }
    this.firstLeader = hasLed ? (world.leader()?.id ?? null) : null;
    if (this.firstLeader === null || cell.clients === null) return;
    const times = { delay: world.options.linkDelay, exitMs: 0 };
    this.#clients = new SimulatedClients(world, cell.clients, this.firstLeader, times, world.random);
  }

  run(forMs: number, until?: () => boolean): void {
    (this.#clients ?? this.world).run(forMs, until);
    this.#clients?.forget();
  }

  /** A leader that was lost counts even if it has no successor yet. */
  get falseElections(): number {
    return this.#unplannedElections + Number(this.world.leader() === undefined && this.#plannedTerm === null);
  }

  /** Returns for how long each node was the latest leader. */
  timesAsLeader(): { readonly leader: NodeId; readonly ms: number }[] {
    if (this.#latestLeader !== null) this.#recordLeader(this.#latestLeader.id, this.world.nowMs);
    return [...this.#ledMs].map(([leader, ms]) => ({ leader, ms }));
  }

  #see(event: CoreEvent | ActorEvent, { node, atMs }: EventStamp): void {
    if (event.type === 'ready') this.#recordLeader(node, atMs);
    if (event.type === 'handedOver') this.#plannedTerm = event.term + 1;
    if (event.type !== 'elected') return;
    if (this.#latestLeader !== null && event.term !== this.#plannedTerm) this.#unplannedElections += 1;
    this.#plannedTerm = null;
  }

  #recordLeader(id: NodeId, nowMs: number): void {
    const last = this.#latestLeader;
    if (last !== null) this.#ledMs.set(last.id, (this.#ledMs.get(last.id) ?? 0) + nowMs - last.sinceMs);
    this.#latestLeader = { id, sinceMs: nowMs };
  }
}

/**
 * Without loss or random delays, each round of heartbeats repeats the last, so a longer run would show nothing new.
 * An unfit leader is the exception, because it waits longer for its quorum only for a while.
 */
function briefDurationMs(cell: Cell, isUnfit: boolean): number {
  const { linkDelay, storeDelay, cluster } = cell;
  const isPeriodic = hasPlainLinks(cell) && linkDelay?.type === 'fixed' && storeDelay?.type === 'fixed';
  return isPeriodic && !isUnfit
    ? 20 * cluster.electionTimeoutMs
    : Math.max(60_000, 400 * cluster.electionTimeoutMs);
}

/**
 * Keeps the cost below a tenth of that of 1,000 trials, which lossy links and clients make costlier too. A round of
 * heartbeats takes about two steps per node.
 */
function maxStepsPerNode(cell: Cell): number {
  if (cell.clients !== null) return 8000;
  return hasPlainLinks(cell) ? 1500 : 4000;
}
