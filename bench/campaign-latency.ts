/**
 * Measures campaign latency, from failure detection to election, and how much of it is electorate's overhead.
 * The 60 crashes of a default benchmark alternate with a baseline in which bare threads only send the same messages
 * and make the same writes. The baseline runs back to back, and also after a pause. A real election always follows
 * a pause, in which the cores fall asleep and their caches go cold.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { runExperiment } from '../src/lab/run/experiment.js';
import { isWon } from '../src/lab/result/election.js';
import { median, summarize } from '../src/lab/result/statistics.js';
import { BareCampaign } from './support/bare-campaign.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

printHeader('Campaign latency (pre-vote and vote): five nodes of which one is dead, default timeouts');
const cells = (['memory', 'disk'] as const).map((store) => ({
  name: `${store} store`,
  elections: size(60, 2),
  cluster: { store, seed: 1 },
}));
const bareMs = { memory: [] as number[], disk: [] as number[] };
const pausedMs = { memory: [] as number[], disk: [] as number[] };
const { cells: measured } = await runExperiment('bench', cells, {
  onResult: async (_, { cell: { cluster } }) => {
    await using bare = await BareCampaign.start(cluster.store);
    for (let run = 0; run < size(10, 1); run += 1) bareMs[cluster.store].push(await bare.run());
    for (let run = 0; run < size(10, 1); run += 1) {
      await delay(cluster.heartbeatMs);
      pausedMs[cluster.store].push(await bare.run());
    }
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
      `bare threads p50 ${figure(bare)} ms, after a pause ${figure(median(pausedMs[cell.cluster.store]))} ms\n` +
      `  pre-vote p50 ${figure(summary.phases?.preVote.p50 ?? 0)} ms = 2 messages of ${figure(median(costs.message))}; ` +
      `vote p50 ${figure(summary.phases?.vote.p50 ?? 0)} ms = 2 messages, the candidate's write ` +
      `${figure(median(costs.candidateWrite))}, a voter's ${figure(median(costs.voterWrite))}`,
  );
  checkTarget(`${cell.name}, p50 relative to bare threads`, p50 / bare, '≤', 2, 'times');
}
