/** Tests the calls that freeze, end and restart a node when they are repeated or overlap. */
import test from 'ava';
import type { ElectorateError } from '../../../src/base/errors.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { followersOf, quick, Watch } from '../support.js';

type Call = 'crash' | 'shutDown' | 'hang' | 'resume' | 'restart';

/** The calls of a row are made at once. Those marked with `!` reject with `nodeDown`. */
const rows = {
  'hang hang resume': 'up',
  'hang resume hang': 'hung',
  'hang resume hang resume resume': 'up',
  'hang crash !resume !hang !crash !shutDown': 'down',
  'hang shutDown !shutDown !crash !resume': 'down',
  'hang restart !restart !hang !crash': 'up',
  'hang resume hang crash restart !restart': 'up',
  'shutDown restart': 'up',
};

for (const placement of ['threads', 'processes'] as const) {
  test.serial(`${placement}: overlapping calls take effect in their order`, async (t) => {
    await using cluster = await Cluster.start({ ...quick, store: 'disk', placement });
    const watch = new Watch(cluster);
    for (const [row, lifecycle] of Object.entries(rows)) {
      await cluster.settle();
      const [id] = await followersOf(cluster, (await cluster.waitForLeader()).id);
      const outcomes = (row.replaceAll('!', '').split(' ') as Call[]).map((call) =>
        cluster[call](id).then(
          () => call,
          ({ code }: ElectorateError) => (code === 'nodeDown' ? `!${call}` : code),
        ),
      );
      t.is((await Promise.all(outcomes)).join(' '), row);
      t.like(
        (await cluster.status()).nodes.find((node) => node.id === id),
        { lifecycle, failure: null },
        row,
      );
      if (lifecycle === 'hung') await cluster.resume(id);
      if (lifecycle === 'down') await cluster.restart(id);
      await cluster.propose(row);
    }
    await cluster.settle();
    t.is(watch.all('exited').filter(({ restartAtMs }) => restartAtMs !== undefined).length, 1);
    t.true(watch.all('exited').every(({ planned }) => planned));
  });

  test.serial(`${placement}: a node that is resumed and hung at once commits nothing`, async (t) => {
    const store = placement === 'threads' ? 'memory' : 'disk';
    await using cluster = await Cluster.start({ ...quick, nodes: 1, store, placement });
    await cluster.propose('first');
    for (let round = 0; round < 20; round += 1) {
      await cluster.hang('n1');
      await Promise.all([cluster.resume('n1'), cluster.hang('n1')]);
      const proposal = cluster.propose(round);
      t.is(await Promise.race([proposal, cluster.sleep(10)]), undefined);
      await cluster.resume('n1');
      await proposal;
    }
  });
}
