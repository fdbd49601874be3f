/** Replication over slow or lossy links and slow disks. */
import test from 'ava';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import { commands } from '../../raft/setup.js';
import { createWorld, followersOf, leaderOf } from './worlds.js';

const T = 150;

/** The commit latency of each proposed value, in ms, sorted. */
function commitTimes(world: World, count: number, before: () => void): number[] {
  const { id, state } = leaderOf(world);
  const times = Array.from({ length: count }, (_, round) => {
    // Covers every offset between two heartbeats.
    world.run(60 + round);
    const sinceMs = world.nowMs;
    before();
    world.propose(id, 'x');
    world.run(2);
    world.heal();
    world.run(1000, () => state.commitIndex === state.log.entries.length);
    return world.nowMs - sinceMs;
  });
  return times.toSorted((a, b) => a - b);
}

test('lost acknowledgements delay a commit by half a heartbeat interval, and by one at most', (t) => {
  const world = createWorld({ nodes: 3 });
  const leader = leaderOf(world);
  const times = commitTimes(world, 300, () => {
    for (const { id } of followersOf(world)) world.setLink(id, leader.id, { up: false });
  });
  t.true((times[150] ?? NaN) < 20, `${times[150]} ms at p50`);
  t.true((times.at(-1) ?? NaN) < 40, `${times.at(-1)} ms at most`);
});

test('under load an entry is sent once, over links of 50 ms and where each write takes 40 ms', (t) => {
  for (const slow of [{ linkDelay: fixedDelay(50) }, { storeDelay: fixedDelay(40) }]) {
    const sends = new Map<string, number>();
    const world = createWorld(
      { nodes: 3, ...slow },
      {
        sent: (_node, message) => {
          if (message.type !== 'appendEntries') return;
          for (const { term, index } of message.entries) {
            const copy = `${term}@${index} to ${message.to}`;
            sends.set(copy, (sends.get(copy) ?? 0) + 1);
          }
        },
      },
    );
    const leader = leaderOf(world);
    load(world, 1000);
    world.run(5000);
    t.is(leader.state.commitIndex, asLogIndex(101));
    t.is(Math.max(...sends.values()), 1);
  }
});

/** Proposes a value every 10 ms, for `forMs`. */
function load(world: World, forMs: number): void {
  const { id } = leaderOf(world);
  for (let ms = 0; ms < forMs; ms += 10) {
    world.propose(id, ms);
    world.run(10);
  }
}

test('a leader of 5 whose entries reach only one follower steps down, but not one that has none to send', (t) => {
  const reasons: string[] = [];
  const outcomes = new Set<string>();
  const world = createWorld(
    {},
    {
      observed: (_node, { event }) => void (event.type === 'steppedDown' && reasons.push(event.reason)),
      replied: (_node, _requestId, { type }) => outcomes.add(type),
    },
  );
  const leader = leaderOf(world);
  world.run(20 * T);
  const [, ...deaf] = followersOf(world);
  for (const { id } of deaf) world.setLink(leader.id, id, { entriesLost: true });
  load(world, 9 * T);
  t.is(world.leader(), leader);
  load(world, 5 * T);
  t.deepEqual(reasons, ['noProgress']);
  t.true(outcomes.has('outcomeUnknown'));
  t.not(leaderOf(world), leader);
});

test('a leader keeps its place while followers catch up, however long nothing can be committed', (t) => {
  const entries = commands(Array.from({ length: 8000 }, () => 1));
  const hardState = { currentTerm: asTerm(1), votedFor: null };
  const disks = new Map(
    [['n1', entries] as const, ['n2', []] as const, ['n3', []] as const].map(([id, held]) => [
      asNodeId(id),
      { hardState, entries: held },
    ]),
  );
  const world = createWorld({
    nodes: 3,
    core: coreOptions({ maxAppendEntries: 1 }),
    linkDelay: fixedDelay(2),
    disks,
  });
  t.true(world.run(1000, () => world.leader()?.id === 'n1'));
  t.false(world.run(20 * T, () => world.leader()?.id !== 'n1'));
  t.is(world.leader()?.state.commitIndex, asLogIndex(0));
  t.true(world.run(20 * T, () => world.leader()?.state.leadership?.ready === true));
  t.is(world.leader()?.state.currentTerm, asTerm(2));
});
