/** A fault holds through membership changes and snapshots, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { counter } from '../counting.js';
import { fakeRealLimits } from '../fake-limits.js';
import { poll, simulated, valuesAt, Watch } from '../support.js';

const faults = {
  isolate: (cluster) => cluster.isolate('n3'),
  partition: (cluster) => cluster.partition([['n3']]),
  stallDisk: (cluster) => cluster.stallDisk('n3'),
  slowDisk: (cluster) => cluster.slowDisk('n3', 3_600_000),
} satisfies Record<string, (cluster: Cluster) => Promise<unknown>>;

for (const name of ['isolate', 'partition', 'stallDisk', 'slowDisk'] as const) {
  test.serial(`${name} holds for a node that is removed and added again`, async (t) => {
    await using cluster = await Cluster.start(simulated);
    await cluster.transferLeadership('n1');
    await faults[name](cluster);
    await cluster.removeNode('n3');
    await t.throwsAsync(cluster.addNode('n3'), { code: 'catchUpFailed' });
    await cluster.heal();
    await cluster.addNode('n3');
  });
}

for (const name of ['isolate', 'partition'] as const) {
  test.serial(`${name} also cuts the links of a node that was removed at the time`, async (t) => {
    await using cluster = await Cluster.start({ ...simulated, nodes: 4 });
    await cluster.removeNode('n4');
    await cluster.transferLeadership('n1');
    await faults[name](cluster);
    const watch = new Watch(cluster);
    await cluster.addNode('n4');
    await cluster.transferLeadership('n4');
    for (let write = 0; write < 20; write += 1) await cluster.propose('hidden');
    t.deepEqual(await valuesAt(cluster, 'n3'), []);
    const cuts = watch.all('linkCut').map(({ from, to }) => `${from} ${to}`);
    t.deepEqual(new Set(cuts), new Set(['n3 n4', 'n4 n3']));
  });
}

test.serial(
  'a burden holds for a node that is removed and added again, and a flood reaches a new node',
  async (t) => {
    await using cluster = await Cluster.start(simulated);
    await cluster.burden('n3', { type: 'hog', forMs: 2, everyMs: 20, random: false });
    await cluster.removeNode('n3');
    await cluster.addNode('n3');
    await poll(cluster, async () => (await cluster.node('n3').status()).strain.blockedMs > 0);
    await cluster.burden('n3', { type: 'flood', fill: 0.5 });
    await cluster.addNode('n4');
    await t.notThrowsAsync(
      poll(cluster, async () => (await cluster.node('n4').status()).strain.maxWaiting.control > 50),
    );
  },
);

test.serial('a stalled disk does not store a snapshot either', async (t) => {
  fakeRealLimits(t);
  await using cluster = await Cluster.start({ ...simulated, ...counter, store: 'disk' });
  await cluster.transferLeadership('n1');
  await cluster.settle();
  const node = cluster.node('n3');
  const { index } = await cluster.propose({ add: 1 });
  await cluster.settle();
  await cluster.cut('n1', 'n3');
  const watch = new Watch(cluster);
  while (watch.all('snapshotTaken', { node: 'n1' }).length < 3) await cluster.propose({ add: 1 });
  await cluster.stallDisk('n3');
  await Promise.all([cluster.setLink('n1', 'n3', {}), cluster.setLink('n3', 'n1', {})]);
  await poll(cluster, async () => (await node.status()).leaderId === 'n1');
  // The leader sends its snapshot during these writes.
  for (let write = 0; write < 200; write += 1) await cluster.propose({ add: 1 });
  t.is((await node.status()).appliedIndex, index);
  const installed = cluster.waitFor('snapshotInstalled', { node: 'n3' });
  await cluster.heal();
  await installed;
});
