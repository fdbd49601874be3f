/** A write whose retry finds no leader ends by itself, and says why. */
import test from 'ava';
import { Cluster } from '../../src/index.js';

for (const fault of ['crash', 'hang', 'isolate'] as const)
  test(`regression: a write without a timeout names the followers after their ${fault}`, async (t) => {
    await using cluster = await Cluster.start({ engine: 'simulation', nodes: 3, seed: 1 });
    await cluster.propose(1);
    for (const id of ['n2', 'n3']) await cluster[fault](id);
    await t.throwsAsync(cluster.propose(2), {
      code: 'outcomeUnknown',
      message: /No node became leader within 15000 ms\. .*n2.*n3/su,
    });
  });
