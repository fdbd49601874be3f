/** Checks that the supervisor can relay all messages between the nodes. */
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';

/** Declares the test for one placement of the nodes. */
export function testRouting(placement: 'threads' | 'processes'): void {
  test(`routing 'supervisor' relays every message between ${placement}, also after heal`, async (t) => {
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
  });
}
