/** What `status()` shows of a node, and what it leaves to the node's own status. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { poll } from '../support.js';

test.serial(
  'status shows a candidate without a listener, and leaves its counters to node.status()',
  async (t) => {
    await using cluster = await Cluster.start({
      engine: 'simulation',
      seed: 1,
      nodes: 3,
      profile: 'vanilla',
    });
    const { id, term } = await cluster.waitForLeader();
    const other = cluster.nodeIds.find((each) => each !== id) ?? '';
    // A contact after the first is recorded as a heartbeat gap.
    for (let count = 0; count < 3; count += 1) await cluster.propose(count);
    const answered = async (): Promise<number> =>
      (await cluster.node(id).status()).peers.find((peer) => peer.id === other)?.heartbeatsAnswered ?? 0;
    await poll(cluster, async () => (await answered()) >= 3);
    await cluster.isolate(other);
    await poll(cluster, async () =>
      (await cluster.status()).nodes.some(
        (node) => node.id === other && node.role === 'candidate' && node.term > term,
      ),
    );
    const { heartbeatGaps, heartbeats } = (await cluster.node(other).status()).strain;
    t.true(heartbeatGaps.length > 0);
    t.true((heartbeats?.onTimeMs ?? 0) + (heartbeats?.late.length ?? 0) > 0);
    t.deepEqual((await cluster.node(other).status()).strain.heartbeatGaps, []);
  },
);
