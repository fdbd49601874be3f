/** A pause of all nodes costs no leader, with the real actors in virtual time. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import { seedCount } from '../../support/seeded.js';

/** The order in which the leader (0) and its followers wake, 2 ms apart. */
const orders = [
  [1, 2, 0],
  [1, 0, 2],
  [0, 1, 2],
];

const settings: readonly (ClusterOptions & { readonly electionTimeoutMs: number })[] = [
  { electionTimeoutMs: 150 },
  { electionTimeoutMs: 500 },
  { electionTimeoutMs: 1000 },
  { electionTimeoutMs: 2000 },
  { electionTimeoutMs: 1000, heartbeatMs: 400 },
  { electionTimeoutMs: 1000, rules: { backdateHeartbeats: false } },
];

for (const options of settings)
  test.serial(
    `regression: a pause of all nodes costs no leader with ${JSON.stringify(options)}`,
    async (t) => {
      await using cluster = await Cluster.start({ engine: 'simulation', nodes: 3, seed: 1, ...options });
      const { electionTimeoutMs, heartbeatMs } = cluster.options;
      const { id, term } = await cluster.settle();
      const nodes = [id, ...cluster.nodeIds.filter((other) => other !== id)];
      const moments = seedCount(20, 2);
      for (const order of orders)
        for (let moment = 1; moment <= moments; moment += 1) {
          // The leader sends a heartbeat when it wakes, so this spreads the pauses over a heartbeat interval.
          await cluster.sleep(heartbeatMs * (1 + (moment - 0.1) / moments));
          await Promise.all(nodes.map((node) => cluster.hang(node)));
          await cluster.sleep(electionTimeoutMs * (moment % 2 === 0 ? 2 : 0.9));
          for (const position of order) {
            await cluster.resume(nodes[position] as string);
            await cluster.sleep(2);
          }
        }
      t.like(await cluster.settle(), { id, term });
    },
  );
