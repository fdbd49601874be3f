/** Steps that the tests with the counter state machine share. */
import type { ExecutionContext } from 'ava';
import type { Cluster, ClusterOptions } from '../../src/index.js';
import type Counter from './entries/counter.js';
import { followersOf } from './support.js';

export const counter: ClusterOptions = {
  stateMachine: new URL('entries/counter.js', import.meta.url),
  snapshotAfter: 20,
};

/** Adds 1 so many times, and returns the last result. */
export async function count(cluster: Cluster<Counter>, times: number): Promise<number> {
  let result = 0;
  for (let time = 0; time < times; time += 1) ({ result } = await cluster.propose({ add: 1 }));
  return result;
}

/** Checks that a follower which misses 100 commands catches up from a snapshot. */
export async function bringFarBehind(t: ExecutionContext, cluster: Cluster<Counter>): Promise<void> {
  const leader = await cluster.settle();
  const [follower] = await followersOf(cluster, leader.id);
  await cluster.crash(follower);
  const counted = await count(cluster, 100);
  const installed = cluster.waitFor('snapshotInstalled', { node: follower, timeoutMs: 60_000 });
  await cluster.restart(follower);
  t.is((await cluster.node(follower).read(null)).answer, counted);
  await installed;
  const log = await cluster.node(leader.id).log();
  t.true(log.length < 50, `${log.length} entries are kept`);
}
