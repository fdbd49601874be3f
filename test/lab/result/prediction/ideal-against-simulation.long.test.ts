/**
 * The closed forms in docs/reference/method.md and the simulation were derived independently and must agree. Seeds are fixed.
 * Each tolerance is four standard errors of the sample, and at most one per cent.
 */
import test from 'ava';
import { coreOptions } from '../../../../src/base/options/core-options.js';
import { idealElection } from '../../../../src/lab/result/prediction/ideal.js';
import { summarize } from '../../../../src/lab/result/statistics/statistics.js';
import { standardRules, vanillaRules } from '../../../../src/raft/options.js';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import { LostLeader } from '../../../../src/lab/core-simulator/lost-leader.js';

const profiles = {
  standard: { ...standardRules, exitNotice: false, rankedSuccessors: false },
  vanilla: vanillaRules,
};
const sizes = [
  { voters: 3, alsoDead: 0 },
  { voters: 5, alsoDead: 0 },
  { voters: 5, alsoDead: 1 },
  { voters: 7, alsoDead: 0 },
];
const timings = [
  { electionTimeoutMs: 150, electionJitterMs: 150, heartbeatMs: 30, delayMs: 0.5, writeMs: 1 },
  { electionTimeoutMs: 150, electionJitterMs: 50, heartbeatMs: 75, delayMs: 0.2, writeMs: 0.5 },
  { electionTimeoutMs: 15, electionJitterMs: 15, heartbeatMs: 3, delayMs: 0.05, writeMs: 0.1 },
  { electionTimeoutMs: 1000, electionJitterMs: 500, heartbeatMs: 100, delayMs: 5, writeMs: 10 },
];

for (const [profile, rules] of Object.entries(profiles)) {
  for (const { voters, alsoDead } of sizes) {
    for (const { delayMs, writeMs, ...timing } of timings) {
      const { electionTimeoutMs: T, electionJitterMs: R, heartbeatMs: h } = timing;
      const group = `${voters} nodes, ${1 + alsoDead} dead`;
      test(`${profile}, ${group}, T ${T}, R ${R}, h ${h}, d ${delayMs}, W 2 × ${writeMs}: the mean is the ideal's`, (t) => {
        const alive = voters - 1 - alsoDead;
        const retryJitterMs = 2 * writeMs;
        const ideal = idealElection({
          ...timing,
          voters,
          alive,
          electable: alive,
          delayMs,
          // Votes are requested in parallel with the write.
          candidateWriteMs: rules.askWhileWriting ? 0 : writeMs,
          voterWriteMs: writeMs,
          logWriteMs: writeMs,
          preVote: rules.preVote,
          retryJitterMs: rules.retryWait ? retryJitterMs : null,
        });
        const expected = ideal.meanWithSplitVotesMs ?? Number.NaN;
        const core = coreOptions({
          ...timing,
          retryJitterMs,
          successorSlotMs: 4,
          rules,
        });
        const delays = { linkDelay: fixedDelay(delayMs), storeDelay: fixedDelay(writeMs) };
        const lost = new LostLeader({ voters, core, ...delays });
        const samples = Array.from({ length: 4000 }, (_, seed) => {
          const world = lost.crash(seed);
          for (const id of lost.survivors.slice(alive)) world.crash(id);
          const crashedAtMs = world.nowMs;
          return world.run(60_000, () => world.leader() !== undefined) ? world.nowMs - crashedAtMs : NaN;
        });
        const { mean, min } = summarize(samples);
        const variance =
          samples.reduce((sum, sample) => sum + (sample - mean) ** 2, 0) / (samples.length - 1);
        const tolerance = Math.min(0.01 * expected, 4 * Math.sqrt(variance / samples.length));
        const off = mean - expected;
        t.true(Math.abs(off) < tolerance, `${mean} against ${expected}, ± ${tolerance}`);
        t.true(min > ideal.minMs - 1e-6);
      });
    }
  }
}
