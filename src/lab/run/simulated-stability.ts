/**
 * Counts the false elections of a simulated case. Its trials are too short to see them, and start over if the leader
 * changes. A cluster of its own therefore runs without a fault, which leaves the seeded elections as they are.
 */
import type { WorldObserver } from '../core-simulator/observer.js';
import type { World } from '../core-simulator/world.js';
import { hasPlainLinks } from '../model/network.js';
import { SimulatedClients } from '../client/simulated-clients.js';
import { electionLimitMs } from '../watch/waiting.js';
import type { Cell } from '../model/cell.js';
import type { CellResult } from '../result/result.js';
import { TroubleWatch } from './trouble-watch.js';
import { observerOf } from './world-log.js';

/** Returns the stability from the first leader's first commit on, or undefined if no leader gets that far. */
export function simulateStability(
  cell: Cell,
  createWorld: (observer: WorldObserver) => World,
  watch: TroubleWatch,
): CellResult['stability'] {
  let clients: SimulatedClients | null = null;
  let hasLed = false;
  let falseElections = 0;
  /** The term in which the target of a leadership transfer campaigns, until the next election. */
  let plannedTerm: number | null = null;
  const world = createWorld({
    ...observerOf(false, (event, stamp) => {
      watch.seeSimulated(event, stamp);
      if (event.type === 'ready') hasLed = true;
      if (event.type === 'handedOver') plannedTerm = event.term + 1;
      if (event.type !== 'elected') return;
      if (hasLed && event.term !== plannedTerm) falseElections += 1;
      plannedTerm = null;
    }),
    replied: (_node, requestId, outcome) => clients?.replied(requestId, outcome),
  });
  world.run(electionLimitMs(cell.cluster), () => hasLed);
  const leader = world.leader();
  if (!hasLed || leader === undefined) return undefined;
  if (cell.clients !== null) {
    const times = { delay: world.options.linkDelay, exitMs: 0 };
    clients = new SimulatedClients(world, cell.clients, leader.id, times, world.random);
  }
  const beganMs = world.nowMs;
  const lastStep = world.steps + maxStepsPerNode(cell) * world.nodes.length;
  (clients ?? world).run(durationOf(cell, leader.state.unfit !== null), () => world.steps >= lastStep);
  // A leader that was lost counts even if it has no successor yet.
  if (world.leader() === undefined && plannedTerm === null) falseElections += 1;
  return { durationMs: Math.max(1, Math.round(world.nowMs - beganMs)), falseElections };
}

/**
 * Without loss or random delays, each round of heartbeats repeats the last, so a longer run would show nothing new.
 * An unfit leader is the exception, because it waits longer for its quorum only for a while.
 */
function durationOf(cell: Cell, isUnfit: boolean): number {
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
