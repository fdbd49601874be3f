/** The membership changes that a cluster refuses before it asks the leader. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { simulated } from '../support.js';

test.serial(
  'a membership change is rejected up front for no voters, a duplicate node, or ids that differ only in case',
  async (t) => {
    await using cluster = await Cluster.start({ ...simulated, nodes: 1 });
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
