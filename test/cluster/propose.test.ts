/** Tests the outcomes of proposals, and the results and errors that the caller gets. */
import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { Cluster, startWith } from '../../src/cluster/cluster.js';
import { ElectorateError } from '../../src/base/errors.js';
import { maxWaitingCalls } from '../../src/base/limits.js';
import { shareCluster } from './shared.js';
import { eventually, followersOf, quick, valuesAt } from './support.js';

const calm = shareCluster({ ...quick, maxValueBytes: 10 });

test.serial('proposals wait for the first leader, and are at the reported index on every node', async (t) => {
  await using cluster = await Cluster.start(quick);
  const values = ['a', 'b', 'c'];
  const places = await Promise.all(values.map((value) => cluster.propose(value)));
  t.is(new Set(places.map(({ index }) => index)).size, values.length);
  await cluster.settle();
  for (const id of cluster.nodeIds) {
    const last = Math.max(...places.map(({ index }) => index));
    t.true((await cluster.node(id).status()).commitIndex >= last);
    const log = await cluster.node(id).log();
    for (const [at, { index, term }] of places.entries()) {
      const found = log.find((entry) => entry.index === index && entry.term === term);
      t.like(found, { type: 'command', committed: true, value: values[at] });
    }
  }
});

test.serial('a follower rejects a proposal and names the leader', async (t) => {
  const { cluster, watch, leader } = await calm();
  const [follower] = await followersOf(cluster, leader.id);
  const error = await t.throwsAsync(cluster.node(follower).propose('x'), { code: 'notLeader' });
  t.like(error, { details: { leaderId: leader.id } });
  t.deepEqual(watch.all('invariantViolated'), []);
  t.false((await valuesAt(cluster, leader.id)).includes('x'));
});

test.serial('without retries, a proposal has an unknown outcome when its node crashes', async (t) => {
  await using cluster = await Cluster.start({ ...quick, electionTimeoutMs: 20_000 });
  const leader = await cluster.settle();
  await cluster.isolate(leader.id);
  const written = cluster.waitFor('written', { node: leader.id });
  const proposal = t.throwsAsync(cluster.propose('once', { retry: false }), { code: 'outcomeUnknown' });
  await written;
  await eventually(async () => (await valuesAt(cluster, leader.id)).includes('once'));
  await cluster.crash(leader.id);
  await proposal;
  const next = await cluster.waitForLeader();
  await cluster.propose('twice');
  t.deepEqual(await valuesAt(cluster, next.id), ['twice']);
});

test.serial(
  'when the cluster stops, a sent proposal has an unknown outcome and an unsent one does not',
  async (t) => {
    const cluster = await Cluster.start(quick);
    const leader = await cluster.settle();
    const [follower] = await followersOf(cluster, leader.id);
    await cluster.partition([['n1'], ['n2'], ['n3']]);
    await cluster.crash(leader.id);
    await cluster.hang(follower);
    const asked = t.throwsAsync(cluster.node(follower).propose('x'), { code: 'outcomeUnknown' });
    const waiting = t.throwsAsync(cluster.propose('y'), { code: 'clusterStopped' });
    await cluster.stop();
    await Promise.all([asked, waiting]);
  },
);

test.serial(
  'the log is read in pages that report the commit index and do not block the leader',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, electionTimeoutMs: 20_000 });
    const leader = await cluster.settle();
    const node = cluster.node(leader.id);
    await Promise.all(Array.from({ length: 1_001 }, (_, value) => cluster.propose(value)));
    const page = await node.log();
    t.is(page.length, 1_000);
    t.true(page.every(({ index, committed }, at) => index === at + 1 && committed));
    t.deepEqual(await node.log({ from: 3, limit: 2 }), page.slice(2, 4));
    t.deepEqual(await node.log({ from: 1_000_000 }), []);

    await cluster.isolate(leader.id);
    const lost = t.throwsAsync(node.propose('lost'), { code: 'outcomeUnknown' });
    await eventually(async () => (await valuesAt(cluster, leader.id)).length === 1_002);
    t.like((await node.log({ from: 1_003 })).at(-1), { value: 'lost', committed: false });
    for (const wrong of [{ from: 0 }, { from: 1.5 }, { limit: 0 }, { limit: 1_001 }])
      await t.throwsAsync(node.log(wrong), { code: 'invalidOption' });
    await cluster.stop();
    await lost;
  },
);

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

