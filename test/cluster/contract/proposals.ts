/** The outcomes of proposals, and the log that they leave. */
import { getEventListeners } from 'node:events';
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import { calmCluster } from '../calm.js';
import { followersOf, poll, valuesAt } from '../support.js';

export function testProposals(options: ClusterOptions): void {
  const calm = calmCluster({ ...options, maxValueBytes: 10 });

  test.serial(
    'proposals wait for the first leader, and are at the reported index on every node',
    async (t) => {
      await using cluster = await Cluster.start(options);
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
    },
  );

  test.serial('a follower rejects a proposal and names the leader', async (t) => {
    const { cluster, watch, leader } = await calm(t);
    const [follower] = await followersOf(cluster, leader.id);
    const error = await t.throwsAsync(cluster.node(follower).propose('x'), { code: 'notLeader' });
    t.like(error, { details: { leaderId: leader.id } });
    t.deepEqual(watch.all('invariantViolated'), []);
    t.false((await valuesAt(cluster, leader.id)).includes('x'));
  });

  test.serial(
    'when the cluster stops, a sent proposal has an unknown outcome and an unsent one does not',
    async (t) => {
      const cluster = await Cluster.start(options);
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
      await using cluster = await Cluster.start({ ...options, electionTimeoutMs: 20_000 });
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
      await poll(cluster, async () => (await valuesAt(cluster, leader.id)).length === 1_002);
      t.like((await node.log({ from: 1_003 })).at(-1), { value: 'lost', committed: false });
      for (const wrong of [{ from: 0 }, { from: 1.5 }, { limit: 0 }, { limit: 1_001 }])
        await t.throwsAsync(node.log(wrong), { code: 'invalidOption' });
      await cluster.stop();
      await lost;
    },
  );

  test.serial('a signal aborts every wait with its own reason, and leaks no listener', async (t) => {
    const { cluster, leader } = await calm(t);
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
    const { cluster } = await calm(t);
    for (const value of [undefined, Number.NaN, () => 1, { a: 1n }] as never[]) {
      await t.throwsAsync(cluster.propose(value), { code: 'invalidOption' });
      await t.throwsAsync(cluster.node('n1').propose(value), { code: 'invalidOption' });
    }
  });

  test.serial('a value that is too long is rejected before it is sent', async (t) => {
    const { cluster } = await calm(t);
    await cluster.propose('12345678');
    await t.throwsAsync(cluster.propose('123456789'), { code: 'valueTooLarge' });
    await t.throwsAsync(cluster.node('n1').propose('123456789'), { code: 'valueTooLarge' });
  });

  test.serial(
    'a flooded leader rejects excess proposals, and the cluster still elects and commits',
    async (t) => {
      await using cluster = await Cluster.start({ ...options, mailbox: { control: 16, data: 16 } });
      const leader = await cluster.settle();
      const full = cluster.waitFor('mailboxFull', {
        node: leader.id,
        where: (event) => event.lane === 'data',
      });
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
}
