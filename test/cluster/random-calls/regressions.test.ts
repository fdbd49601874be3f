/** The faults that the random calls have found, each as a script of its own. */
import test, { type ExecutionContext } from 'ava';
import { Cluster, type ClusterOptions, type ElectorateError } from '../../../src/index.js';

async function start(t: ExecutionContext, options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, ...options });
  t.teardown(() => cluster.stop());
  return cluster;
}

test("a membership change waits until the leader's full mailbox has room", async (t) => {
  const cluster = await start(t, { mailbox: { data: 4 } });
  const { id } = await cluster.settle();
  await cluster.stallDisk(id, 20);
  const writes = [];
  for (let count = 0; count < 8; count += 1) {
    writes.push(
      cluster
        .node(id)
        .propose(count)
        .catch(({ code }: ElectorateError) => code),
    );
    await cluster.sleep(1);
  }
  await t.notThrowsAsync(cluster.addNode('n4'));
  t.is(await writes.at(-1), 'mailboxFull');
});
