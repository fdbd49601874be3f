/**
 * Checks that the simulation reproduces the latency distribution of real threads when given their measured
 * message and write latencies. Elections affected by a machine stall are excluded.
 */
import { isStalled, isWon } from '../src/lab/result/election.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import type { CellResult } from '../src/lab/result/result.js';
import { kolmogorovSmirnov, summarize } from '../src/lab/result/statistics.js';
import type { ClusterOptions } from '../src/options/cluster-options.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

printHeader('Election latency on threads vs. in simulation: five nodes, T = 150, h = 30');
const timeouts = { electionTimeoutMs: 150, electionJitterMs: 150, heartbeatMs: 30, seed: 1 };
const sides: Readonly<Record<string, ClusterOptions>> = {
  'ranked successors, disk store': timeouts,
  'random timeouts, disk store': { ...timeouts, rules: { rankedSuccessors: false } },
  'vanilla, memory store': { ...timeouts, profile: 'vanilla', store: 'memory' },
};
const cells = Object.entries(sides).map(([name, cluster]) => ({ name, elections: size(330, 2), cluster }));
for (const { cell, elections, costs } of (await runExperiment('bench', cells)).cells) {
  const simulated = await runExperiment('bench', [
    {
      engine: 'simulation',
      elections: size(20_000, 200),
      linkDelay: { type: 'sampled', ms: costs.message },
      storeDelay: { type: 'sampled', ms: [...costs.candidateWrite, ...costs.voterWrite] },
      // The simulation needs no store, because `storeDelay` replays the measured write latencies.
      cluster: { ...sides[cell.name], store: undefined },
    },
  ]);
  const quiet = timesOf(elections.filter((election) => !isStalled(election)));
  const expected = timesOf(simulated.cells.flatMap((each) => each.elections));
  console.log(
    `${cell.name}: ${quiet.length} of ${elections.length} elections without a stall; mean ` +
      `${figure(summarize(timesOf(elections)).mean)} ms on threads, ${figure(summarize(expected).mean)} ms simulated`,
  );
  const distance = quiet.length === 0 ? Number.NaN : kolmogorovSmirnov(quiet, expected);
  checkTarget(`${cell.name}, Kolmogorov–Smirnov distance`, distance, '≤', 0.1, '');
}

// Between regions the injected delays dominate, so both engines get the same options.
const threeRegions = {
  regions: { eu: 2, us: 2, asia: 1 },
  regionDelay: { 'eu-us': 40, 'eu-asia': 110, 'us-asia': 70 },
  cluster: { electionTimeoutMs: 500, priorities: { n1: 2, n2: 1 }, seed: 1 },
};
const { cells: engines } = await runExperiment('bench', [
  { ...threeRegions, elections: size(40, 1) },
  { ...threeRegions, engine: 'simulation', elections: size(1000, 20) },
]);
const [realMs = Number.NaN, simulatedMs = Number.NaN] = engines.map(({ summary }) => summary.electedMs?.p50);
console.log(
  `three regions, T = 500: p50 ${figure(realMs)} ms on threads, ${figure(simulatedMs)} ms simulated`,
);
checkTarget('three regions, difference at p50', 100 * Math.abs(realMs / simulatedMs - 1), '≤', 5, '%');

function timesOf(elections: CellResult['elections']): number[] {
  return elections.filter(isWon).map(({ electedMs }) => electedMs);
}
