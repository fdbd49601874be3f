/** Simulates a design in a case of `design-cases.ts`. */
import { isSettled } from '../../src/lab/core-simulator/settled.js';
import type { Cell } from '../../src/lab/model/cell.js';
import { whyOutsideModel } from '../../src/lab/result/cases/model-scope.js';
import { resolveCell } from '../../src/lab/run/options/cell.js';
import { createWorld } from '../../src/lab/run/simulation/simulated-world.js';
import { electionJob } from '../../src/lab/run/simulation/simulated.js';
import { invariant } from '../../src/raft/invariant.js';
import { drawBetween } from '../../src/raft/random.js';
import type { Case } from './design-cases.js';

/** The wait for an election after a fault, in election timeouts. The Go driver waits as long. */
const limitTimeouts = 10;
/** A case ends early if none of this many trials had an election. */
const quietTrials = 100;

/** Returns the case as `electorate bench` would resolve it. */
export function cellOf(each: Case): Cell {
  const { design, fault, nodes, timeoutMs, heartbeatMs, linkDelay, linkLoss, storeDelay, writeEveryMs } =
    each;
  return resolveCell({
    engine: 'simulation',
    // A simulation has no processes, and both faults share one injector.
    fault: fault === 'kill' ? 'crash' : fault,
    linkDelay,
    linkLoss,
    storeDelay,
    ...(writeEveryMs !== undefined && { clients: 1, clientIntervalMs: writeEveryMs }),
    cluster: { design, nodes, electionTimeoutMs: timeoutMs, heartbeatMs },
  });
}

/** Whether a report would present the case without a caveat. To a report, a fault that ends is a load. */
export function isInScope(each: Case): boolean {
  const { fault, forMs, disks = 'leader' } = each;
  const target = { leader: '@leader', followers: '@n2:n3:n4:n5', all: '' }[disks];
  const cause =
    forMs === undefined
      ? { fault }
      : { fault: null, contention: `${fault === 'hang' ? 'hog' : 'disk'}:${forMs}/${10 * forMs}${target}` };
  return whyOutsideModel({ cell: { ...cellOf(each), ...cause } }) === null;
}

/** Returns the election latency of each seeded trial, or infinity if it had no election. */
export function simulateDesign(each: Case, trials: number, firstSeed: number = 1): number[] {
  const cell = cellOf(each);
  const elect = electionJob.prepare({ cell, run: 0 });
  const latenciesMs: number[] = [];
  for (let seed = firstSeed; latenciesMs.length < trials; seed += 1) {
    const latencyMs =
      each.forMs === undefined
        ? (elect(seed, 0).election.electedMs ?? Infinity)
        : stall(cell, seed, each, each.forMs);
    latenciesMs.push(latencyMs <= limitTimeouts * each.timeoutMs ? latencyMs : Infinity);
    if (latenciesMs.length === quietTrials && !latenciesMs.some(Number.isFinite)) break;
  }
  return latenciesMs;
}

/** Injects a fault that ends by itself, which `electorate bench` does not offer. */
function stall(
  cell: Cell,
  seed: number,
  { fault, disks, timeoutMs, writeEveryMs }: Case,
  forMs: number,
): number {
  const world = createWorld(cell, seed, {});
  world.run(100 * timeoutMs, () => isSettled(world));
  world.run(drawBetween(world.random, 2 * timeoutMs, 3 * timeoutMs));
  const leader = world.leader();
  invariant(leader !== undefined, 'an undisturbed cluster has a leader');
  const run = (lengthMs: number, until?: () => boolean): boolean => {
    if (writeEveryMs === undefined) return world.run(lengthMs, until);
    for (let leftMs = lengthMs; leftMs > 0; leftMs -= writeEveryMs) {
      world.propose(leader.id, null);
      if (world.run(Math.min(leftMs, writeEveryMs), until)) return true;
    }
    return false;
  };
  if (writeEveryMs !== undefined) run(drawBetween(world.random, timeoutMs, writeEveryMs));
  const beganMs = world.nowMs;
  const term = leader.state.currentTerm;
  if (fault === 'hang') world.stall(leader.id, forMs);
  else {
    const groups = { all: world.nodes, followers: world.nodes.filter((node) => node !== leader) };
    for (const { id } of disks === undefined ? [leader] : groups[disks]) world.stallDisk(id, forMs);
    world.propose(leader.id, null);
  }
  const isElected = (): boolean => (world.leader()?.state.currentTerm ?? term) > term;
  return run(limitTimeouts * timeoutMs, isElected) ? world.nowMs - beganMs : Infinity;
}