test.serial(
  'a proposal queued behind the leader’s failed write goes to the next leader, and the status names the failed disk',
  async (t) => {
    const node = new URL('entries/poisoned.js', import.meta.url).href;
    await using cluster = await startWith(quick, { node });
    const leader = await cluster.waitForLeader();
    const fatal = t.throwsAsync(cluster.node(leader.id).propose({ poison: leader.id }));
    // This proposal may have been in the same write batch.
    const behind = t.throwsAsync(cluster.node(leader.id).propose('behind'), { instanceOf: ElectorateError });
    const { term } = await cluster.propose('next');
    t.true(term > leader.term);
    await Promise.all([fatal, behind]);

    const failureOf = async (): Promise<unknown> =>
      (await cluster.status()).nodes.find(({ id }) => id === leader.id)?.failure;
    t.like(await failureOf(), { code: 'storeFailed' });
    await cluster.restart(leader.id);
    t.is(await failureOf(), null);
  },
);

test.serial(
  'when no node can write, waiting for a leader fails with that reason until a node is restarted',
  async (t) => {
    const node = new URL('entries/poisoned.js', import.meta.url).href;
    await using cluster = await startWith(quick, { node });
    await t.throwsAsync(cluster.propose({ poison: 'all' }), {
      message: /too few nodes can write.*Poisoned/u,
    });
    const told = { code: 'storeFailed', message: /too few nodes can write.*Poisoned/u };
    await t.throwsAsync(cluster.waitForLeader(), told);
    await t.throwsAsync(cluster.propose('next'), told);
    await Promise.all(cluster.nodeIds.map((id) => cluster.restart(id)));
    t.truthy(await cluster.waitForLeader());
  },
);

test.serial('a signal aborts every wait with its own reason, and leaks no listener', async (t) => {
  const { cluster, leader } = await calm();
  const reason = new Error('enough');
  await cluster.partition([['n1'], ['n2'], ['n3']]);
  await cluster.hang(leader.id);

  const controller = new AbortController();
  const { signal } = controller;
  const calls = [
    cluster.waitForLeader({ signal, afterTerm: leader.term }),
    cluster.propose('x', { signal }),
    cluster.node(leader.id).propose('y', { signal }),
    cluster.node(leader.id).status({ signal }),
    cluster.node(leader.id).log({ signal }),
  ];
  controller.abort(reason);
  for (const call of calls) t.is(await t.throwsAsync(call), reason);

  const aborted = AbortSignal.abort(reason);
  const late = [
    cluster.waitForLeader({ signal: aborted }),
    cluster.propose('x', { signal: aborted }),
    cluster.node('n1').propose('y', { signal: aborted }),
    cluster.node('n1').status({ signal: aborted }),
  ];
  for (const call of late) t.is(await t.throwsAsync(call), reason);
  t.is(getEventListeners(signal, 'abort').length, 0);
});

test.serial('a value that is not JSON is rejected before it is sent', async (t) => {
  const { cluster } = await calm();
  for (const value of [undefined, Number.NaN, () => 1, { a: 1n }] as never[]) {
    await t.throwsAsync(cluster.propose(value), { code: 'invalidOption' });
    await t.throwsAsync(cluster.node('n1').propose(value), { code: 'invalidOption' });
  }
});

