/**
 * Measures how each feature affects false elections under contention, with five nodes and a 15 ms timeout. A
 * full run takes half an hour.
 */
import { runExperiment } from '../src/lab/run/experiment.js';
import type { ClusterOptions } from '../src/options/cluster-options.js';
import { printHeader, isSmoke, size, printReport } from './support/harness.js';

printHeader('False elections with one feature disabled at a time: five nodes, T = 15, R = 15, h = 3');
const everything: ClusterOptions = {
  electionTimeoutMs: 15,
  electionJitterMs: 15,
  heartbeatMs: 3,
  quorumPatience: 3,
  seed: 1,
};
const sides: Readonly<Record<string, ClusterOptions>> = {
  everything: {},
  'no running clock': { rules: { runningClock: false } },
  'no drain before suspecting': { rules: { drainBeforeSuspect: false } },
  'no control lane': { rules: { controlLane: false } },
  'no pre-vote': { rules: { preVote: false } },
  'no lease and quorum check': { rules: { lease: false, quorumCheck: false } },
  'quorumPatience 1': { quorumPatience: 1 },
  'no fine timers': { rules: { fineTimers: false } },
  'no ranked successors': { rules: { rankedSuccessors: false } },
  'adaptive timeout': { electionTimeoutMs: 'adaptive', adaptiveTimeout: { minMs: 15 } },
};
const contentions = isSmoke
  ? ['none']
  : ['none', 'burners:4x', 'hog:400/1000@follower', 'stop:400/2000', 'flood:1x'];
const cells = contentions.flatMap((contention) =>
  Object.entries(sides).map(([name, changed]) => ({
    name: `${contention}, ${name}`,
    contention,
    runs: size(4, 1),
    durationMs: size(10_000, 500),
    cluster: { ...everything, ...changed },
  })),
);
const onTurn = ({ cell, share }: { cell: { name: string }; share: number }): void =>
  console.error(`${(100 * share).toFixed(0)} %: ${cell.name}`);
printReport(await runExperiment('stress', cells, { onTurn }));
