/**
 * Measures the effects of CPU starvation. The first part measures election latency alongside eight busy
 * loops. The second counts false elections with a short timeout alongside four busy processes, with each
 * mitigation in turn. A full run takes 15 minutes.
 */
import { runExperiment } from '../src/lab/run/experiment.js';
import type { ClusterOptions } from '../src/base/options/cluster-options.js';
import { checkTarget, printHeader, size, printReport } from './support/harness.js';

printHeader('Elections under CPU starvation: five nodes, disk store, by T');
const short: ClusterOptions = { electionTimeoutMs: 12, electionJitterMs: 12, heartbeatMs: 3 };
const remedies: Readonly<Record<string, ClusterOptions>> = {
  'T = 12': {},
  'T = 12, quorumPatience 1': { quorumPatience: 1 },
  // A negative niceness requires root.
  ...(process.getuid?.() === 0 ? { 'T = 12, niceness -10': { niceness: -10 } } : {}),
  'adaptive from 12': { electionTimeoutMs: 'adaptive', adaptiveTimeout: { minMs: 12 } },
};
const minutes = size(2, 1 / 60);
const onTurn = ({ cell, share }: { cell: { name: string }; share: number }): void =>
  console.error(`${(100 * share).toFixed(0)} %: ${cell.name}`);

const crashed = await runExperiment(
  'stress',
  ['none', 'burners:4x'].map((contention) => ({
    name: contention,
    contention,
    fault: 'crash' as const,
    runs: size(8, 1),
    durationMs: size(20_000, 500),
    cluster: { seed: 1 },
  })),
  { onTurn },
);
printReport(crashed);
const left = await runExperiment(
  'stress',
  Object.entries(remedies).map(([name, remedy]) => ({
    name,
    contention: 'processes:2x',
    runs: size(6, 1),
    durationMs: (minutes * 60_000) / size(6, 1),
    cluster: { ...short, seed: 1, ...remedy },
  })),
  { onTurn },
);
printReport(left);

const [, beside] = crashed.cells;
checkTarget(
  'T = 150, p99 election latency alongside 8 busy loops',
  beside?.summary.electedMs?.p99 ?? NaN,
  '≤',
  200,
  'ms',
);
for (const { cell, summary } of left.cells) {
  const aMinute = summary.falseElections / minutes;
  checkTarget(`${cell.name}, false elections alongside 4 busy loops`, aMinute, '≤', 1, 'per minute');
}
