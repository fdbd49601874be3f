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

  test.serial('the commit of a write is reported before the write is acknowledged', async (t) => {
    await using cluster = await Cluster.start({ ...options, nodes: 1 });
    await cluster.waitForLeader();
    let committed = 0;
    cluster.subscribe((event) => void (event.type === 'committed' && (committed = event.index)));
    for (const target of [cluster, cluster.node('n1')]) t.like(await target.propose(1), { index: committed });
  });
}
