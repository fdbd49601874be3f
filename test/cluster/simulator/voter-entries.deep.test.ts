/** The rule `voterSendsEntries` in whole clusters, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';

/** Starts a cluster in which the isolated n3 has missed some writes, and the leader n1 has then crashed. */
async function withStaleNode(options: ClusterOptions, writes = 1): Promise<Cluster> {
  const cluster = await Cluster.start({ engine: 'simulation', seed: 1, ...options });
  await cluster.settle();
  await cluster.transferLeadership('n1');
  await cluster.isolate('n3');
  await Promise.all(Array.from({ length: writes }, (_, value) => cluster.propose(value)));
  await cluster.crash('n1');
  return cluster;
}

/** Returns the nodes that are elected within `ms`. */
async function winners(cluster: Cluster, ms: number): Promise<string[]> {
  const nodes: string[] = [];
  const unsubscribe = cluster.subscribe((event) => void (event.type === 'elected' && nodes.push(event.node)));
  await cluster.sleep(ms);
  unsubscribe();
  return nodes;
}

/** Leaves n3 as the only one of five nodes that reaches a quorum. */
async function connectThroughStaleNode(cluster: Cluster): Promise<void> {
  await cluster.crash('n5');
  await cluster.heal();
  await cluster.cut('n2', 'n4');
}

const five = { nodes: 5, rules: { exitNotice: false } };

test('a stale node that returns to a group without a leader does not win, on any of 100 seeds', async (t) => {
  for (let seed = 1; seed <= 100; seed += 1) {
    await using cluster = await withStaleNode({ nodes: 3, seed });
    await cluster.sleep(2000);
    const [elected] = await Promise.all([winners(cluster, 1000), cluster.heal()]);
    t.deepEqual(elected, ['n2'], `seed ${seed}`);
  }
});

for (const voterSendsEntries of [true, false]) {
  test(`the only connected node lacks 100 batches, and ${voterSendsEntries ? 'wins' : 'loses without the rule'}`, async (t) => {
    const rules = { ...five.rules, voterSendsEntries };
    await using cluster = await withStaleNode({ ...five, maxAppendEntries: 2, rules }, 200);
    await connectThroughStaleNode(cluster);
    t.deepEqual(await winners(cluster, 1500), voterSendsEntries ? ['n3'] : []);
  });
}

test('entriesLost drops a voter’s entries, but none of its refusals', async (t) => {
  await using cluster = await withStaleNode(five);
  await connectThroughStaleNode(cluster);
  await cluster.setLink('*', 'n3', { entriesLost: true });
  const counts = { sent: 0, received: 0 };
  cluster.subscribe((event) => {
    if (event.type === 'voteRefused' && event.reason === 'staleLog') counts.sent += 1;
    if (event.type === 'answered' && event.reason === 'staleLog') counts.received += 1;
  });
  t.deepEqual(await winners(cluster, 3000), []);
  t.true(counts.sent > 10);
  t.is(counts.received, counts.sent);
  await cluster.setLink('*', 'n3', { entriesLost: false });
  t.deepEqual(await winners(cluster, 3000), ['n3']);
});
