/** Checks that calls leave a leader that does not report its replacement. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { followersOf } from '../support.js';
import { fakeRealLimits } from '../fake-limits.js';
import { inert } from '../../state-machines/inert.js';

const calls: Record<string, (cluster: Cluster, follower: string) => Promise<unknown>> = {
  addNode: (cluster) => cluster.addNode('extra'),
  removeNode: (cluster, follower) => cluster.removeNode(follower),
  replaceNode: (cluster, follower) => cluster.replaceNode(follower, 'extra'),
  changeMembers: (cluster) => cluster.changeMembers({ voters: cluster.nodeIds, learners: ['extra'] }),
  transferLeadership: (cluster, follower) => cluster.transferLeadership(follower),
};

/** Declares one test for each fault of the leader. */
export function testFollowing(
  setup: string,
  options: ClusterOptions,
  faults: readonly ('hang' | 'isolate' | 'stallDisk')[],
): void {
  for (const fault of faults)
    test.serial(`regression: calls follow the next leader after ${fault} (${setup})`, async (t) => {
      if (options.engine === 'simulation') fakeRealLimits(t);
      await using cluster = await Cluster.start({ ...options, nodes: 4, stateMachine: inert });
      const voters = cluster.nodeIds;
      for (const [name, call] of Object.entries(calls)) {
        const old = await cluster.settle();
        const [follower, reader] = await followersOf(cluster, old.id);
        // Only calls that start before the client learns of a hang go to the hung leader.
        const injected = cluster[fault](old.id);
        if (fault !== 'hang') await injected;
        await Promise.all([
          injected,
          cluster.propose(name),
          call(cluster, follower),
          cluster.read(null as never),
          cluster.node(reader).read(null as never),
        ]);
        await cluster.removeNode(old.id);
        t.false(cluster.nodeIds.includes(old.id), name);
        await cluster.heal();
        await cluster.changeMembers({ voters });
      }
    });
}
