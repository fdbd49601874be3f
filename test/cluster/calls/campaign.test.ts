import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { followersOf } from '../support.js';

const staged = {
  engine: 'simulation',
  seed: 1,
  nodes: 3,
  electionTimeoutMs: 60_000,
  rules: { promptStart: false },
} as const;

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

for (const routing of ['direct', 'supervisor'] as const)
  for (const electionTimeoutMs of [1000, 'adaptive'] as const)
    test.serial(
      `a voter that has just resumed grants a staged round: ${routing}, ${electionTimeoutMs}`,
      async (t) => {
        await using cluster = await Cluster.start({
          engine: 'simulation',
          seed: 2,
          nodes: 3,
          routing,
          electionTimeoutMs,
        });
        const leader = await cluster.settle();
        const [voter, candidate] = await followersOf(cluster, leader.id);
        await cluster.hang(voter);
        await cluster.isolate(leader.id);
        await cluster.sleep(5000);
        await cluster.resume(voter);
        t.like(await cluster.campaign(candidate), { outcome: 'won', granted: [candidate, voter] });
      },
    );
