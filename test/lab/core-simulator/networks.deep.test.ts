/** Elections over long and lossy links, and in large groups. The first node leads before each fault. */
import test from 'ava';
import { resolveCell } from '../../../src/lab/run/options/cell.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import { createWorld } from '../../../src/lab/run/simulation/simulated-world.js';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { asNodeId } from '../../../src/raft/brands.js';
import type { Message } from '../../../src/raft/messages.js';
import { seedCount } from '../../support/seeded.js';

const n1 = asNodeId('n1');

/** n2 is nearest to the leader, but far from every quorum without it. n4 lies between n3 and n5. */
const cities = {
  regions: { a: 1, b: 1, c: 1, d: 1, e: 1 },
  // prettier-ignore
  regionDelay: { 'a-b': 30, 'a-c': 70, 'a-d': 70, 'a-e': 70, 'b-c': 100, 'b-d': 100, 'b-e': 100, 'c-d': 20, 'c-e': 40, 'd-e': 20 },
  cluster: { electionTimeoutMs: 500 },
};

function start(options: CellOptions, seed = 1) {
  const sent: Message[] = [];
  const rounds: string[] = [];
  const world = createWorld(resolveCell({ engine: 'simulation', ...options }), seed, {
    sent: (_node, message) => void sent.push(message),
    observed: ({ id }, { event }) =>
      void (event.type === 'roundOpened' && rounds.push(`${id} ${event.phase}`)),
  });
  const first = () => world.leader()?.state.leadership?.peers.find((peer) => peer.successorWaitMs === 0)?.id;
  /** Waits for a leader other than n1, and returns how long that took. */
  const failover = () => {
    const sinceMs = world.nowMs;
    rounds.length = 0;
    world.run(10_000, () => (world.leader()?.id ?? n1) !== n1);
    return world.nowMs - sinceMs;
  };
  return { world, sent, rounds, first, failover };
}

function settled(options: CellOptions, seed = 1) {
  const scene = start(options, seed);
  const { world } = scene;
  world.run(10_000, () => world.leader() !== undefined);
  world.run(1000);
  world.transfer(world.leader()?.id ?? n1, n1);
  world.run(4000);
  if (world.leader()?.id !== n1) throw new Error('The transfer to n1 failed');
  return scene;
}

for (const [fault, exitNotice, limitMs] of [
  ['crash', false, 655],
  ['hang', false, 655],
  ['crash', true, 45],
  ['transfer', false, 115],
] as const) {
  test(`regions, ${fault}${exitNotice ? ' with an exit notice' : ''}: the node nearest to a quorum is the only candidate`, (t) => {
    const { world, rounds, failover } = settled({
      ...cities,
      cluster: { ...cities.cluster, rules: { exitNotice } },
    });
    if (fault === 'hang') world.stall(n1, 1e6);
    else world[fault](n1);
    t.true(failover() < limitMs);
    t.deepEqual(
      rounds.filter((round) => round.endsWith(' vote')),
      ['n4 vote'],
    );
  });
}

test('regions: a priority outranks the distance, and nearer successors wait for its slower election', (t) => {
  const { world, rounds, failover } = settled({
    ...cities,
    cluster: { ...cities.cluster, priorities: { n1: 2, n2: 1 } },
  });
  world.crash(n1);
  failover();
  t.deepEqual(
    rounds.filter((round) => round.endsWith(' vote')),
    ['n2 vote'],
  );
});

test('regions: if the first successor fails with the leader, the next waits less than a round trip longer', (t) => {
  const { world, rounds } = settled(cities);
  world.crash(n1);
  world.crash(asNodeId('n4'));
  rounds.length = 0;
  t.true(world.run(500 + 70 + 40, () => rounds.length > 0));
  t.true(world.run(405, () => world.leader() !== undefined));
});

test('regions: entries on their way cost no rank, but overdue ones do, even if the leader writes at every heartbeat', (t) => {
  const { world, first } = settled(cities);
  const firstUnderWrites = () =>
    Array.from({ length: 150 }, () => {
      world.propose(n1, 'x');
      world.run(5);
      return first();
    });
  t.deepEqual([...new Set(firstUnderWrites())], ['n4']);
  world.setLink(n1, asNodeId('n4'), { entriesLost: true });
  firstUnderWrites();
  t.deepEqual([...new Set(firstUnderWrites())], ['n3']);
});

