/**
 * Measures election latency after a crash, and compares it with theory and with plain Raft at the same
 * timeouts. The cases are interleaved in one run, so that machine stalls affect them all equally.
 */
import { runExperiment } from '../src/lab/run/experiment.js';
import type { ClusterOptions } from '../src/options/cluster-options.js';
import { checkTarget, printHeader, size, printReport } from './support/harness.js';

printHeader('Election latency after a crash: five nodes, disk store, T = 150 unless noted');

const timeouts: ClusterOptions = { electionTimeoutMs: 150, electionJitterMs: 150, heartbeatMs: 30, seed: 1 };
const sides: Readonly<Record<string, ClusterOptions>> = {
  'ranked successors': timeouts,
  'random timeouts': { ...timeouts, rules: { rankedSuccessors: false } },
  vanilla: { ...timeouts, profile: 'vanilla' },
  'T = 12, as in the paper': { ...timeouts, electionTimeoutMs: 12, electionJitterMs: 12, heartbeatMs: 6 },
  'exit notice': { ...timeouts, rules: { exitNotice: true } },
};
const cells = Object.entries(sides).map(([name, cluster]) => ({ name, elections: size(300, 2), cluster }));
const result = await runExperiment('bench', cells);
printReport(result);

const [ranked, drawn, , short, noticed] = result.cells.map(({ summary }) => summary);
const { electedMs, ideal } = drawn ?? {};
const distance = Math.abs((electedMs?.mean ?? 0) / (ideal?.meanMs ?? 1) - 1);
checkTarget('random timeouts, deviation of the mean from theory', 100 * distance, '≤', 5, '%');
checkTarget(
  'extra terms per 1,000 elections with ranked successors',
  1000 * ((ranked?.termSteps?.mean ?? 0) - 1),
  '≤',
  2,
  '',
);
for (const [name, summary, limits] of [
  ['T = 150', ranked, [145, 175]],
  ['T = 12', short, [13, 18]],
  ['exit notice', noticed, [4.5, 8]],
] as const) {
  // Fall back to all elections if a machine stall affected every one.
  const quiet = summary?.quietMs ?? summary?.electedMs;
  checkTarget(`${name}, p50 excluding machine stalls`, quiet?.p50 ?? Number.NaN, '≤', limits[0], 'ms');
  checkTarget(`${name}, p99 excluding machine stalls`, quiet?.p99 ?? Number.NaN, '≤', limits[1], 'ms');
}
