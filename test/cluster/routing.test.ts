import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { runExperiment } from '../../src/lab/index.js';

for (const placement of ['threads', 'processes'] as const) {
  test.serial(
    `routing 'supervisor' relays every message between ${placement}, also after heal`,
    async (t) => {
      const options = { nodes: 3, electionTimeoutMs: 500, placement, routing: 'supervisor' } as const;
      await using cluster = await Cluster.start(options);
      const leader = await cluster.settle();
      await cluster.isolate(leader.id);
      await cluster.waitForLeader({ afterTerm: leader.term });
      await cluster.heal();
      await cluster.settle();
      await cluster.propose('after the partition');
      const { router } = await cluster.status();
      t.is(router.direct, 0);
      t.true(router.routed > 0);
    },
  );
}

test.serial('by default, nodes exchange messages directly', async (t) => {
  await using cluster = await Cluster.start({ nodes: 3, electionTimeoutMs: 500 });
  await cluster.propose('hello');
  t.true((await cluster.status()).router.direct > 0);
});

test('a simulation refuses the option, because it has no supervisor', async (t) => {
  await t.throwsAsync(
    runExperiment('bench', [{ engine: 'simulation', cluster: { routing: 'supervisor' } }]),
    {
      code: 'invalidOption',
      message: /`routing`/u,
    },
  );
});
