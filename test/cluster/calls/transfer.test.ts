/** Tests leadership transfer as a script and its clients see it. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { calmCluster } from '../calm.js';
import { followersOf, simulated } from '../support.js';

const calm = calmCluster(simulated);

test.serial(
  'a transfer without a target picks another node, and a transfer to the leader does nothing',
  async (t) => {
    const { cluster, watch, leader: old } = await calm(t);
    t.deepEqual(await cluster.transferLeadership(old.id), old);
    t.deepEqual(watch.all('transferBegun'), []);
    const next = await cluster.transferLeadership();
    t.not(next.id, old.id);
    t.is(Number(next.term), old.term + 1);
  },
);

test.serial(
  'a transfer to a node that is down fails, and the leader accepts the queued proposals',
  async (t) => {
    const { cluster, leader: old } = await calm(t);
    const [gone] = await followersOf(cluster, old.id);
    await cluster.crash(gone);
    await cluster.propose('missed');
    const transfer = t.throwsAsync(cluster.transferLeadership(gone), { code: 'transferFailed' });
    await cluster.waitFor('transferBegun', { where: (event) => event.to === gone });
    const waiting = cluster.propose('waiting');
    t.like(await transfer, { details: { leaderId: old.id } });
    t.is((await waiting).term, old.term);
    t.deepEqual(await cluster.waitForLeader(), old);
  },
);

test.serial('a sole voter cannot transfer leadership, but still shuts down', async (t) => {
  await using cluster = await Cluster.start({ ...simulated, nodes: 1, learners: 1 });
  await cluster.settle();
  await t.throwsAsync(cluster.transferLeadership(), { code: 'transferFailed' });
  await t.throwsAsync(cluster.transferLeadership('n2'), { code: 'transferFailed' });
  await cluster.shutDown('n1');
});

test.serial('the node with the highest priority eventually leads', async (t) => {
  const priorities = { n1: 1, n2: 1, n3: 2 };
  const seen = new Set<string>();
  await using cluster = await Cluster.start(
    { ...simulated, priorities },
    { onEvent: ({ type }) => seen.add(type) },
  );
  let leader = await cluster.waitForLeader();
  while (leader.id !== 'n3') leader = await cluster.waitForLeader({ afterTerm: leader.term });
  t.false(seen.has('transferFailed'));
});
