/**
 * Measures campaign latency, from failure detection to election, and how much of it is electorate's overhead.
 * Real elections alternate with a baseline in which bare threads only send the same messages and make the
 * same writes.
 */
import { runExperiment } from '../src/lab/run/experiment.js';
import { isWon } from '../src/lab/result/election.js';
import { median, summarize } from '../src/lab/result/statistics.js';
import { BareCampaign } from './support/bare-campaign.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

printHeader('Campaign latency (pre-vote and vote): five nodes of which one is dead, T = 60, h = 15');
const cells = (['memory', 'disk'] as const).map((store) => ({
  name: `${store} store`,
  elections: size(150, 2),
  cluster: { store, electionTimeoutMs: 60, heartbeatMs: 15, seed: 1 },
}));
const bareMs = { memory: [] as number[], disk: [] as number[] };
const { cells: measured } = await runExperiment('bench', cells, {
  onResult: async (_, { cell: { cluster } }) => {
    await using bare = await BareCampaign.start(cluster.store);
    for (let run = 0; run < size(10, 1); run += 1) bareMs[cluster.store].push(await bare.run());
  },
});
for (const { cell, elections, costs, summary } of measured) {
  const campaigns = elections
    .filter(isWon)
    .map(({ phases }) => phases.lostRounds + phases.preVote + phases.vote);
  const { count, p50, p90, p99 } = summarize(campaigns);
  const bare = median(bareMs[cell.cluster.store]);
  console.log(
    `${cell.name}, ${count} campaigns: p50 ${figure(p50)}, p90 ${figure(p90)}, p99 ${figure(p99)} ms; ` +
      `bare threads p50 ${figure(bare)} ms\n` +
      `  pre-vote p50 ${figure(summary.phases?.preVote.p50 ?? 0)} ms = 2 messages of ${figure(median(costs.message))}; ` +
      `vote p50 ${figure(summary.phases?.vote.p50 ?? 0)} ms = 2 messages, the candidate's write ` +
      `${figure(median(costs.candidateWrite))}, a voter's ${figure(median(costs.voterWrite))}`,
  );
  // The absolute targets assume a machine where the baseline takes 0.5 ms (memory) and 1.3 ms (disk). Another
  // machine, or the same one on another day, can be twice as slow, so there is also a relative target.
  const [maxMs, maxRatio] = cell.cluster.store === 'memory' ? [1.5, 3] : [2.5, 1.9];
  checkTarget(`${cell.name}, p50`, p50, '≤', maxMs, 'ms');
  checkTarget(`${cell.name}, p50 relative to bare threads`, p50 / bare, '≤', maxRatio, 'times');
}
