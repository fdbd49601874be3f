/** A cluster with an adaptive election timeout, for tests on both engines. */
import type { Cluster, ClusterOptions } from '../../src/index.js';
import { simulated } from './support.js';

export const floorMs = 250;

export const adaptive: ClusterOptions = {
  ...simulated,
  electionTimeoutMs: 'adaptive',
  // A short memory lets the test see the timeout fall again.
  adaptiveTimeout: { minMs: floorMs, maxMs: 5000, holdMs: 500, halfLifeMs: 100 },
  heartbeatMs: 50,
};

/** Returns the election timeout that each node reports. */
export async function timeoutsOf(cluster: Cluster): Promise<number[]> {
  const { nodes } = await cluster.status();
  const answers = await Promise.all(nodes.map(({ id }) => cluster.node(id).status()));
  return answers.map(({ electionTimeoutMs }) => electionTimeoutMs);
}
