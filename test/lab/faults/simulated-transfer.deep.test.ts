import test from 'ava';
import { runExperiment } from '../../../src/lab.js';

for (const fault of ['shutdown', 'transfer', 'remove'] as const)
  for (const profile of ['vanilla', 'standard'] as const)
    test(`regression: a simulated ${fault} under ${profile} replaces the leader despite lost messages`, async (t) => {
      const cluster = { nodes: 3, seed: 1, profile };
      const { cells } = await runExperiment('bench', [
        { engine: 'simulation', fault, linkLoss: 0.1, elections: 150, cluster },
      ]);
      t.deepEqual(new Set(cells[0]?.elections.map(({ outcome }) => outcome)), new Set(['elected']));
    });
