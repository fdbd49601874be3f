/** A node that still applies what it has missed leaves leadership to a node that is ready. */
import test from 'ava';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { configurationInForce } from '../../../src/raft/log.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import { createWorld, leaderOf } from './worlds.js';

const T = 150;
const applyMsPerEntry = 50;
const late = asNodeId('n1');
const first = asNodeId('n2');
const ready = asNodeId('n3');
const members = { voters: [late, first, ready], learners: [] };

/** Commits entries, and runs until the connected nodes have applied them. */
function write(world: World, count = 100): void {
  for (let value = 0; value < count; value += 1) {
    world.propose(first, value);
    world.run(applyMsPerEntry);
  }
}

const absences = {
  'a restart'(world) {
    world.crash(late);
    write(world);
    world.restart(late);
  },
  'a partition'(world) {
    world.setLink(first, late, { loss: 1 });
    write(world);
    world.heal();
  },
  'a hang'(world) {
    world.stall(late, 100 * applyMsPerEntry);
    write(world);
  },
  joining(world) {
    write(world);
    world.add(late);
    world.changeMembers(first, members, { voters: [first, ready], learners: [] });
  },
  'a snapshot'(world) {
    world.crash(late);
    write(world, 250);
    world.restart(late);
  },
} satisfies Record<string, (world: World) => void>;
type Absence = keyof typeof absences;

const departures: Record<string, (world: World) => unknown> = {
  crashes: (world) => world.crash(first),
  hangs: (world) => world.stall(first, 100 * T),
  transfers: (world) => world.transfer(first),
  'shuts down'(world) {
    world.transfer(first);
    world.run(T, () => world.leader()?.id !== first);
    world.run(2);
    world.crash(first);
  },
  'is removed': (world) => world.changeMembers(first, { voters: [late, ready], learners: [] }, members),
};

/** Every voter has led once, and `first` leads now. */
function worldOf(voters = members.voters): World {
  const configuration = { voters, oldVoters: null, learners: [] };
  const world = createWorld({ configuration, core: coreOptions({}), applyMsPerEntry, snapshotAfter: 150 });
  for (const id of [...voters, first]) {
    world.transfer(leaderOf(world).id, id);
    world.run(2 * T);
  }
  return world;
}

/** Returns a world in which `late` has just received entries that take it over 30 T to apply. */
function worldAfter(absence: Absence): World {
  const world = absence === 'joining' ? worldOf([first, ready]) : worldOf();
  absences[absence](world);
  const { state } = world.node(first);
  const hasReceivedAll = (): boolean =>
    configurationInForce(state.log).configuration.voters.includes(late) &&
    state.leadership?.change === null &&
    state.leadership.peers.every(({ matchIndex }) => matchIndex === state.commitIndex);
  if (!world.run(20 * T, hasReceivedAll)) throw new Error(`${late} did not catch up`);
  return world;
}

for (const absence of Object.keys(absences) as Absence[]) {
  for (const [departure, depart] of Object.entries(departures)) {
    test(`a node that catches up after ${absence} does not keep the lead if the leader ${departure} at once`, (t) => {
      const world = worldAfter(absence);
      depart(world);
      world.run(4 * T);
      const leader = leaderOf(world);
      t.not(leader.id, late);
      t.false(world.run(40 * T, () => world.leader() !== leader));
    });

    test(`a node that catches up after ${absence} never leads if the leader ${departure} three heartbeats later`, (t) => {
      const world = worldAfter(absence);
      world.run(3 * world.options.core.heartbeatMs + 2);
      depart(world);
      t.false(world.run(4 * T, () => world.leader()?.id === late));
      t.is(world.leader()?.id, ready);
    });
  }

  test(`a node that catches up after ${absence} keeps the lead if it was named`, (t) => {
    const world = worldAfter(absence);
    world.transfer(first, late);
    world.run(T);
    t.false(world.run(40 * T, () => world.leader()?.id !== late));
  });
}

test('entries that a node has not missed may wait for an election timeout', (t) => {
  const world = worldOf();
  for (const value of [1, 2]) world.propose(first, value);
  t.false(world.run(2 * T, () => world.nodes.some(({ state }) => state.unapplied > 0)));
});

test('a leader stays if its own load follows a short inherited backlog without a pause', (t) => {
  const world = worldOf();
  world.propose(first, 0);
  world.run(2);
  world.propose(first, 0);
  world.transfer(first);
  world.run(10);
  const leader = leaderOf(world);
  for (let value = 0; value < 100; value += 1) world.propose(leader.id, value);
  world.run(2 * T);
  // A restart empties this node's backlog, so a ready successor exists.
  world.crash(ready);
  world.restart(ready);
  t.true(leader.state.unapplied > 0);
  t.false(world.run(40 * T, () => world.leader() !== leader));
});
