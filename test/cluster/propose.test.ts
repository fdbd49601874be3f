/** Proposals during failovers and overload, mostly in virtual time. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { maxWaitingCalls } from '../../src/base/limits.js';
import { shareCluster } from './shared.js';
import { poll, quick, simulated, valuesAt } from './support.js';

const calm = shareCluster(simulated);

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
    const { cluster, leader } = await calm();
    await cluster.crash(leader.id);
    const { term } = await cluster.propose('next');
    t.true(term > leader.term);
    await t.throwsAsync(cluster.node(leader.id).propose('x'), { code: 'nodeDown' });
    await t.throwsAsync(cluster.node(leader.id).log(), { code: 'nodeDown' });
  },
);

// A burst depends on the turns of the event loop and on how a port drains, so these also run on threads.
for (const engine of ['simulation', 'threads'] as const) {
  test.serial(
    `${engine}: a burst of calls that is larger than the mailbox and the queue succeeds, in order`,
    async (t) => {
      await using cluster = await Cluster.start({ ...quick, engine, nodes: 1 });
      const length = cluster.options.mailbox.data + maxWaitingCalls.proposals + 1;
      const places = await Promise.all(Array.from({ length }, (_, value) => cluster.propose(value)));
      t.true(places.every(({ index }, at) => index > (places[at - 1]?.index ?? 0)));
      t.is((await cluster.node('n1').status()).mailbox.droppedData, 0);
    },
  );

  test.serial(
    `${engine}: proposals for a hung leader are refused beyond a bound, and the rest commit later`,
    async (t) => {
      await using cluster = await Cluster.start({ ...quick, engine, nodes: 1 });
      await cluster.propose('opens the session');
      await cluster.hang('n1');
      const length = cluster.options.mailbox.data + maxWaitingCalls.proposals;
      const accepted = Promise.all(Array.from({ length }, (_, value) => cluster.propose(value)));
      // Calls in the same turn of the event loop would count as one burst.
      await (engine === 'threads' ? setImmediate().then(() => setImmediate()) : cluster.sleep(1));
      await t.throwsAsync(cluster.propose('excess'), { code: 'mailboxFull' });
      const read = cluster.read(null as never);
      await cluster.resume('n1');
      await t.notThrowsAsync(read, 'reads have their own bound');
      const last = (await accepted).at(-1)?.index ?? 0;
      t.is((await cluster.propose('after the overload')).index as number, last + 1);
    },
  );
}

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
