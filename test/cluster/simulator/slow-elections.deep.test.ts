/** Situations in which elections were slow, missing or endless. `bench/slow-elections.ts` searches for more. */
import test, { type ExecutionContext } from 'ava';
import { Cluster, type ClusterEvent, type ClusterOptions } from '../../../src/index.js';

const T = 150;

/** Starts five nodes that n1 leads. */
async function start(t: ExecutionContext, options: ClusterOptions = {}) {
  const cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 5, ...options });
  t.teardown(() => cluster.stop());
  await cluster.settle();
  const events: ClusterEvent[] = [];
  cluster.subscribe((event) => void events.push(event));
  return { cluster, all: (type: ClusterEvent['type']) => events.filter((event) => event.type === type) };
}

async function moveAway(cluster: Cluster, id: string, delay: number): Promise<void> {
  await cluster.setLink(id, '*', { delay });
  await cluster.setLink('*', id, { delay });
}

async function cutFromFollowers(cluster: Cluster): Promise<void> {
  for (const id of ['n3', 'n4', 'n5']) await cluster.cut('n2', id);
}

for (const delay of [100, 400]) {
  test(`regression: an adaptive timeout keeps a leader after the round trip has risen to ${2 * delay} ms`, async (t) => {
    const { cluster, all } = await start(t, { nodes: 3, electionTimeoutMs: 'adaptive' });
    await cluster.setLink('*', '*', { delay });
    await cluster.sleep(16 * delay);
    await cluster.propose(1);
    t.is(all('elected').length, 1);
  });
}

for (const electionTimeoutMs of [1000, 'adaptive'] as const) {
  test(`regression: distant rivals replace an isolated leader in one term, with the timeout ${electionTimeoutMs}`, async (t) => {
    const { cluster } = await start(t, { nodes: 3, electionTimeoutMs });
    await moveAway(cluster, 'n3', 100);
    await cluster.sleep(3050);
    await cluster.isolate('n1');
    t.like(await cluster.waitFor('ready'), { term: 2 });
  });
}

const unfit: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'is too far from a quorum': (cluster) => moveAway(cluster, 'n2', 65),
  'reaches only the leader': cutFromFollowers,
  'takes a timeout for each write': (cluster) => cluster.slowDisk('n2', T + 1),
};
for (const [what, inject] of Object.entries(unfit)) {
  test(`regression: a preferred node gets no transfer while it ${what}`, async (t) => {
    const { cluster, all } = await start(t, { priorities: { n2: 1 } });
    await inject(cluster);
    await cluster.propose(1);
    await cluster.sleep(15 * T);
    t.deepEqual(all('transferBegun'), []);
    await cluster.heal();
    await cluster.propose(2);
    await cluster.sleep(16 * T);
    t.like(await cluster.waitForLeader(), { id: 'n2', term: 2 });
  });
}

for (const [what, fault, ledMs, waits] of [
  ['doubles if the target hangs at once', 'hang', 0, [1, 2]],
  ['stays if the target has led for a while', 'hang', 6 * T, [1, 1]],
  ['stays if the target exits', 'crash', 0, [1, 1]],
] as const) {
  test(`regression: the wait for a transfer by priority ${what}`, async (t) => {
    const { cluster } = await start(t, { nodes: 3, priorities: { n3: 1 } });
    let sinceMs = 0;
    for (const times of waits) {
      const { atMs } = await cluster.waitFor(({ node, type }) => type === 'ready' && node === 'n3');
      t.is(Math.round((atMs - sinceMs) / (10 * T)), times);
      await cluster.sleep(ledMs + T / 2);
      sinceMs = (await cluster[fault]('n3')).atMs + 2 * T;
      await cluster.sleep(2 * T);
      await (fault === 'hang' ? cluster.resume('n3') : cluster.restart('n3'));
    }
  });
}

const weaknesses: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'has shut down': (cluster) => cluster.shutDown('n2'),
  'has crashed': (cluster) => cluster.crash('n2'),
  'has a slow disk': async (cluster) => {
    await cluster.slowDisk('n2', 20);
    await cluster.propose(1);
  },
  'has lost its long links to the other followers': async (cluster) => {
    await cluster.setLink('*', '*', { delay: 5 });
    await cluster.sleep(8 * T);
    await cutFromFollowers(cluster);
    await cluster.sleep(55 * T);
  },
};
for (const [what, inject] of Object.entries(weaknesses)) {
  for (const fault of ['shutDown', 'crash'] as const) {
    test(`regression: after the leader’s ${fault}, a follower that ${what} is passed over`, async (t) => {
      const { cluster, all } = await start(t, { rules: { exitNotice: true } });
      await inject(cluster);
      await cluster.sleep(T / 2);
      await Promise.all([cluster.waitFor('ready'), cluster[fault]('n1')]);
      t.like(all('roundOpened'), [{ node: 'n3', phase: 'vote', term: 2 }]);
    });
  }
}

for (const exitNotice of [true, false]) {
  test(`regression: a node that has just restarted accepts a transfer, with exitNotice ${exitNotice}`, async (t) => {
    const { cluster, all } = await start(t, { electionTimeoutMs: 5000, rules: { exitNotice } });
    const { atMs } = await cluster.crash('n2');
    await cluster.restart('n2');
    await cluster.transferLeadership('n2');
    t.true((all('elected')[0]?.atMs ?? Infinity) < atMs + 20);
  });
}

test('regression: without an exit notice, a transfer passes over a follower that missed the last heartbeat', async (t) => {
  const { cluster, all } = await start(t);
  await cluster.hang('n2');
  await cluster.sleep(T / 3);
  await cluster.shutDown('n1');
  t.like(all('handedOver'), [{ to: 'n3' }]);
});

test('regression: an adaptive cluster elects soon after a restart has restored its quorum', async (t) => {
  const { cluster } = await start(t, { nodes: 3, electionTimeoutMs: 'adaptive' });
  await cluster.crash('n2');
  await cluster.propose(1);
  const { atMs } = await cluster.crash('n1');
  await cluster.sleep(1000);
  const [ready] = await Promise.all([cluster.waitFor('ready'), cluster.restart('n2')]);
  t.true(ready.atMs - atMs < 1250);
});

for (const afterMs of [0, 10]) {
  test(`regression: no node waits for a target that exits ${afterMs} ms into the transfer`, async (t) => {
    const { cluster } = await start(t, { rules: { exitNotice: true } });
    await cluster.setLink('*', 'n2', { delay: 7 });
    const ready = cluster.waitFor('ready');
    const transfer = t.throwsAsync(cluster.transferLeadership('n2'));
    await cluster.sleep(2 + afterMs);
    const { atMs } = await cluster.crash('n2');
    t.true((await ready).atMs - atMs < T / 5);
    await transfer;
  });
}

test('regression: without a quorum check, a distant preferred node gets the lead', async (t) => {
  const { cluster } = await start(t, { priorities: { n2: 1 }, rules: { lease: false, quorumCheck: false } });
  await moveAway(cluster, 'n2', 65);
  t.like(await cluster.waitFor('ready'), { node: 'n2' });
});
