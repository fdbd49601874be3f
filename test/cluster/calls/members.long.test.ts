/** Tests membership changes in a running cluster, with real threads and stores. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { patient, temporaryFolder, valuesAt } from '../support.js';

test('every node is replaced, one after the other, under load: nothing is lost, and the next run finds the new nodes', async (t) => {
  await using folder = await temporaryFolder();
  const options: ClusterOptions = { ...patient, store: 'disk', dataDir: folder.path };
  const committed: number[] = [];
  {
    await using cluster = await Cluster.start(options);
    const isOver = new AbortController();
    const load = (async () => {
      for (let value = 0; !isOver.signal.aborted; value += 1) {
        const outcome = await cluster.propose(value).catch((error: unknown) => error);
        if (!(outcome instanceof Error)) committed.push(value);
      }
    })();
    for (const [old, by] of [
      ['n1', 'n4'],
      ['n2', 'n5'],
      ['n3', 'n6'],
    ] as const)
      await cluster.replaceNode(old, by);
    isOver.abort();
    await load;
    t.deepEqual(cluster.nodeIds.toSorted().map(String), ['n4', 'n5', 'n6']);
    const { nodes } = await cluster.status();
    t.deepEqual(
      nodes.map(({ id, lifecycle }) => `${id} ${lifecycle}`),
      ['n4 up', 'n5 up', 'n6 up'],
    );
    t.throws(() => cluster.node('n1'), { code: 'unknownNode' });
    const leader = await cluster.settle();
    const { configuration } = await cluster.node(leader.id).status();
    t.deepEqual(configuration.voters.toSorted().map(String), ['n4', 'n5', 'n6']);
    t.true(committed.length > 0);
  }
  await using again = await Cluster.start(options);
  t.deepEqual(again.nodeIds.toSorted().map(String), ['n4', 'n5', 'n6']);
  const { index } = await again.propose('after the restart');
  await again.settle();
  for (const id of again.nodeIds) {
    t.true((await again.node(id).status()).commitIndex >= index);
    const values = new Set(await valuesAt(again, id));
    t.deepEqual(
      committed.filter((value) => !values.has(value)),
      [],
    );
  }
});
