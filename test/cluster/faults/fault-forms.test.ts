/** Wrong arguments of the fault methods, and faults that are repeated. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { simulated, Watch } from '../support.js';

test.serial('a policy with wrong `messages` is refused', async (t) => {
  await using cluster = await Cluster.start(simulated);
  for (const [policy, message] of [
    [{ messages: ['vote' as never], loss: 1 }, /one of 'preVoteRequest', .*got 'vote'/],
    [{ messages: [], loss: 1 }, /at least one kind/],
    [{ messages: 'voteReply' }, /to name a fault/],
    [{ messages: 'voteReply', loss: undefined }, /to name a fault/],
    [{ delay: undefined }, /to name a fault/],
    [{ messages: 'voteReply', entriesLost: true }, /to include 'entries'/],
  ] as const)
    await t.throwsAsync(cluster.setLink('n1', 'n2', policy), { code: 'invalidOption', message });
});

test.serial(
  'regression: a second disk fault replaces the first for a write that already waits',
  async (t) => {
    await using cluster = await Cluster.start({ ...simulated, nodes: 1 });
    await cluster.propose(0);
    for (const fault of ['slowDisk', 'stallDisk'] as const) {
      await cluster[fault]('n1', 3_600_000);
      await t.throwsAsync(cluster.propose(1, { timeoutMs: 100 }), {
        code: 'outcomeUnknown',
      });
      await cluster[fault]('n1', 1);
      await t.notThrowsAsync(cluster.propose(2, { timeoutMs: 20_000 }), fault);
    }
  },
);

test.serial(
  'regression: a node that is added during a partition of all nodes joins the leader',
  async (t) => {
    await using cluster = await Cluster.start(simulated);
    const { id } = await cluster.waitForLeader();
    const [near = '', far = ''] = cluster.nodeIds.filter((other) => other !== id);
    await cluster.partition([[far], [id, near]]);
    const watch = new Watch(cluster);
    await cluster.addNode('n4');
    t.deepEqual(
      watch.all('linkCut').map(({ from, to }) => `${from} ${to}`),
      [`${far} n4`, `n4 ${far}`],
    );
  },
);
