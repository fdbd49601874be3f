/**
 * The adaptive election timeout in a cluster: it rises on all nodes when the leader is late, then returns to its
 * minimum.
 */
import test from 'ava';
import { fixedDelay } from '../../src/base/options/delay.js';
import { adaptive, floorMs, timeoutsOf } from './adaptive.js';
import { calmCluster } from './calm.js';
import { poll } from './support.js';

const calm = calmCluster(adaptive);

test.serial(
  'a blocked leader raises the election timeout on all nodes, and it returns to the minimum afterwards',
  async (t) => {
    const { cluster, watch, leader } = await calm(t);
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
  const { cluster, watch, leader } = await calm(t);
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
