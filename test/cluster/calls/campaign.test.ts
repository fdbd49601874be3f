import test from 'ava';
import { Cluster } from '../../../src/index.js';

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
