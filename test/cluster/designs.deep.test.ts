/** Clusters of the designs that model other implementations, in virtual time. */
import test from 'ava';
import { Cluster } from '../../src/index.js';
import { Watch } from './support.js';
import { runExperiment } from '../../src/lab/run/experiment.js';

const models = ['lease-only', 'sofajraft', 'etcd', 'hashicorp'] as const;

for (const design of models) {
  test(`regression: a ${design} follower reports no timer while its leader lives`, async (t) => {
    await using cluster = await Cluster.start({ engine: 'simulation', design, seed: 1, nodes: 3 });
    const { id, term } = await cluster.waitForLeader();
    const watch = new Watch(cluster);
    // This is virtual time, in which each repeating timer checks at least three times.
    await cluster.sleep(1000);
    t.deepEqual(watch.all('timerFired'), []);
    await cluster.hang(id);
    await cluster.waitForLeader({ afterTerm: term });
    t.true(watch.all('suspected').length > 0);
    t.is(watch.all('timerFired', { timer: 'election' }).length, watch.all('suspected').length);
  });

  for (const routing of ['direct', 'supervisor'] as const)
    test(`${design} commits after each of twenty isolated leaders, with ${routing} routing`, async (t) => {
      await using cluster = await Cluster.start({ engine: 'simulation', design, routing, seed: 2, nodes: 3 });
      for (let round = 0; round < 20; round += 1) {
        const { id, term } = await cluster.waitForLeader();
        await cluster.isolate(id);
        t.true((await cluster.propose(round)).term > term);
        await cluster.heal();
        await cluster.settle();
      }
    });
}

for (const [design, ms] of [
  ['hashicorp', 30],
  ['etcd', 70],
] as const)
  test(`regression: a ${design} leader keeps its quorum over links of ${ms} ms`, async (t) => {
    const { cells } = await runExperiment('bench', [
      {
        engine: 'simulation',
        fault: 'hang',
        elections: 2,
        linkDelay: { type: 'fixed', ms },
        cluster: { design, nodes: 3, seed: 1 },
      },
    ]);
    t.like(cells[0]?.summary, { falseElections: 0, unelected: 0 });
  });
