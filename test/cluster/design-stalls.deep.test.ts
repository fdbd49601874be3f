/** How many leaders each design loses to a stall, with the actors and in the core simulator. */
import test from 'ava';
import type { Design } from '../../src/base/options/designs.js';
import { Cluster } from '../../src/index.js';
import { coreOptions } from '../../src/base/options/core-options.js';
import { createWorld, leaderOf } from '../lab/core-simulator/worlds.js';

const T = 1000;
const trials = 20;

type Stalled = 'the leader' | "the leader's disk" | "the followers' disks" | 'all disks';

function disksOf<Id>(stalled: Stalled, ids: readonly Id[], leader: Id): Id[] {
  return ids.filter((id) => stalled === 'all disks' || (id === leader) === (stalled === "the leader's disk"));
}

/** The wait before a stall, which spreads the stalls over the phases of the timers. */
const waitMs = (trial: number) => T * (1 + ((trial * 0.618) % 1));

async function lostByActors(design: Design, stalled: Stalled, forMs: number) {
  await using cluster = await Cluster.start({
    engine: 'simulation',
    design,
    electionTimeoutMs: T,
    nodes: 5,
    seed: 1,
  });
  let lost = 0;
  for (let trial = 0; trial < trials; trial += 1) {
    // A fast write makes the nodes forget the last stall.
    await cluster.propose(trial);
    const { id, term } = await cluster.settle();
    await cluster.sleep(waitMs(trial));
    if (stalled === 'the leader') await cluster.hang(id);
    else {
      for (const each of disksOf(stalled, cluster.nodeIds, id)) await cluster.stallDisk(each, forMs);
      cluster.propose(trial).catch(() => {});
    }
    await cluster.sleep(forMs);
    if (stalled === 'the leader') await cluster.resume(id);
    await cluster.sleep(2 * T);
    if ((await cluster.settle()).term !== term) lost += 1;
  }
  return lost;
}

function lostByCore(design: Design, stalled: Stalled, forMs: number) {
  let lost = 0;
  for (let seed = 0; seed < trials; seed += 1) {
    const world = createWorld({ seed, core: coreOptions({ design, electionTimeoutMs: T }) });
    world.run(5 * T);
    const leader = leaderOf(world);
    world.run(waitMs(seed));
    const term = leader.state.currentTerm;
    if (stalled === 'the leader') world.stall(leader.id, forMs);
    else {
      for (const { id } of disksOf(stalled, world.nodes, leader)) world.stallDisk(id, forMs);
      world.propose(leader.id, seed);
    }
    world.run(forMs + 2 * T);
    if (world.leader()?.state.currentTerm !== term) lost += 1;
  }
  return lost;
}

for (const [design, stalled, timeouts, min, max] of [
  ['etcd', "the leader's disk", 0.7, 0, 0],
  ['etcd', "the leader's disk", 1.5, 17, 20],
  ['etcd', "the followers' disks", 3, 20, 20],
  ['etcd', 'all disks', 3, 0, 0],
  ['hashicorp', "the leader's disk", 4, 0, 0],
  ['hashicorp', 'all disks', 3, 0, 0],
  ['hashicorp', 'the leader', 0.42, 0, 0],
  // A leader survives if replies were on their way when it paused, which is so for 2 % of the time.
  ['hashicorp', 'the leader', 0.6, 19, 20],
  ['sofajraft', "the leader's disk", 4, 0, 0],
  ['sofajraft', "the followers' disks", 12, 0, 0],
  ['vanilla', "the leader's disk", 1.5, 0, 0],
  ['lease-only', "the leader's disk", 4, 20, 20],
] as const)
  for (const [driver, lostBy] of [
    ['the actors', lostByActors],
    ['the core simulator', lostByCore],
  ] as const)
    test(`regression: in ${driver}, a stall of ${stalled} for ${timeouts} T costs ${design} ${min} to ${max} of ${trials} leaders`, async (t) => {
      const lost = await lostBy(design, stalled, timeouts * T);
      t.true(lost >= min && lost <= max, `${lost} were lost`);
    });