test.serial('a value that is too long is rejected before it is sent', async (t) => {
  const { cluster } = await calm();
  await cluster.propose('12345678');
  await t.throwsAsync(cluster.propose('123456789'), { code: 'valueTooLarge' });
  await t.throwsAsync(cluster.node('n1').propose('123456789'), { code: 'valueTooLarge' });
});

test.serial(
  'a flooded leader rejects excess proposals, and the cluster still elects and commits',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, mailbox: { control: 16, data: 16 } });
    const leader = await cluster.settle();
    const full = cluster.waitFor('mailboxFull', { node: leader.id, where: (event) => event.lane === 'data' });
    const flood = Array.from({ length: 3000 }, (_, value) => cluster.node(leader.id).propose(value));
    const outcomes = await Promise.allSettled(flood);
    const committed = outcomes.filter(({ status }) => status === 'fulfilled').length;
    const refused = outcomes.flatMap((outcome) =>
      outcome.status === 'rejected' ? [outcome.reason.code] : [],
    );
    t.true(committed > 0);
    t.true(refused.includes('mailboxFull'));
    t.true((await cluster.node(leader.id).status()).mailbox.droppedData > 0);
    await full;

    await cluster.crash(leader.id);
    const { term } = await cluster.propose('after the flood');
    t.true(term > leader.term);
  },
);

test.serial(
  'a burst of calls that is larger than the mailbox and the queue succeeds, in order',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, nodes: 1 });
    const length = cluster.options.mailbox.data + maxWaitingCalls.proposals + 1;
    const places = await Promise.all(Array.from({ length }, (_, value) => cluster.propose(value)));
    t.true(places.every(({ index }, at) => index > (places[at - 1]?.index ?? 0)));
    t.is((await cluster.node('n1').status()).mailbox.droppedData, 0);
  },
);

test.serial(
  'proposals for a hung leader are refused beyond a bound, and the rest commit later',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, nodes: 1 });
    await cluster.propose('opens the session');
    await cluster.hang('n1');
    const length = cluster.options.mailbox.data + maxWaitingCalls.proposals;
    const accepted = Promise.all(Array.from({ length }, (_, value) => cluster.propose(value)));
    await setImmediate();
    await setImmediate();
    await t.throwsAsync(cluster.propose('excess'), { code: 'mailboxFull' });
    const read = cluster.read(null as never);
    await cluster.resume('n1');
    await t.notThrowsAsync(read, 'reads have their own bound');
    const last = (await accepted).at(-1)?.index ?? 0;
    t.is((await cluster.propose('after the overload')).index as number, last + 1);
  },
);

test.serial('stopping a cluster settles the proposals that wait for room', async (t) => {
  await using cluster = await Cluster.start({ ...quick, nodes: 1 });
  await cluster.propose('opens the session');
  await cluster.hang('n1');
  const length = cluster.options.mailbox.data;
  const codes = Array.from({ length }, (_, value) => cluster.propose(value).catch(({ code }) => code));
  await cluster.stop();
  t.is((await Promise.all(codes)).at(-1), 'clusterStopped');
});

test.serial(
  'a proposal fails with the reason when the nodes that can still write are no quorum',
  async (t) => {
    const node = new URL('entries/poisoned.js', import.meta.url).href;
    await using cluster = await startWith({ ...quick, nodes: 2 }, { node });
    await t.throwsAsync(cluster.propose({ poison: 'n2' }), { message: /too few nodes can write.*Poisoned/u });
  },
);

test.serial(
  'a listener added late receives the next write event of every node, whatever the node’s name',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, nodes: ['constructor', 'valueOf', 'c'] });
    await cluster.propose('unheard');
    const writes = cluster.nodeIds.map((node) => cluster.waitFor('written', { node }));
    await cluster.propose('heard');
    const writers = (await Promise.all(writes)).map(({ node }) => String(node));
    t.deepEqual(writers.toSorted(), ['c', 'constructor', 'valueOf']);
  },
);
