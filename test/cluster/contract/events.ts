/** What a script sees is what happened. `virtual/reactions.test.ts` has what only the simulation guarantees. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';

export function testEvents(options: ClusterOptions): void {
  test.serial('waitFor returns no event from before the call, although a listener gets it', async (t) => {
    await using cluster = await Cluster.start(options);
    cluster.subscribe(() => {});
    for (const match of ['committed', 'written', () => true] as const) {
      await cluster.propose('before');
      const sinceMs = cluster.now();
      const next = cluster.waitFor(match);
      await cluster.propose('after');
      t.true((await next).atMs >= sinceMs, String(match));
    }
  });

  // On threads, a crash loses the events that a node has deferred.
  for (const fault of options.engine === 'simulation'
    ? (['shutDown', 'restart', 'crash', 'hang'] as const)
    : (['shutDown', 'restart'] as const))
    test.serial(`${fault} does not lose the commit of an acknowledged write`, async (t) => {
      await using cluster = await Cluster.start({ ...options, nodes: 1 });
      const { index } = await cluster.propose(1);
      const commit = cluster.waitFor('committed');
      await cluster.propose(2);
      await cluster[fault]('n1');
      t.like(await commit, { index: index + 1, incarnation: 1 });
    });
}
