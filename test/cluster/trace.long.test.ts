/** The option `trace` on threads, in processes and on a host, with a script that falls behind. */
import test from 'ava';
import { maxUnreadTurns } from '../../src/base/limits.js';
import { Cluster } from '../../src/cluster/cluster.js';
import { openHost } from '../../src/cluster/hosts/host.js';
import { Watch } from './support.js';
import { defectsOf } from './trace.js';

for (const place of ['threads', 'processes', 'hosts'] as const)
  test.serial(
    `${place}: turns never overlap, and those that a blocked script misses are counted`,
    async (t) => {
      await using host = await openHost({ host: '127.0.0.1', port: 0 }, null, () => {});
      await using cluster = await Cluster.start({
        nodes: 3,
        trace: true,
        // The leader takes three turns per heartbeat. The host shares this thread, and gets fewer.
        heartbeatMs: place === 'hosts' ? 5 : 1,
        electionTimeoutMs: 5_000,
        placement: place === 'threads' ? 'threads' : 'processes',
        hosts: place === 'hosts' ? [host.address] : null,
      });
      const { id } = await cluster.settle();
      const watch = new Watch(cluster);
      await cluster.propose('a write');
      const ofLeader = (): number => watch.all('turn', { node: id }).length;
      // Only receipts let a node report more turns than its limit.
      while (ofLeader() <= maxUnreadTurns + 1) await cluster.sleep(200);
      // A blocked thread would also block the host, which runs on it.
      if (place !== 'hosts')
        for (let blockMs = 6_000; watch.all('turn').every(({ omitted }) => omitted === 0); blockMs *= 2) {
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
          await cluster.sleep(1_000);
        }

      t.deepEqual(defectsOf(watch.all('turn')), []);
      t.true(
        watch.all('turn', { write: 'durable' }).length + watch.all('turn', { write: 'pending' }).length > 0,
      );
      t.deepEqual(watch.all('elected'), []);
    },
  );
