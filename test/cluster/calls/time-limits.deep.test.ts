/** How a call ends if it may still take effect after its time limit. */
import test from 'ava';
import { Cluster, type CallOptions, type ElectorateError } from '../../../src/index.js';
import { simulated, valuesAt } from '../support.js';

type Propose = (cluster: Cluster, leader: string, value: number, limits: CallOptions) => Promise<unknown>;

const toNode: Readonly<Record<string, Propose>> = {
  'node.propose': (cluster, id, value, limits) => cluster.node(id).propose(value, limits),
  'a paced node.propose': (cluster, id, value, limits) =>
    cluster.node(id).propose(value, { ...limits, paced: true }),
};
const proposals: Readonly<Record<string, Propose>> = {
  ...toNode,
  'cluster.propose': (cluster, _, value, limits) => cluster.propose(value, limits),
  'cluster.propose without retries': (cluster, _, value, limits) =>
    cluster.propose(value, { ...limits, retry: false }),
};

/** Starts a cluster whose client has a session, and whose leader then gets no replies until `heal()`. */
async function startStalled(): Promise<{ cluster: Cluster; id: string }> {
  // No election may end a call before the simulation's default limit does.
  const rules = { quorumCheck: false, lease: false };
  const cluster = await Cluster.start({
    ...simulated,
    rules,
    electionTimeoutMs: 1000,
    heartbeatMs: 500,
    mailbox: { data: 64 },
  });
  await cluster.propose(0);
  const { id } = await cluster.settle();
  await cluster.setLink('*', id, { loss: 1 });
  return { cluster, id };
}

for (const [name, propose] of Object.entries(proposals))
  for (const [limit, limits] of Object.entries<CallOptions>({
    '`timeoutMs`': { timeoutMs: 20 },
    '`timeoutMs` beside a signal': { timeoutMs: 20, signal: new AbortController().signal },
    'the default limit': {},
  }))
    test(`regression: ${name} rejects with outcomeUnknown after ${limit}, and its value commits`, async (t) => {
      const { cluster, id } = await startStalled();
      await using _ = cluster;
      const error = await t.throwsAsync<ElectorateError>(propose(cluster, id, 1, limits), {
        code: 'outcomeUnknown',
        message: /may or may not be committed\. Timed out after \d+ ms/u,
      });
      t.like(error, { details: { node: id }, cause: { code: 'timedOut' } });
      await cluster.heal();
      await cluster.settle();
      t.deepEqual(await valuesAt(cluster, id), [0, 1]);
    });

for (const name of ['a paced node.propose', 'cluster.propose'])
  test(`${name} rejects with timedOut if its value was still queued, and the value never commits`, async (t) => {
    const { cluster, id } = await startStalled();
    await using _ = cluster;
    const propose = proposals[name] as Propose;
    const earlier = Promise.allSettled(Array.from({ length: 600 }, () => propose(cluster, id, 1, {})));
    await t.throwsAsync(propose(cluster, id, 2, { timeoutMs: 20 }), { code: 'timedOut' });
    await cluster.heal();
    await earlier;
    await cluster.settle();
    t.false((await valuesAt(cluster, id)).includes(2));
  });

for (const [name, propose] of Object.entries(toNode))
  for (const timeoutMs of [undefined, 1000, Infinity])
    test(`${name} with \`timeoutMs\` ${timeoutMs} rejects with the reason of the caller's signal`, async (t) => {
      const { cluster, id } = await startStalled();
      await using _ = cluster;
      const caller = new AbortController();
      const reason = new Error('mine');
      const call = propose(cluster, id, 1, { timeoutMs, signal: caller.signal });
      await cluster.sleep(20);
      caller.abort(reason);
      await t.throwsAsync(call, { is: reason });
    });

const changes: Readonly<Record<string, (cluster: Cluster, limits: CallOptions) => Promise<unknown>>> = {
  'n1,n2,n3,n4': (cluster, limits) => cluster.addNode('n4', limits),
  'n1,n2': (cluster, limits) => cluster.removeNode('n3', limits),
  'n1,n2,n4': (cluster, limits) => cluster.replaceNode('n3', 'n4', limits),
  'n1,n3': (cluster, limits) => cluster.changeMembers({ voters: ['n1', 'n3'] }, limits),
};
for (const [members, change] of Object.entries(changes))
  test(`a change to ${members} rejects with timedOut, because it is safe to repeat`, async (t) => {
    await using cluster = await Cluster.start(simulated);
    await cluster.settle();
    for (const id of cluster.nodeIds) await cluster.slowDisk(id, 30);
    await t.throwsAsync(change(cluster, { timeoutMs: 20 }), { code: 'timedOut' });
    await cluster.sleep(1000);
    await change(cluster, {});
    t.is(cluster.nodeIds.toSorted().join(), members);
  });
