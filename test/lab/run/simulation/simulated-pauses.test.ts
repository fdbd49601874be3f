/** The schedule of pauses in virtual time, and the options that a simulation refuses with them. */
import test from 'ava';
import { asNodeId } from '../../../../src/raft/brands.js';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import { SimulatedPauses } from '../../../../src/lab/run/simulation/simulated-pauses.js';
import { createWorld } from '../../../../src/lab/run/simulation/simulated-world.js';
import { loadsOf } from '../../../../src/lab/load/loads.js';
import type { ClusterOptions } from '../../../../src/index.js';

const heartbeatMs = 400;

/** Returns the pauses that a world was asked for, with their times since the load began. It pauses no node. */
function pausesOf(contention: string, untilMs: number, cluster: ClusterOptions = {}) {
  const cell = resolveCell({
    engine: 'simulation',
    contention,
    cluster: { nodes: 3, electionTimeoutMs: 2000, heartbeatMs, ...cluster },
  });
  const world = createWorld(cell, 1, {});
  world.run(5000);
  const pauses: { id: string; atMs: number; forMs: number }[] = [];
  world.stall = (id, forMs) => void pauses.push({ id, forMs, atMs: world.nowMs - 5000 });
  const load = new SimulatedPauses(world, loadsOf(cell), {
    seed: 1,
    leader: asNodeId('n1'),
    fromMs: 0,
    untilMs,
  });
  world.run(2 * untilMs, () => load.haveAllBegun);
  return pauses;
}

for (const [target, ids] of [
  ['', 'n1 n2 n3'],
  ['@all', 'n1 n2 n3'],
  ['@leader', 'n1'],
  ['@current-leader', 'n1'],
  ['@follower', 'n2'],
  ['@n2:n3', 'n2 n3'],
] as const)
  test(`a simulated stop:100/1000${target} pauses ${ids} once per period`, (t) => {
    t.deepEqual(
      pausesOf(`stop:100/1000${target}`, 3000)
        .map(({ id }) => id)
        .toSorted(),
      ids.split(' ').flatMap((id) => [id, id, id]),
    );
  });

test('a simulated pause with an exact period is late by a random part of a heartbeat interval', (t) => {
  const delaysMs = pausesOf('hog:100/5000@n1', 100_000).map(
    ({ atMs }, period) => atMs - 5000 * period - 4900,
  );
  t.true(delaysMs.every((ms) => ms >= 0 && ms <= heartbeatMs));
  t.true(Math.max(...delaysMs) - Math.min(...delaysMs) > heartbeatMs / 2);
});

test('simulated pauses that coincide on the schedule still do, also with different periods', (t) => {
  const pauses = pausesOf('hog:100/5000@n1+stop:100/10000@n2', 50_000);
  const startsOf = (node: string) => pauses.filter(({ id }) => id === node).map(({ atMs }) => atMs);
  t.is(startsOf('n2').length, 5);
  t.deepEqual(
    startsOf('n2'),
    startsOf('n1').filter((_, at) => at % 2 === 1),
  );
});

test('random lengths are exponential, and a node rests between two of its pauses', (t) => {
  const pauses = pausesOf('hog:~10/~40@n1', 40_000);
  const meanMs = pauses.reduce((sum, { forMs }) => sum + forMs, 0) / pauses.length;
  const longShare = pauses.filter(({ forMs }) => forMs > 20).length / pauses.length;
  t.true(
    Math.abs(pauses.length - 1000) < 100 && Math.abs(meanMs - 10) < 1,
    `${pauses.length} of ${meanMs} ms`,
  );
  t.true(Math.abs(longShare - Math.exp(-2)) < 0.04, `${longShare}`);
  t.true(pauses.every(({ atMs, forMs }, at) => atMs + forMs < (pauses[at + 1]?.atMs ?? Infinity)));
});

test('each design and timeout gets the same simulated pauses', (t) => {
  const other = { design: 'etcd', electionTimeoutMs: 1000, heartbeatMs: 200 } as const;
  t.deepEqual(pausesOf('hog:~80/~1000@all', 5000, other), pausesOf('hog:~80/~1000@all', 5000));
});

for (const [options, message] of [
  [{ contention: 'hog:1/10@all+burners:1' }, /such as hog:.*got .*burners:1/u],
  [{ contention: 'main:10/100' }, /such as hog:/u],
  [{ contention: 'disk:20', clients: 1 }, /such as disk:.*`storeDelay`/u],
  [{ contention: 'disk:20/100@all' }, /with `clients`/u],
  [{ contention: 'hog:~80/~1000@all', engine: 'threads' }, /as in hog:80\/~1000@all/u],
  [{ durationMs: 100 }, /from 500 to 604800000 \(a week, in a simulation\), got 100$/u],
  [{ durationMs: 30 * 86_400_000 }, /from 500 to 604800000 /u],
  [{ durationMs: 7_200_000, engine: 'simulaton' as 'simulation' }, /`engine`/u],
  [{ durationMs: 100, engine: 'threads' }, /from 500 to 3600000 /u],
  [{ durationMs: 30 * 86_400_000, engine: 'threads', writes: true }, /from 500 to 60000 /u],
  [{ durationMs: 86_400_000, clients: 2 }, /`clientIntervalMs` to be at least 173 .* a million times/u],
  [{ contention: 'disk:6s/~1h@all', clients: 1 }, /`clientIntervalMs` to be at least 108 /u],
  [{ contention: 'stop:6s/25h@all' }, /a day in a simulation/u],
  [{ contention: 'stop:6s/~1h@all', engine: 'threads' }, /up to 60000 ms .*--engine simulation/u],
  [{ contention: 'main:1/60001', engine: 'threads' }, /up to 60000 ms/u],
  [{ durationMs: 3_600_001, engine: 'threads' }, /\(an hour, in real time\), got/u],
] as const)
  test(`the engine refuses ${JSON.stringify(options)}`, (t) => {
    t.throws(() => resolveCell({ engine: 'simulation', ...options }), { code: 'invalidOption', message });
  });

for (const contention of ['hog:100/3000@all', 'hog:1900/6000@all', 'hog:100/6000@all'])
  test(`the nodes of ${contention} take turns, and the delay against locking makes none overlap`, (t) => {
    const pauses = pausesOf(contention, 120_000);
    t.true(pauses.every(({ atMs, forMs }, at) => atMs + forMs < (pauses[at + 1]?.atMs ?? Infinity)));
  });

for (const restMs of [100, 400, 410, 450, 900, 3900])
  test(`regression: a simulated rest of ${restMs} ms keeps its length beside heartbeats every 400 ms`, (t) => {
    const periodMs = 1000 + restMs;
    t.deepEqual(
      pausesOf(`stop:1000/${periodMs}@n1`, 4 * periodMs).map(({ atMs }) => Math.round(atMs)),
      [0, 1, 2, 3].map((period) => restMs + period * periodMs),
    );
  });
