/** Proposals during failovers and overload, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { calmCluster } from '../calm.js';
import { poll, simulated, valuesAt } from '../support.js';

const calm = calmCluster(simulated);

test.serial('without retries, a proposal has an unknown outcome when its node crashes', async (t) => {
  await using cluster = await Cluster.start({ ...simulated, electionTimeoutMs: 20_000 });
  const leader = await cluster.settle();
  await cluster.isolate(leader.id);
  const written = cluster.waitFor('written', { node: leader.id });
  const proposal = t.throwsAsync(cluster.propose('once', { retry: false }), { code: 'outcomeUnknown' });
  await written;
  await poll(cluster, async () => (await valuesAt(cluster, leader.id)).includes('once'));
  await cluster.crash(leader.id);
  await proposal;
  const next = await cluster.waitForLeader();
  await cluster.propose('twice');
  t.deepEqual(await valuesAt(cluster, next.id), ['twice']);
});

test.serial(
  'a proposal made without a leader goes to the next leader, and a node that is down rejects proposals',
  async (t) => {
    const { cluster, leader } = await calm(t);
    await cluster.crash(leader.id);
    const { term } = await cluster.propose('next');
    t.true(term > leader.term);
    await t.throwsAsync(cluster.node(leader.id).propose('x'), { code: 'nodeDown' });
    await t.throwsAsync(cluster.node(leader.id).log(), { code: 'nodeDown' });
  },
);

test.serial('stopping a cluster settles the proposals that wait for room', async (t) => {
  await using cluster = await Cluster.start({ ...simulated, nodes: 1 });
  await cluster.propose('opens the session');
  await cluster.hang('n1');
  const length = cluster.options.mailbox.data;
  const codes = Array.from({ length }, (_, value) => cluster.propose(value).catch(({ code }) => code));
  await cluster.stop();
  t.is((await Promise.all(codes)).at(-1), 'clusterStopped');
});

test.serial(
  'a listener added late receives the next write event of every node, whatever the node’s name',
  async (t) => {
    await using cluster = await Cluster.start({ ...simulated, nodes: ['constructor', 'valueOf', 'c'] });
    await cluster.propose('unheard');
    const writes = cluster.nodeIds.map((node) => cluster.waitFor('written', { node }));
    await cluster.propose('heard');
    const writers = (await Promise.all(writes)).map(({ node }) => String(node));
    t.deepEqual(writers.toSorted(), ['c', 'constructor', 'valueOf']);
  },
);
