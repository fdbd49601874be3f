/** Reads and membership changes beside slow nodes while clients write, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type ReplicatedMap from '../../../src/runtime/machine/map.js';

/** The default election timeout of 150 ms is less than two of the flushes below. */
const options = { engine: 'simulation', seed: 1, nodes: 3 } as const;

type SlowDown = (cluster: Cluster, leader: string, follower: string) => Promise<unknown>;

const slowFollower: SlowDown = (cluster, _, follower) => cluster.slowDisk(follower, 100);

const slowDowns: Readonly<Record<string, SlowDown>> = {
  "a follower's slow disk": slowFollower,
  "a follower's very slow disk": (cluster, _, follower) => cluster.slowDisk(follower, 600),
  "the leader's slow disk": (cluster, leader) => cluster.slowDisk(leader, 100),
  'two slow disks': (cluster, ...ids) => Promise.all(ids.map((id) => cluster.slowDisk(id, 100))),
  'long links': (cluster) => cluster.setLink('*', '*', { delay: 55 }),
  'long links and a slow disk': (cluster, _, follower) =>
    Promise.all([cluster.setLink('*', '*', { delay: 45 }), cluster.slowDisk(follower, 100)]),
  'stalls and a slow disk': (cluster, _, follower) =>
    Promise.all([
      cluster.burden(follower, { type: 'hog', forMs: 100, everyMs: 170 }),
      cluster.slowDisk(follower, 100),
    ]),
};

for (const [name, slowDown] of Object.entries(slowDowns)) {
  for (const isDead of [true, false]) {
    test.serial(`regression: a ${isDead ? 'dead' : 'fast'} node is replaced beside ${name}`, async (t) => {
      await using cluster = await Cluster.start(options);
      const { id } = await cluster.settle();
      const [follower = '', removed = ''] = cluster.nodeIds.filter((other) => other !== id);
      if (isDead) await cluster.crash(removed);
      await slowDown(cluster, id, follower);
      await whileWriting(cluster, async () => {
        await t.notThrowsAsync(cluster.removeNode(removed));
        await t.notThrowsAsync(cluster.addNode('n4'));
      });
    });
  }
}

test.serial('a node is demoted and promoted twenty times beside a slow disk', async (t) => {
  await using cluster = await Cluster.start(options);
  const { id } = await cluster.settle();
  const [follower = '', moved = ''] = cluster.nodeIds.filter((other) => other !== id);
  await slowFollower(cluster, id, follower);
  await whileWriting(cluster, async () => {
    for (let round = 0; round < 20; round += 1) {
      await t.notThrowsAsync(cluster.addNode(moved, { learner: true }));
      await t.notThrowsAsync(cluster.addNode(moved));
    }
  });
});

for (const controlLane of [true, false]) {
  for (const reader of ['leader', 'follower']) {
    test.serial(
      `regression: reads on the ${reader} do not delay writes, controlLane ${controlLane}`,
      async (t) => {
        await using cluster = await Cluster.start<ReplicatedMap>({
          ...options,
          rules: { controlLane },
          stateMachine: new URL('../../../src/machine/map.js', import.meta.url),
        });
        const { id } = await cluster.settle();
        const follower = cluster.nodeIds.find((other) => other !== id) ?? '';
        const node = cluster.node(reader === 'leader' ? id : follower);
        const flushMs = 10;
        for (const each of cluster.nodeIds) await cluster.slowDisk(each, flushMs);
        const calls: Promise<unknown>[] = [];
        for (let value = 0; value < 60; value += 1) {
          calls.push(cluster.propose({ set: 'a', to: value }));
          await cluster.sleep(1);
          calls.push(node.read({ get: 'a' }));
          await cluster.sleep(1);
        }
        const sentMs = cluster.now();
        await Promise.all(calls);
        const backlogMs = cluster.now() - sentMs;
        t.true(backlogMs < 10 * flushMs, `${backlogMs} ms`);
        t.like(await node.read({ get: 'a' }), { answer: { a: 59 } });
      },
    );
  }
}

/** Runs `work` once a steady load has had time to leave the slow nodes behind. Every write must succeed. */
async function whileWriting(cluster: Cluster, work: () => Promise<void>): Promise<void> {
  const load = new AbortController();
  const writes: Promise<unknown>[] = [];
  const writing = (async (): Promise<void> => {
    for (; !load.signal.aborted; await cluster.sleep(50)) writes.push(cluster.propose(0));
  })();
  try {
    await cluster.sleep(1500);
    await work();
  } finally {
    load.abort();
    await writing;
    await Promise.all(writes);
  }
}
