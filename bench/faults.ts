/** Measures election latency for each kind of fault, in simulation and then on threads. */
import { runExperiment } from '../src/lab/run/experiment.js';
import { faultNames } from '../src/lab/faults/faults.js';
import { printHeader, size, printReport } from './support/harness.js';

printHeader('Election latency by fault: five nodes, T = 150, h = 30, no exit notice');
// The `kill` fault needs nodes that are processes, which the simulation does not have.
const inVirtualTime = faultNames.filter((fault) => fault !== 'kill');
for (const engine of ['simulation', 'threads'] as const) {
  const elections = engine === 'simulation' ? size(1000, 20) : size(30, 1);
  const cells = (engine === 'simulation' ? inVirtualTime : faultNames).map((fault) => {
    const cluster = fault === 'kill' ? { seed: 1, placement: 'processes' as const } : { seed: 1 };
    return { name: fault, engine, elections, fault, cluster };
  });
  printReport(await runExperiment('bench', cells));
}
