/** In the simulation, a script sees each step as it happens, and looking changes nothing. */
import test from 'ava';
import { Cluster, type ClusterEvent } from '../../../src/index.js';
import { record } from '../../../src/lab.js';

const simulation = { engine: 'simulation', seed: 1, nodes: 3 } as const;

for (const fault of ['crash', 'hang'] as const)
  test(`a ${fault} in reaction to an event lands before the node's next step, and loses no event`, async (t) => {
    for (const store of ['disk', 'memory'] as const)
      for (const type of ['roundOpened', 'answered', 'voteGranted', 'written', 'elected'] as const) {
        const events: ClusterEvent[] = [];
        await using cluster = await Cluster.start(
          { ...simulation, nodes: 5, store, routing: 'supervisor' },
          { onEvent: (event) => events.push(event) },
        );
        const { node, atMs, cause } = await cluster.waitFor(type);
        await cluster.node(node).status();
        t.is((await cluster[fault](node)).atMs, atMs, type);
        await cluster.sleep(5);
        const own = events.filter((event) => event.node === node && event.cause instanceof Object);
        t.like(own.at(-1), { id: own.length, cause: { id: cause.id } }, type);
        t.deepEqual(
          events,
          events.toSorted((a, b) => a.atMs - b.atMs),
        );
      }
  });

test('a disk fault in reaction to an event holds up the next write', async (t) => {
  for (let seed = 1; seed <= 5; seed += 1) {
    await using cluster = await Cluster.start({ ...simulation, seed });
    const { node } = await cluster.waitFor('roundOpened');
    await cluster.stallDisk(node);
    await t.throwsAsync(cluster.waitFor('written', { node, timeoutMs: 10 }), { code: 'timedOut' });
  }
});

/** Each starts to look at a cluster, and may return a function that looks again. */
const observers: Record<string, (cluster: Cluster) => (() => Promise<unknown>) | void> = {
  subscribe: (cluster) => void cluster.subscribe(() => {}),
  waitFor: (cluster) => void cluster.waitFor(() => false),
  record: (cluster) => void record(cluster),
  elections: (cluster) => record(cluster).elections,
  log: (cluster) => record(cluster).log,
  stop: (cluster) => () => record(cluster).stop(),
};

test('listeners and recordings do not change the run of a seed', async (t) => {
  const expected = await observedRun(() => {});
  for (const [name, observe] of Object.entries(observers))
    t.deepEqual(await observedRun(observe), expected, name);
});

async function observedRun(observe: (typeof observers)[string]): Promise<unknown[]> {
  await using cluster = await Cluster.start(simulation);
  const look = observe(cluster);
  const trace: unknown[] = [];
  const pending = cluster.sleep(1000);
  for (const call of [
    () => cluster.waitForLeader(),
    () => cluster.propose(1),
    () => cluster.hang('n1'),
    () => cluster.sleep(400),
    () => cluster.resume('n1'),
    () => cluster.crash('n2'),
    () => cluster.propose(2),
    () => pending,
    async () => (await cluster.node('n1').status()).lostMs,
  ]) {
    trace.push(await call(), cluster.now());
    await look?.();
  }
  return trace;
}

test('a simulated sleep or time limit keeps its fraction of a millisecond', async (t) => {
  await using cluster = await Cluster.start(simulation);
  for (const ms of [0, 0.1, 0.1, 1.5]) {
    const startMs = cluster.now();
    await cluster.sleep(ms);
    await t.throwsAsync(cluster.sleep(9, { timeoutMs: ms }), { code: 'timedOut' });
    t.is((cluster.now() - startMs).toFixed(4), (2 * ms).toFixed(4));
  }
});

test('a loop of calls that take no virtual time still lets it advance', async (t) => {
  await using cluster = await Cluster.start(simulation);
  await cluster.waitForLeader();
  for (const call of [
    () => cluster.status(),
    () => cluster.node('n1').status(),
    () => cluster.resume('n1'),
    () => cluster.sleep(0),
    () => cluster.waitForLeader(),
  ]) {
    const startMs = cluster.now();
    for (let calls = 0; calls < 120; calls += 1) await call();
    t.true(cluster.now() > startMs + 3, String(call));
  }
});
