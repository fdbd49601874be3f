/** A cluster shared by the tests of one file, because starting three nodes takes nearly a second of CPU time. */
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import type { Leader } from '../../src/supervision/leader-view.js';
import type { ClusterOptions } from '../../src/options/cluster-options.js';
import { Watch } from './support.js';

export interface Calm<M = undefined> {
  readonly cluster: Cluster<M>;
  /** Records only events from now on. */
  readonly watch: Watch;
  readonly leader: Leader;
}

/**
 * For tests that run one after the other. Each calls the function first: it lifts all faults, and resolves when every node is up
 * and follows one leader. Logs and incarnations are as earlier tests have left them.
 */
export function shareCluster<M = undefined>(options: ClusterOptions): () => Promise<Calm<M>> {
  let started: Promise<Cluster<M>> | null = null;
  test.after.always(async () => await (await started)?.stop());
  return async () => {
    started ??= Cluster.start<M>(options);
    const cluster = await started;
    await cluster.heal();
    for (const { id, lifecycle } of (await cluster.status()).nodes) {
      if (lifecycle !== 'up') await cluster.restart(id);
    }
    const leader = await cluster.settle();
    return { cluster, leader, watch: new Watch(cluster) };
  };
}
