/** Applies the loads of a case to a simulated cluster, on the schedule that threads have too. */
import { minRestShare } from '../../../base/limits.js';
import { streamOf } from '../../../base/random-streams.js';
import type { NodeId } from '../../../raft/brands.js';
import { drawBetween } from '../../../raft/random.js';
import { chosenNodes } from '../../load/selector.js';
import type { Load } from '../../load/load.js';
import type { SimulatedNode } from '../../core-simulator/node.js';
import type { World } from '../../core-simulator/world.js';
import { mayDelayPauses } from '../../result/cases/load-timing.js';
import { countPause, noPauses } from '../../result/figures/loads.js';
import type { PauseCounts } from '../../result/format/run.js';
import { electionLimitMs } from '../../watch/waiting.js';
import { jitterMs, planCycle, planFile, type PlannedPause } from './planned-pauses.js';

/** The part of a schedule that one cluster gets. */
interface Excerpt {
  readonly seed: number;
  /** The leader that `@leader` and `@follower` refer to. */
  readonly leader: NodeId;
  /** The pauses that are due from `fromMs` until `untilMs` of the schedule happen, and `fromMs` is now. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** Called when a pause of a node ends. */
  readonly onResume?: ((node: SimulatedNode, pausedMs: number) => void) | undefined;
}

/** Pauses the nodes and disks of a world from construction on, while the caller runs that world. */
export class SimulatedPauses {
  /** The loads that have paused a node or delayed a write. */
  readonly exerted: Set<Load> = new Set();
  /** The pauses of each load that have begun. */
  readonly counts: Map<Load, PauseCounts> = new Map();
  /** When the pauses that have begun will all have ended, in the world's time. */
  lastEndMs: number = -Infinity;
  readonly #world: World;
  readonly #excerpt: Excerpt;
  /** The world's time at which the schedule began. */
  readonly #originMs: number;
  readonly #shortestExactPeriodMs: number;
  readonly #maxDelayMs: number;
  #unfinishedTurns = 0;

  constructor(world: World, loads: readonly Load[], excerpt: Excerpt) {
    this.#world = world;
    this.#excerpt = excerpt;
    this.#originMs = world.nowMs - excerpt.fromMs;
    this.#shortestExactPeriodMs = Math.min(
      ...loads.map(({ cycle }) => (cycle === null || cycle.random ? Infinity : cycle.everyMs)),
    );
    const { voters } = world.options.configuration;
    const { heartbeatMs } = world.options.core;
    this.#maxDelayMs = mayDelayPauses(loads, voters, heartbeatMs) ? heartbeatMs : jitterMs;
    for (const load of loads) {
      const chosen = chosenNodes(load.nodes ?? 'all', excerpt.leader, voters);
      const nodes = chosen.map((id) => world.node(id));
      const groups = load.nodes === null ? [nodes] : nodes.map((node) => [node]);
      for (const [turn, group] of groups.entries()) this.#schedule(load, group, turn, groups.length);
    }
  }

  /** Whether every pause of the excerpt has begun or was left out. */
  get haveAllBegun(): boolean {
    return this.#unfinishedTurns === 0;
  }

  /** Schedules the pauses of one of the targets that take turns. */
  #schedule(load: Load, group: readonly SimulatedNode[], turn: number, turns: number): void {
    const world = this.#world;
    const { seed, fromMs, untilMs } = this.#excerpt;
    const { core } = world.options;
    const plan =
      load.file === undefined
        ? planCycle(load, { seed, turn, turns, fromMs }, (endMs) => this.#delayMs(endMs))
        : planFile(load, { seed, turn, turns, fromMs }, core.heartbeatMs, electionLimitMs(core));
    const restedMs = new Map<SimulatedNode, number>();
    let planned: PlannedPause;

    const planNext = (): void => {
      planned = plan.next().value;
      if (planned.dueMs >= untilMs) this.#unfinishedTurns -= 1;
      else world.at(this.#originMs + planned.dueMs + planned.delayMs, attempt);
    };
    const attempt = (): void => {
      const { lengthMs, restMs, latestMs } = planned;
      const retryMs = world.nowMs + planned.retryMs;
      const first = load.nodes === 'current-leader' ? world.leader() : group[0];
      if (first === undefined)
        return retryMs < this.#originMs + latestMs ? world.at(retryMs, attempt) : planNext();
      const earliestMs = restedMs.get(first) ?? 0;
      if (Math.ceil(earliestMs * 1e6) > world.nowNs) return world.at(Math.min(earliestMs, retryMs), attempt);
      const paused = load.nodes === null ? group : [first];
      const leader = world.leader();
      const hitsLeader = paused.some((node) => node === leader);
      this.counts.set(load, countPause(this.counts.get(load) ?? noPauses, lengthMs, hitsLeader));
      for (const node of paused) this.#pause(load, node, lengthMs);
      // A row of a file is a write that was slow, so it must not depend on a client whether one meets the stall.
      if (load.kind === 'disk' && load.file !== undefined && leader) world.propose(leader.id, null, 0);
      restedMs.set(first, world.nowMs + lengthMs + minRestShare * restMs);
      planNext();
    };
    this.#unfinishedTurns += 1;
    planNext();
  }

  /**
   * Returns the delay of a pause with an exact period, which would otherwise meet the same phase of the heartbeats for
   * ever. All pauses that end in one period get the same delay, so those that coincide or take turns still do.
   */
  #delayMs(endMs: number): number {
    const periodMs = this.#shortestExactPeriodMs;
    // A pause that ends with its period belongs to it, despite any rounding error.
    const period = Math.ceil(endMs / periodMs - 1e-6);
    return drawBetween(streamOf(this.#excerpt.seed, `delay of period ${period}`), 0, this.#maxDelayMs);
  }

  #pause(load: Load, node: SimulatedNode, forMs: number): void {
    if (!node.up) return;
    const world = this.#world;
    const endMs = world.nowMs + forMs;
    this.lastEndMs = Math.max(this.lastEndMs, endMs);
    if (load.kind !== 'disk') {
      const { onResume } = this.#excerpt;
      world.stall(node.id, forMs);
      this.exerted.add(load);
      // This precedes by a nanosecond what the node does next, which can end a trial.
      if (onResume !== undefined) world.at(endMs - 1e-6, () => onResume(node, forMs));
      return;
    }
    // A shorter stall would replace that of the fault `disk-stall`, and so end it.
    if (node.diskStalledUntilNs < endMs * 1e6) world.stallDisk(node.id, forMs);
    // The write that a stall delays is still pending just before its end.
    if (!this.exerted.has(load))
      world.at(endMs - forMs / 100, () => node.suspended !== null && this.exerted.add(load));
  }
}
