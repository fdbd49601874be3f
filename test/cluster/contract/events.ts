/** What a script sees is what happened. `simulator/reactions.deep.test.ts` has what only the simulation guarantees. */
import test from 'ava';
import { realImmediate } from '../../../src/base/time/real-timers.js';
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

  test.serial('a loop of calls that reject at once lets timers and the event loop run', async (t) => {
    await using cluster = await Cluster.start({ ...options, nodes: 1 });
    await cluster.crash('n1');
    const retryUntil = async (wait: Promise<void>, call: () => Promise<unknown>): Promise<void> => {
      const seen = { isOver: false };
      void wait.then(() => (seen.isOver = true));
      for (let calls = 0; calls < 100_000 && !seen.isOver; calls += 1) await call().catch(() => {});
      t.true(seen.isOver, String(call));
    };
    for (const call of [
      () => cluster.node('n1').propose(1),
      () => cluster.node('n1').log({ from: 0 }),
      () => cluster.campaign('n1'),
      () => cluster.crash('n9'),
      () => cluster.settle({ bogus: 1 } as never),
      () => cluster.waitFor('elected', { signal: AbortSignal.abort() }),
    ])
      await retryUntil(cluster.sleep(1), call);
    await cluster.stop();
    await retryUntil(realImmediate(), () => cluster.propose(1));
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
