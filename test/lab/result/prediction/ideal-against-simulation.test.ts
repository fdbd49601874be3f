/** The closed form and the simulation were derived independently. They must agree for every election, over any link. */
import test from 'ava';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import { isWon } from '../../../../src/lab/result/format/election.js';
import { seedCount } from '../../../support/seeded.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';

const timeouts = [
  ['500 ms', { electionTimeoutMs: 500 }],
  ['adaptive', { electionTimeoutMs: 'adaptive', adaptiveTimeout: { minMs: 100 } }],
] as const;

for (const [name, cluster] of timeouts) {
  for (const delayMs of [0.1, 2, 20, 50]) {
    test(`${delayMs} ms one way, election timeout ${name}: each simulated election takes as long as the closed form says`, async (t) => {
      const { cells } = await runExperiment('bench', [
        {
          engine: 'simulation',
          elections: seedCount(20),
          linkDelay: fixedDelay(delayMs),
          storeDelay: fixedDelay(1),
          cluster: { ...cluster, seed: 1 },
        },
      ]);
      const { elections = [], summary } = cells[0] ?? {};
      const won = elections.filter(isWon);
      t.is(won.length, seedCount(20));
      for (const { electedMs, timeline } of won) {
        // The time from the last heartbeat to the crash is random. The election is longest when the heartbeat has just
        // been sent.
        const silentMs = electedMs - (timeline?.heard[0]?.atMs ?? Number.NaN);
        const expectedMs = (summary?.ideal?.maxMs ?? Number.NaN) - delayMs;
        t.true(Math.abs(silentMs - expectedMs) < 0.01, `${silentMs} against ${expectedMs}`);
      }
    });
  }
}
