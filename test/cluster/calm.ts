/** Gives a test a cluster without faults, in which every node follows one leader. */
import test, { type ExecutionContext } from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import type { Leader } from '../../src/runtime/supervision/leader-view.js';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { fakeRealLimits } from './fake-limits.js';
import { Watch } from './support.js';

export interface Calm<M = undefined> {
  readonly cluster: Cluster<M>;
  /** Records only events from now on. */
  readonly watch: Watch;
  readonly leader: Leader;
}

/** A serial test calls this first. */
export type GetCalm<M = undefined> = (t: ExecutionContext) => Promise<Calm<M>>;

/**
 * In virtual time, each test gets a new cluster. On threads the tests share one, because starting three nodes takes
 * nearly a second of CPU time, so logs and incarnations are as earlier tests have left them.
 */
export function calmCluster<M = undefined>(options: ClusterOptions): GetCalm<M> {
  if (options.engine === 'simulation')
    return async (t) => {
      fakeRealLimits(t);
      const cluster = await Cluster.start<M>(options);
      t.teardown(() => cluster.stop());
      return await settled(cluster);
    };

  let started: Promise<Cluster<M>> | null = null;
  test.after.always(async () => await (await started)?.stop());
  return async () => {
    started ??= Cluster.start<M>(options);
    const cluster = await started;
    await cluster.heal();
    for (const { id, lifecycle } of (await cluster.status()).nodes) {
      if (lifecycle !== 'up') await cluster.restart(id);
    }
    return await settled(cluster);
  };
}

async function settled<M>(cluster: Cluster<M>): Promise<Calm<M>> {
  const leader = await cluster.settle();
  return { cluster, leader, watch: new Watch(cluster) };
}
