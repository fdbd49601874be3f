/** Partial failures that come one after another. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';

async function writeMs(cluster: Cluster): Promise<number> {
  const startMs = cluster.now();
  await cluster.propose(0);
  return cluster.now() - startMs;
}

for (const diskMs of [400, 1400])
  test(`regression: a follower whose writes take ${diskMs} ms has no backlog when the quorum needs it`, async (t) => {
    await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3 });
    await cluster.settle();
    await cluster.slowDisk('n2', diskMs);
    for (; cluster.now() < 30_000; await cluster.sleep(100)) await cluster.propose(0);
    await cluster.crash('n3');
    const tookMs = await writeMs(cluster);
    t.true(tookMs < 3 * diskMs, `${tookMs} ms`);
  });

test('regression: after a long outage, an unfit leader that goes deaf is soon replaced', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3 });
  await cluster.settle();
  await cluster.setLink('*', '*', { entriesLost: true });
  await t.throwsAsync(cluster.propose(0, { timeoutMs: 1000 }));
  await cluster.sleep(40_000);
  await cluster.heal();
  await cluster.isolate((await cluster.settle()).id, 'in');
  const tookMs = await writeMs(cluster);
  t.true(tookMs < 6 * 150, `${tookMs} ms`);
});
