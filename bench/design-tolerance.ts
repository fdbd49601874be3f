/**
 * Finds the longest disturbances that the leader of each design survives, in virtual time. Each seeded trial starts
 * five nodes, waits 2 T to 5 T under a stable leader, and disturbs them once. The leader has survived if it still leads
 * in the same term 3 T after the end. The search bisects, so it assumes that a longer disturbance is never milder.
 */
import { designNames } from '../src/base/options/designs.js';
import { isSettled } from '../src/lab/core-simulator/settled.js';
import type { World } from '../src/lab/core-simulator/world.js';
import type { Cell } from '../src/lab/model/cell.js';
import { resolveCell } from '../src/lab/run/cell.js';
import { createWorld } from '../src/lab/run/simulated-world.js';
import type { NodeId } from '../src/raft/brands.js';
import { invariant } from '../src/raft/invariant.js';
import { drawBetween } from '../src/raft/random.js';
import { printHeader, size } from './support/harness.js';

/** Starts a disturbance. The trial heals the links after `forMs`. */
type Disturbance = (world: World, leader: NodeId, forMs: number) => void;

const timeoutMs = 150;
const limitMs = 10 * timeoutMs;
const pauseStepMs = 5;
const trials = size(200, 2);

const loseHeartbeats: Disturbance = (world, leader) => {
  for (const { id } of world.nodes) if (id !== leader) world.setLink(leader, id, { loss: 1 });
};
const pauseLeader: Disturbance = (world, leader, forMs) => world.stall(leader, forMs);
const pauseAll: Disturbance = (world, _leader, forMs) => {
  for (const { id } of world.nodes) world.stall(id, forMs);
};

printHeader(
  `Longest disturbance without a false election: min / median of ${trials} trials, five nodes, timeout ${timeoutMs} ms`,
);
for (const design of designNames) {
  const cell = resolveCell({
    engine: 'simulation',
    cluster: { design, nodes: 5, electionTimeoutMs: timeoutMs },
  });
  const { heartbeatMs } = cell.cluster;
  const describe = (disturb: Disturbance, stepMs: number, unitMs: number): string =>
    [0, trials / 2]
      .map((maxLost) => longestMs(stepMs, (forMs) => losesAtMost(maxLost, cell, disturb, forMs)))
      .map((forMs) => `${forMs >= limitMs ? '≥ ' : ''}${forMs / unitMs}`)
      .join(' / ');
  console.log(`\n${design}`);
  console.log(
    `  lost heartbeats, one every ${heartbeatMs} ms: ${describe(loseHeartbeats, heartbeatMs, heartbeatMs)}`,
  );
  console.log(`  pause of the leader, ms: ${describe(pauseLeader, pauseStepMs, 1)}`);
  console.log(`  pause of all nodes, ms: ${describe(pauseAll, pauseStepMs, 1)}`);
}

/** Returns the longest tolerated multiple of `stepMs`, up to the first that reaches the limit. */
function longestMs(stepMs: number, isTolerated: (forMs: number) => boolean): number {
  let [good, bad] = [0, Math.ceil(limitMs / stepMs) + 1];
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    if (isTolerated(middle * stepMs)) good = middle;
    else bad = middle;
  }
  return good * stepMs;
}

function losesAtMost(maxLost: number, cell: Cell, disturb: Disturbance, forMs: number): boolean {
  let lost = 0;
  // The loop ends as soon as the remaining trials cannot change the verdict.
  for (let left = trials; lost <= maxLost && lost + left > maxLost; left -= 1)
    if (losesLeader(createWorld(cell, left, {}), disturb, forMs)) lost += 1;
  return lost <= maxLost;
}

function losesLeader(world: World, disturb: Disturbance, forMs: number): boolean {
  world.run(100 * timeoutMs, () => isSettled(world));
  world.run(drawBetween(world.random, 2 * timeoutMs, 3 * timeoutMs));
  const leader = world.leader();
  invariant(leader !== undefined, 'an undisturbed cluster has a leader');
  const isLost = (): boolean => world.leader() !== leader;
  disturb(world, leader.id, forMs);
  if (world.run(forMs, isLost)) return true;
  world.heal();
  return world.run(3 * timeoutMs, isLost);
}