test('regions: the first successor retries and wins after a lease that began late, because a detour is faster than the link', (t) => {
  const { world, rounds, failover } = settled({
    ...cities,
    regions: { a: 1, b: 1, c: 1 },
    regionDelay: { 'a-b': 10, 'b-c': 30, 'a-c': 80 },
  });
  world.crash(n1);
  failover();
  t.deepEqual(
    rounds.filter((round) => round.endsWith(' vote')),
    ['n2 vote'],
  );
});

test('regions: ranks follow a change of the links between followers, and a follower that fails', (t) => {
  const { world, first } = settled(cities);
  for (const [from, to] of [
    ['n3', 'n4'],
    ['n4', 'n3'],
  ] as const)
    world.setLink(asNodeId(from), asNodeId(to), { delay: fixedDelay(90) });
  world.run(28_000);
  t.is(first(), asNodeId('n5'));
  world.crash(asNodeId('n3'));
  world.run(1000);
  t.is(first(), asNodeId('n2'));
});

test('regions: a change of the leader’s own link starts a survey within twelve heartbeats', (t) => {
  const { world, sent } = settled(cities);
  sent.length = 0;
  world.setLink(n1, asNodeId('n2'), { delay: fixedDelay(90) });
  world.run(1300);
  t.true(sent.some(({ type }) => type === 'probe'));
});

test('regions: jitter does not make the first rank flap among equally distant nodes', (t) => {
  for (let seed = 1; seed <= seedCount(3); seed += 1) {
    const { world, first } = settled(
      { ...cities, regionDelay: { type: 'uniform', minMs: 40, maxMs: 60 } },
      seed,
    );
    let changes = 0;
    for (let heartbeats = 0; heartbeats < 600; heartbeats += 1) {
      const before = first();
      world.run(100);
      if (first() !== before) changes += 1;
    }
    t.true(changes <= 4, `seed ${seed}: ${changes} changes`);
  }
});

test('regions: an adaptive timeout below the round trip does not keep leadership from a distant node', (t) => {
  const { world } = settled({
    regions: { a: 1, b: 4 },
    regionDelay: 60,
    cluster: { electionTimeoutMs: 'adaptive' },
  });
  t.like(world.leader()?.state, { id: n1, currentTerm: 2 });
});

for (const [name, options, share] of [
  ['short links', {}, 0],
  ['the vanilla profile', { ...cities, cluster: { ...cities.cluster, profile: 'vanilla' } }, 0],
  ['long links', cities, 0.05],
] as const) {
  test(`probes are at most ${100 * share} % of an idle group’s messages with ${name}`, (t) => {
    const { world, sent } = settled(options);
    sent.length = 0;
    world.run(26_000);
    t.true(sent.filter(({ type }) => type.startsWith('probe')).length <= share * sent.length);
  });
}

test('with 10 % loss, no election of three nodes waits for a second timeout', (t) => {
  for (let seed = 0; seed < seedCount(40); seed += 1) {
    const { world } = start({ linkLoss: 0.1, cluster: { nodes: 3 } }, seed);
    world.run(1000);
    world.crash(world.leader()?.id ?? n1);
    t.true(
      world.run(230, () => world.leader() !== undefined),
      `seed ${seed}`,
    );
  }
});

for (const isRestart of [false, true]) {
  test(`few of 51 nodes campaign when all ${isRestart ? 'restart' : 'start'} and replies are slow`, (t) => {
    const { world, rounds } = start({ linkDelay: 25, cluster: { nodes: 51 } });
    if (isRestart) {
      world.run(300);
      for (const { id } of world.nodes) world.crash(id);
      world.run(100);
      for (const { id } of world.nodes) world.restart(id);
      rounds.length = 0;
    }
    t.true(world.run(450, () => world.leader() !== undefined));
    t.true(rounds.length <= 5, rounds.join(', '));
  });
}
