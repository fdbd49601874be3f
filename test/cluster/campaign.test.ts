import test from 'ava';
import { Cluster } from '../../src/index.js';

const staged = {
  nodes: 3,
  store: 'memory',
  electionTimeoutMs: 60_000,
  rules: { promptStart: false },
} as const;

test.serial('the chosen node wins, and voters that hear it then refuse another candidate', async (t) => {
  await using cluster = await Cluster.start({ ...staged, learners: ['n4'] });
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

test.serial(
  'a campaign ends when it is repeated, and when its node hangs, crashes or shuts down',
  async (t) => {
    await using cluster = await Cluster.start(staged);
    await cluster.partition([['n1'], ['n2']]);
    for (const [node, fault] of [
      ['n1', 'crash'],
      ['n2', 'shutDown'],
    ] as const) {
      const first = cluster.campaign(node);
      const second = t.throwsAsync(cluster.campaign(node), { code: 'nodeDown' });
      t.like(await first, { outcome: 'lost', reason: 'timedOut' });
      await cluster[fault](node);
      await second;
      await t.throwsAsync(cluster.campaign(node), { code: 'nodeDown' });
    }
    await cluster.hang('n3');
    await t.throwsAsync(cluster.campaign('n3', { timeoutMs: 5 }), { code: 'timedOut', message: /n3: hung/u });
  },
);
