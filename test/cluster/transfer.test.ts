/** Tests leadership transfer as a script and its clients see it. */
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { shareCluster } from './shared.js';
import { eventually, followersOf, quick, valuesAt } from './support.js';

const calm = shareCluster(quick);

test.serial('leadership is transferred to the named node, and clients wait only briefly', async (t) => {
  const { cluster, watch, leader: old } = await calm();
  const [, heir] = await followersOf(cluster, old.id);

  const steppedDown = cluster.waitFor('steppedDown', {
    node: old.id,
    where: (event) => event.from === 'leader',
  });
  const takingOver = cluster.waitFor('takingOver', { node: heir });
  const values = Array.from({ length: 200 }, (_, value) => value);
  const before = values.slice(0, 100).map((value) => cluster.propose(value));
  const transfer = cluster.transferLeadership(heir);
  const after = values.slice(100).map((value) => cluster.propose(value));
  const next = await transfer;
  t.deepEqual(next, { id: heir, term: old.term + 1 } as typeof next);
  // No proposal has an unknown outcome, and none is applied twice.
  await Promise.all([...before, ...after]);
  const found = await valuesAt(cluster, heir);
  t.deepEqual(
    found.toSorted((a, b) => Number(a) - Number(b)),
    values,
  );

  t.like(await steppedDown, { reason: 'handedOver' });
  t.like(await takingOver, { leaderId: old.id, term: old.term });
  t.deepEqual([...watch.all('suspected'), ...watch.all('voteRefused')], []);
});

test.serial(
  'a transfer without a target picks another node, and a transfer to the leader does nothing',
  async (t) => {
    const { cluster, watch, leader: old } = await calm();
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
    const { cluster, leader: old } = await calm();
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
  await using cluster = await Cluster.start({ ...quick, nodes: 1, learners: 1 });
  await cluster.settle();
  await t.throwsAsync(cluster.transferLeadership(), { code: 'transferFailed' });
  await t.throwsAsync(cluster.transferLeadership('n2'), { code: 'transferFailed' });
  await cluster.shutDown('n1');
});

test.serial('the node with the highest priority eventually leads', async (t) => {
  const priorities = { n1: 1, n2: 1, n3: 2 };
  const seen = new Set<string>();
  await using cluster = await Cluster.start(
    { ...quick, priorities },
    { onEvent: ({ type }) => seen.add(type) },
  );
  await eventually(async () => (await cluster.waitForLeader()).id === 'n3');
  t.false(seen.has('transferFailed'));
});
