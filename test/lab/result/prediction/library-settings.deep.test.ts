import test from 'ava';
import { Cluster } from '../../../../src/cluster/cluster.js';
import { advise } from '../../../../src/lab/result/prediction/advice.js';
import { librarySettings } from '../../../../src/lab/result/prediction/library-settings.js';

for (const [nodes, delayMs, stallMs, lostHeartbeats] of [
  [3, 1, 400, 3],
  [3, 0.2, 40, 3],
  [5, 20, 900, 8],
] as const) {
  const advice = advise(
    { delayMs, writeMs: 1, stalls: null },
    { nodes, profile: 'standard', falseElectionsPerHour: 1, toleratedStallMs: stallMs, lostHeartbeats },
  );
  const { electionTimeoutMs, electionJitterMs, heartbeatMs, successorSlotMs } = advice;
  const own = {
    library: 'electorate',
    model: { electionTimeoutMs, electionJitterMs, heartbeatMs, successorSlotMs },
  };
  for (const { library, model } of [own, ...librarySettings(advice)])
    for (const part of ['thread', 'disk'])
      test(`regression: with the advised settings, the leader of ${library} survives 20 ${part} stalls of ${stallMs} ms`, async (t) => {
        await using cluster = await Cluster.start({ ...model, nodes, engine: 'simulation', seed: 1 });
        await cluster.setLink('*', '*', { delay: delayMs });
        const { id, term } = await cluster.settle();
        for (let trial = 0; trial < 20; trial += 1) {
          // Each stall meets the timers at another phase.
          await cluster.sleep(electionTimeoutMs * (1 + trial / 19));
          if (part === 'disk') {
            await cluster.stallDisk(id, { forMs: stallMs });
            await Promise.all([cluster.propose(trial), cluster.sleep(stallMs)]);
          } else {
            await cluster.hang(id);
            await cluster.sleep(stallMs - 1);
            await cluster.resume(id);
          }
        }
        await cluster.sleep(electionTimeoutMs);
        t.like(await cluster.settle(), { id, term });
      });
}
