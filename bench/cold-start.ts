/**
 * Measures how long a new cluster takes to elect its first leader, by cluster size, in simulation and on
 * threads.
 */
import { runExperiment } from '../src/lab/run/experiment.js';
import { printHeader, size, printReport } from './support/harness.js';

printHeader('Election latency at cold start, from the first active node: T = R = 150');
for (const engine of ['simulation', 'threads'] as const) {
  const elections = engine === 'simulation' ? size(1000, 20) : size(30, 2);
  const cells = [3, 5, 7].map((nodes) => {
    return {
      name: `${nodes} nodes`,
      engine,
      elections,
      fault: 'start',
      cluster: { nodes, seed: 1 },
    } as const;
  });
  printReport(await runExperiment('bench', cells));
}
