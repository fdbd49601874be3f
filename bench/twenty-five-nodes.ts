/** Checks that a 25-node cluster fails over, and measures its election latency. */
import { runExperiment } from '../src/lab/run/experiment.js';
import { printHeader, size, printReport } from './support/harness.js';

printHeader(
  'Election latency after a crash: twenty-five nodes, disk store, T = R = 150, h = 30, exit notice off',
);
printReport(await runExperiment('bench', [{ elections: size(20, 2), cluster: { nodes: 25, seed: 1 } }]));
