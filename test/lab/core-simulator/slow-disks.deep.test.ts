/** Disks on which a write takes longer than the election timeout, which is 150 ms in these tests. */
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import { recordWriteLatency, quorumWriteTimeoutMs } from '../../../src/raft/extensions/disks.js';
import { fixedDelay, type Delay } from '../../../src/base/options/delay.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import { seedCount } from '../../support/seeded.js';
import { createWorld, followersOf, idsOf, leaderOf } from './worlds.js';

/** A simulation, and a function that measures how long a value takes to commit under any leader. */
function createSlowWorld(
  nodes: number,
  seed: number,
  storeDelay: Delay,
): { readonly world: World; readonly write: () => number } {
  let committed = 0;
  const world = createWorld(
    { nodes, seed, storeDelay },
    { replied: (_node, _requestId, { type }) => void (type === 'committed' && (committed += 1)) },
  );
  const write = (): number => {
    const sinceMs = world.nowMs;
    const before = committed;
    const isDone = (): boolean => committed > before;
    while (!isDone() && world.nowMs - sinceMs < 100_000) {
      const leader = world.leader();
      if (leader !== undefined) world.propose(leader.id, 'x');
      world.run(100, isDone);
    }
    return world.nowMs - sinceMs;
  };
  return { world, write };
}

for (const [minMs, maxMs] of [
  [140, 200],
  [300, 900],
  [1000, 1200],
  [2000, 6000],
] as const) {
  test(`groups whose writes all take ${minMs} to ${maxMs} ms elect a leader, replace it and keep the next one`, (t) => {
    for (const nodes of [3, 5]) {
      for (let seed = 1; seed <= seedCount(10); seed += 1) {
        const what = `${nodes} nodes, seed ${seed}`;
        const { world, write } = createSlowWorld(nodes, seed, { type: 'uniform', minMs, maxMs });
        t.true(write() < 10 * maxMs, what);
        const first = world.leader();
        if (first !== undefined) world.crash(first.id);
        t.true(write() < 10 * maxMs, what);
        const term = world.leader()?.state.currentTerm;
        for (let times = 0; times < 10; times += 1) t.true(write() <= 3 * maxMs, what);
        t.is(world.leader()?.state.currentTerm, term, what);
      }
    }
  });
}

test('a leader among disks whose writes vary from 100 to 900 ms is rarely replaced', (t) => {
  let elections = 0;
  for (let seed = 1; seed <= 10; seed += 1) {
    const { world, write } = createSlowWorld(5, seed, { type: 'uniform', minMs: 100, maxMs: 900 });
    const term = (): number => Math.max(...world.nodes.map(({ state }) => state.currentTerm));
    write();
    const first = term();
    for (let times = 0; times < 40; times += 1) {
      world.propose(world.leader()?.id ?? asNodeId('n1'), 'x');
      world.run(900);
    }
    elections += term() - first;
  }
  // Without the margin of a leader among slow disks, there are 13.
  t.true(elections <= 5, `${elections} elections`);
});

test('a pause of all nodes does not count towards the progress check', (t) => {
  const { world, write } = createSlowWorld(3, 1, fixedDelay(1));
  write();
  const leader = leaderOf(world);
  const term = leader.state.currentTerm;
  for (const { id } of followersOf(world)) world.setLink(leader.id, id, { entriesLost: true });
  world.propose(leader.id, 'x');
  world.run(300);
  for (const { id } of world.nodes) world.stall(id, 2000);
  world.run(2300);
  world.heal();
  write();
  t.is(Number(world.leader()?.state.currentTerm), term);
});

test('a leader stays when all disks hang together for 2 s', (t) => {
  const { world, write } = createSlowWorld(5, 1, fixedDelay(1));
  write();
  const leader = leaderOf(world);
  for (const { id } of world.nodes) world.stallDisk(id, 2000);
  t.true(write() < 2100);
  t.is(world.leader(), leader);
});

test('a leader with the only slow disk loses leadership, and the group is not slowed down', (t) => {
  for (const nodes of [3, 5]) {
    const { world, write } = createSlowWorld(nodes, 1, fixedDelay(1));
    write();
    const slow = leaderOf(world);
    const isSlow = (forMs: number): void => {
      for (let ms = 0; ms < forMs; ms += 5) {
        world.stallDisk(slow.id, 1000);
        world.run(5);
      }
    };
    world.stallDisk(slow.id, 1000);
    world.propose(slow.id, 'x');
    isSlow(2 * 150 + 20);
    const next = leaderOf(world);
    t.not(next, slow);
    const term = next.state.currentTerm;
    for (let times = 0; times < 50; times += 1) {
      isSlow(200);
      t.true(write() < 10);
    }
    t.is(world.leader(), next);
    t.is(next.state.currentTerm, term);
  }
});

test('a write latency of an hour counts only if a quorum has it, and the write timeout is capped at 100 T', (t) => {
  const world = createWorld();
  const { state } = leaderOf(world);
  const [first, second] = followersOf(world);
  for (const id of [state.id, first.id]) recordWriteLatency(state, id, 3_600_000);
  t.is(quorumWriteTimeoutMs(state), 0);
  recordWriteLatency(state, second.id, 3_600_000);
  t.is(quorumWriteTimeoutMs(state), 100 * 150);
});

test('a group whose writes all take 2 s adds a voter while its clients keep writing', (t) => {
  let outcome: string | undefined;
  const world = createWorld(
    { nodes: 3, storeDelay: fixedDelay(2000) },
    { replied: (_node, requestId, { type }) => void (requestId === 1 && (outcome = type)) },
  );
  world.run(30_000);
  const leader = leaderOf(world);
  world.add(asNodeId('n4'));
  world.changeMembers(leader.id, { voters: idsOf(4), learners: [] }, { voters: idsOf(3), learners: [] }, 1);
  for (let values = 0; values < 20; values += 1) {
    world.run(3000);
    world.propose(leader.id, 'x');
  }
  t.is(outcome, 'membersChanged');
});
