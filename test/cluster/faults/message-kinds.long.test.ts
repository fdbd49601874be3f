/** Faults of some kinds of message, and of one node, with each placement and routing. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { eventually, quick, valuesAt, Watch } from '../support.js';

for (const placement of ['threads', 'processes'] as const) {
  for (const routing of ['direct', 'supervisor'] as const) {
    const options = { ...quick, store: 'disk', snapshotAfter: 20, placement, routing } as const;

    test.serial(
      `lost vote replies let only pre-votes succeed, with ${placement} and ${routing} routing`,
      async (t) => {
        await using cluster = await Cluster.start(options);
        const { id, term } = await cluster.waitForLeader();
        await cluster.setLink('*', '*', { messages: 'voteReply', loss: 1 });
        await cluster.propose('passes');
        const watch = new Watch(cluster);
        await cluster.restart(id);
        await cluster.waitFor('voteGranted', { where: (vote) => vote.term > term + 2 });
        t.deepEqual(watch.all('elected'), []);
        await cluster.setLink('*', id, {});
        t.is((await cluster.waitForLeader({ afterTerm: term })).id, id);
      },
    );

    test.serial(
      `a fault holds from its call until its own node is healed, with ${placement} and ${routing} routing`,
      async (t) => {
        await using cluster = await Cluster.start({
          ...options,
          learners: ['x', 'y'],
          stateMachine: new URL('../../state-machines/exits-on-query.js', import.meta.url),
        });
        const faults: Record<string, (id: string) => Promise<unknown>> = {
          entriesLost: (id) => cluster.setLink('*', id, { entriesLost: true }),
          delay: (id) =>
            cluster.setLink('*', id, { messages: ['entries', 'snapshotPart'], delay: 3_600_000 }),
          cut: (id) => cluster.cut('*', id),
          isolate: (id) => cluster.isolate(id, 'in'),
          stallDisk: (id) => cluster.stallDisk(id),
          slowDisk: (id) => cluster.slowDisk(id, 3_600_000),
        };
        const appliedAt = async (id: string): Promise<number> =>
          (await cluster.node(id).status()).appliedIndex;
        for (const [name, inject] of Object.entries(faults)) {
          await inject('x');
          await inject('y');
          const { index } = await cluster.propose(name);
          // The leader compacts its log, so the learners need a snapshot.
          for (let batch = 0; batch < 3; batch += 1)
            await Promise.all(Array.from({ length: 20 }, () => cluster.propose(null)));
          await cluster.heal('x');
          await eventually(async () => (await appliedAt('x')) >= index);
          t.true((await appliedAt('y')) < index, name);
          t.false((await valuesAt(cluster, 'y')).includes(name), name);
          await cluster.heal('y');
          await eventually(async () => (await appliedAt('y')) >= index);
        }
      },
    );
  }
}
