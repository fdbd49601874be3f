/** A leader that survives periodic stalls serves a refused call in the same rest, if that outlasts a few round trips. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';

const calls = {
  propose: (cluster: Cluster) => cluster.propose(null),
  read: (cluster: Cluster) => cluster.read(null as never),
};

for (const [name, call] of Object.entries(calls))
  for (const [forMs, everyMs] of [
    [90, 100],
    [96, 100],
    [95, 110],
  ] as const)
    test(`a retry of ${name} does not keep step with stalls of ${forMs} ms every ${everyMs} ms`, async (t) => {
      for (const phaseMs of [0, 5, 9]) {
        await using cluster = await Cluster.start({
          nodes: 3,
          engine: 'simulation',
          seed: 1,
          electionTimeoutMs: 100,
        });
        const { id } = await cluster.settle();
        await cluster.burden(id, { type: 'hog', forMs, everyMs });
        await cluster.sleep(phaseMs);
        const latenciesMs: Promise<number>[] = [];
        for (let count = 0; count < 60; count += 1) {
          const sentMs = cluster.now();
          latenciesMs.push(call(cluster).then(() => cluster.now() - sentMs));
          await cluster.sleep(10);
        }
        await cluster.sleep(everyMs + 10);
        await cluster.burden(id, null);
        t.true(Math.max(...(await Promise.all(latenciesMs))) < everyMs + 10, `phase ${phaseMs} ms`);
      }
    });
