/**
 * The adaptive election timeout in a cluster: it rises on all nodes when the leader is late, then returns to its
 * minimum.
 */
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { fixedDelay } from '../../src/options/delay.js';
import type { ClusterOptions } from '../../src/options/cluster-options.js';
import { shareCluster } from './shared.js';
import { poll, simulated } from './support.js';

const floorMs = 250;
const adaptive: ClusterOptions = {
  ...simulated,
  electionTimeoutMs: 'adaptive',
  // A short memory lets the test see the timeout fall again.
  adaptiveTimeout: { minMs: floorMs, maxMs: 5000, holdMs: 500, halfLifeMs: 100 },
  heartbeatMs: 50,
};
const calm = shareCluster(adaptive);

/** Returns the election timeout that each node reports. */
async function timeoutsOf(cluster: Cluster): Promise<number[]> {
  const { nodes } = await cluster.status();
  const answers = await Promise.all(nodes.map(({ id }) => cluster.node(id).status()));
  return answers.map(({ electionTimeoutMs }) => electionTimeoutMs);
}

test.serial(
  'a blocked leader raises the election timeout on all nodes, and it returns to the minimum afterwards',
  async (t) => {
    const { cluster, watch, leader } = await calm();
    const rise = cluster.waitFor('timeoutChanged', { where: ({ fromMs, toMs }) => toMs > fromMs });
    await cluster.burden(leader.id, { type: 'hog', forMs: 150, everyMs: 400, random: false });
    const raised = await rise;
    t.true(raised.gapMs > 50 && raised.seenBy !== null);
    t.true(raised.toMs >= 1.25 * floorMs && raised.toMs <= 5000);
    await poll(cluster, async () => {
      const [first = 0, ...others] = await timeoutsOf(cluster);
      return first > floorMs && others.every((timeoutMs) => timeoutMs === first);
    });

    await cluster.heal();
    await poll(cluster, async () => (await timeoutsOf(cluster)).every((timeoutMs) => timeoutMs === floorMs));
    while (watch.all('timeoutChanged').at(-1)?.toMs !== floorMs) await cluster.waitFor('timeoutChanged');
  },
);

test.serial('slow links raise the election timeout for as long as they are slow', async (t) => {
  const { cluster, watch, leader } = await calm();
  const { nodes } = await cluster.status();
  const rise = cluster.waitFor('timeoutChanged', { where: ({ toMs }) => toMs >= 50 + 3 * 120 });
  for (const { id } of nodes) {
    if (id !== leader.id) await cluster.setLink(leader.id, id, { delay: fixedDelay(120) });
  }
  await t.notThrowsAsync(rise);
  await poll(cluster, async () =>
    (await timeoutsOf(cluster)).every((timeoutMs) => timeoutMs >= 50 + 3 * 120),
  );
  await cluster.heal();
  await poll(cluster, async () => (await timeoutsOf(cluster)).every((timeoutMs) => timeoutMs === floorMs));
  while (watch.all('timeoutChanged').at(-1)?.toMs !== floorMs) await cluster.waitFor('timeoutChanged');
});

test.serial('a leader whose real thread is blocked raises the election timeout on all nodes', async (t) => {
  await using cluster = await Cluster.start({ ...adaptive, engine: 'threads' });
  const { id } = await cluster.settle();
  await cluster.burden(id, { type: 'hog', forMs: 150, everyMs: 400, random: false });
  await t.notThrowsAsync(
    poll(cluster, async () => (await timeoutsOf(cluster)).every((timeoutMs) => timeoutMs > floorMs)),
  );
});
