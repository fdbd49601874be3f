/** A node that still replays its log leads only if no other node can. */
import test from 'ava';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { vanillaRules } from '../../../src/raft/options.js';
import type { SimulatedNode } from '../../../src/lab/core-simulator/node.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import { createWorld, followersOf, leaderOf } from './worlds.js';

const T = 150;
const replayMs = 10_000;

/** Three nodes with a log that takes `replayMs` to replay. */
function worldWithLog(options: Parameters<typeof coreOptions>[0] = {}, seed = 1): World {
  const world = createWorld({ nodes: 3, seed, core: coreOptions(options), replayMsPerEntry: replayMs / 100 });
  world.run(20 * T);
  const leader = leaderOf(world);
  for (let value = 1; value < 100; value += 1) world.propose(leader.id, value);
  world.run(T);
  return world;
}

function restart(world: World, { id }: SimulatedNode): void {
  world.crash(id);
  world.restart(id);
  world.run(2 * T);
}

for (const place of [0, 1] as const) {
  test(`a transfer to the best successor avoids follower ${place} while it replays`, (t) => {
    const world = worldWithLog();
    const followers = followersOf(world);
    restart(world, followers[place]);
    world.transfer(leaderOf(world).id);
    world.run(T / 2);
    t.is(world.leader(), followers[place === 0 ? 1 : 0]);
  });

  test(`after a crash of the leader, follower ${place} campaigns last while it replays`, (t) => {
    const world = worldWithLog();
    const followers = followersOf(world);
    restart(world, followers[place]);
    world.crash(leaderOf(world).id);
    t.is(leaderOf(world), followers[place === 0 ? 1 : 0]);
  });
}

test('a priority takes effect only after the replay', (t) => {
  const world = worldWithLog({ priorities: { n1: 1 } });
  const preferred = leaderOf(world);
  t.is(preferred.id as string, 'n1');
  restart(world, preferred);
  t.false(world.run(replayMs - 2 * T, () => world.leader() === preferred));
  t.true(world.run(20 * T, () => world.leader() === preferred));
});

test('a replaying node that is the only choice leads, and of two the one with less to replay', (t) => {
  const world = worldWithLog();
  const [later, earlier] = followersOf(world);
  restart(world, earlier);
  restart(world, later);
  world.transfer(leaderOf(world).id);
  world.run(T);
  t.is(world.leader(), earlier);
  t.false(world.run(2 * replayMs, () => world.leader() !== earlier));
});

test('a replaying node keeps the leadership that was transferred to it by name', (t) => {
  const world = worldWithLog();
  const [chosen] = followersOf(world);
  restart(world, chosen);
  world.transfer(leaderOf(world).id, chosen.id);
  world.run(replayMs / 2);
  t.is(world.leader(), chosen);
});

test('if all nodes replay, the one that is elected stays', (t) => {
  const world = worldWithLog();
  for (const { id } of world.nodes) world.crash(id);
  for (const { id } of world.nodes) world.restart(id);
  const leader = leaderOf(world);
  t.false(world.run(2 * replayMs, () => world.leader() !== leader));
});

test('a replaying node that wins a random election passes leadership to a ready one', (t) => {
  let wins = 0;
  for (let seed = 1; seed <= 10; seed += 1) {
    const world = worldWithLog({ rules: vanillaRules }, seed);
    const [replaying, ready] = followersOf(world);
    restart(world, replaying);
    world.crash(leaderOf(world).id);
    if (leaderOf(world) === replaying) wins += 1;
    world.run(3 * T);
    t.is(world.leader(), ready);
  }
  t.true(wins > 0);
});
