/** Tests membership changes in a running cluster, with real threads and stores. */
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../src/options/cluster-options.js';
import { followersOf, quick, temporaryFolder, valuesAt, Watch } from './support.js';

const { store: _, ...onDisk } = quick;

test.serial(
  'every node is replaced, one after the other, under load: nothing is lost, and the next run finds the new nodes',
  async (t) => {
    await using folder = await temporaryFolder();
    const options: ClusterOptions = { ...onDisk, dataDir: folder.path };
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
  },
);

test.serial('a removed leader transfers leadership, so no node waits for an election timeout', async (t) => {
  await using cluster = await Cluster.start(quick);
  const watch = new Watch(cluster);
  const leader = await cluster.settle();
  const handedOver = cluster.waitFor('handedOver', { node: leader.id });
  await cluster.removeNode(leader.id);
  t.false(cluster.nodeIds.includes(leader.id));
  const next = await cluster.waitForLeader({ afterTerm: leader.term });
  t.true(cluster.nodeIds.includes(next.id));
  await handedOver;
  t.deepEqual(watch.all('suspected', { leaderId: leader.id }), []);
  await cluster.propose('by two');

  await cluster.addNode(leader.id);
  const again = await cluster.transferLeadership(leader.id, { signal: AbortSignal.timeout(20_000) });
  t.is(again.id, leader.id, 'once it is back, it can lead again');
});

test.serial(
  'a membership change that would leave no live quorum is rejected, and its new node is stopped',
  async (t) => {
    await using cluster = await Cluster.start(quick);
    const leader = await cluster.settle();
    const [dead, other] = await followersOf(cluster, leader.id);
    await cluster.crash(dead);
    await t.throwsAsync(cluster.removeNode(other), { code: 'newQuorumMissing' });
    await t.throwsAsync(cluster.changeMembers({ voters: [dead, 'n4'] }), {
      code: 'newQuorumMissing',
    });
    t.deepEqual(cluster.nodeIds.toSorted().map(String), ['n1', 'n2', 'n3']);
    // The dead one can be replaced: the other two and the new one are a quorum.
    await cluster.replaceNode(dead, 'n4');
    await cluster.addNode('n5');
    t.is(cluster.nodeIds.length, 4);
  },
);

test.serial(
  'a membership change is rejected up front for no voters, a duplicate node, or ids that differ only in case',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, nodes: 1 });
    const refused = { code: 'invalidOption' };
    await t.throwsAsync(cluster.removeNode('n1'), refused);
    await t.throwsAsync(cluster.changeMembers({ voters: ['n1', 'n1'] }), refused);
    await t.throwsAsync(cluster.changeMembers({ voters: 'n1' as unknown as string[] }), refused);
    await t.throwsAsync(cluster.addNode('N1'), refused);
    await t.throwsAsync(cluster.addNode('../n2'), refused);
    await t.throwsAsync(cluster.replaceNode('n1', 'n1'), refused);
    await t.throwsAsync(cluster.removeNode('n9'), { code: 'unknownNode' });
    t.deepEqual(cluster.nodeIds.map(String), ['n1']);
  },
);
