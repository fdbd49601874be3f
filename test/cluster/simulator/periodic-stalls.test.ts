/** A leader that survives periodic stalls serves a refused call in the same rest, if that outlasts a few round trips. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { fakeRealLimits } from '../fake-limits.js';
import { inert } from '../../state-machines/inert.js';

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
    test.serial(
      `a retry of ${name} does not keep step with stalls of ${forMs} ms every ${everyMs} ms`,
      async (t) => {
        fakeRealLimits(t);
        for (const phaseMs of [0, 5, 9]) {
          await using cluster = await Cluster.start({
            nodes: 3,
            engine: 'simulation',
            seed: 1,
            electionTimeoutMs: 100,
            stateMachine: inert,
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
      },
    );

// The leader is confirmed only between a round trip after each pause and the next pause.
for (const [pauseMs, restMs, delay, maxPauses] of [
  [600, 40, 10, 2],
  [600, 90, 25, 2],
  [600, 56, 25, 2],
  // The leader forgets a refusal during such a pause, so the write must meet the end of a rest.
  [6_000, 90, 25, 4],
] as const)
  test(`regression: a write does not starve between pauses of all nodes for ${pauseMs} ms, with rests of ${restMs} ms and links of ${delay} ms`, async (t) => {
    await using cluster = await Cluster.start({
      nodes: 3,
      engine: 'simulation',
      seed: 1,
      electionTimeoutMs: 500,
    });
    await cluster.settle();
    await cluster.propose('opens the session');
    await cluster.setLink('*', '*', { delay });
    const writes: Promise<number>[] = [];
    let pauses = 0;
    const write = (): void => {
      const before = pauses;
      writes.push(cluster.propose(null).then(() => pauses - before));
    };
    while (pauses < 20) {
      for (const id of cluster.nodeIds) await cluster.hang(id);
      pauses += 1;
      if (pauses === 3) write();
      await cluster.sleep(pauseMs);
      for (const id of cluster.nodeIds) await cluster.resume(id);
      await cluster.sleep(restMs - 2);
      write();
      await cluster.sleep(2);
    }
    const outlasted = Math.max(...(await Promise.all(writes)));
    t.true(outlasted <= maxPauses, `a write outlasted ${outlasted} later pauses`);
  });
