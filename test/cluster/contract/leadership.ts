/** Campaigns, transfers and membership changes. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import type { GetCalm } from '../calm.js';
import { followersOf, valuesAt, Watch } from '../support.js';

/** No node campaigns by itself. */
const staged = { electionTimeoutMs: 60_000, voteTimeoutMs: 20_000, rules: { promptStart: false } } as const;

/** Neither a heartbeat nor a timeout is due during the test, so only messages make progress. */
const timerless = {
  ...staged,
  heartbeatMs: 600_000,
  electionTimeoutMs: 3_600_000,
  voteTimeoutMs: 3_600_000,
} as const;

export function testLeadership(options: ClusterOptions, calm: GetCalm): void {
  test.serial('the chosen node wins, and voters that hear it then refuse another candidate', async (t) => {
    await using cluster = await Cluster.start({ ...options, ...staged, learners: ['n4'] });
    await cluster.cut('n3', 'n1');
    t.like(await cluster.campaign('n3'), { outcome: 'won', term: 1, phase: 'vote', granted: ['n3', 'n2'] });
    await cluster.heal();
    t.like(await cluster.settle(), { id: 'n3', term: 1 });
    t.like(await cluster.campaign('n3'), { outcome: 'alreadyLeader', term: 1, phase: null });
    await t.throwsAsync(cluster.campaign('n4'), { code: 'invalidOption', message: /voter/u });
    await cluster.cut('n3', 'n1');
    t.like(await cluster.campaign('n1'), {
      outcome: 'lost',
      term: 2,
      phase: 'preVote',
      granted: ['n1'],
      refused: { n2: 'leaseLive' },
    });
    t.like(await cluster.settle(), { id: 'n3', term: 1 });
  });

  test.serial('leadership is transferred to the named node, and clients wait only briefly', async (t) => {
    await using cluster = await Cluster.start({ ...options, ...timerless });
    await cluster.campaign('n1');
    const old = await cluster.settle();
    const watch = new Watch(cluster);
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
    // Either limit ends long before the first heartbeat is due, so a transfer that waits for a timer fails.
    const limitMs = options.engine === 'simulation' ? 50 : 60_000;
    const first = await Promise.race([
      Promise.all([...before, ...after]).then(() => 'committed'),
      cluster.sleep(limitMs).then(() => 'still waiting'),
    ]);
    t.is(first, 'committed');
    const next = await transfer;
    t.deepEqual(next, { id: heir, term: old.term + 1 } as typeof next);
    // No proposal has an unknown outcome, and none is applied twice.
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
    'a removed leader transfers leadership, so no node waits for an election timeout',
    async (t) => {
      const { cluster, watch, leader } = await calm(t);
      const handedOver = cluster.waitFor('handedOver', { node: leader.id });
      await cluster.removeNode(leader.id);
      t.false(cluster.nodeIds.includes(leader.id));
      const next = await cluster.waitForLeader({ afterTerm: leader.term });
      t.true(cluster.nodeIds.includes(next.id));
      await handedOver;
      t.deepEqual(watch.all('suspected', { leaderId: leader.id }), []);
      await cluster.propose('by two');

      await cluster.addNode(leader.id);
      const again = await cluster.transferLeadership(leader.id, { timeoutMs: 20_000 });
      t.is(again.id, leader.id, 'once it is back, it can lead again');
    },
  );

  test.serial(
    'a membership change that would leave no live quorum is rejected, and its new node is stopped',
    async (t) => {
      // Each refusal takes some election timeouts, and an extra election does no harm.
      await using cluster = await Cluster.start({ ...options, electionTimeoutMs: 500 });
      const leader = await cluster.settle();
      const [dead, other] = await followersOf(cluster, leader.id);
      await cluster.crash(dead);
      await t.throwsAsync(cluster.removeNode(other), { code: 'newQuorumMissing' });
      await t.throwsAsync(cluster.changeMembers({ voters: [dead, 'n4'] }), {
        code: 'newQuorumMissing',
      });
      t.deepEqual(cluster.nodeIds.toSorted().map(String), ['n1', 'n2', 'n3']);
      // The dead one can be replaced: the other two and the new one are a quorum.
      await cluster.replaceNode(dead, 'n4');
      await cluster.addNode('n5');
      t.is(cluster.nodeIds.length, 4);
    },
  );
}
