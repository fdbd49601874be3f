/** Membership changes beside slow nodes while clients write, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { simulated } from '../support.js';

for (const slow of ['follower', 'leader', 'both'] as const) {
  for (const isDead of [true, false]) {
    test.serial(`regression: a ${isDead ? 'dead' : 'fast'} node is replaced beside a slow disk: ${slow}`, async (t) => {
      for (const flushMs of slow === 'leader' ? [100] : [100, 400]) {
        await using cluster = await Cluster.start({ ...simulated, seed: 1, nodes: 3 });
        const { id } = await cluster.settle();
        const [follower = '', removed = ''] = cluster.nodeIds.filter((other) => other !== id);
        if (isDead) await cluster.crash(removed);
        if (slow !== 'leader') await cluster.slowDisk(follower, flushMs);
        if (slow !== 'follower') await cluster.slowDisk(id, flushMs);
        const limit = { timeoutMs: 60_000 };
        const load = new AbortController();
        const writes: Promise<unknown>[] = [];
        const writing = (async (): Promise<void> => {
          for (; !load.signal.aborted; await cluster.sleep(50)) writes.push(cluster.propose(0, limit));
        })();
        try {
          await cluster.sleep(3000);
          await t.notThrowsAsync(cluster.removeNode(removed, limit), `${flushMs} ms`);
          await t.notThrowsAsync(cluster.addNode('n4', limit), `${flushMs} ms`);
        } finally {
          load.abort();
          await writing;
          await Promise.all(writes);
        }
      }
    });
  }
}
