/** Measures the election latency of a library, and simulates its design with the same settings. */
import { caseDefaults } from '../../src/lab/model/case-defaults.js';
import { isDecided, type Samples } from './design-agreement.js';
import type { Case } from './design-cases.js';
import { cellOf, isInScope, simulateDesign } from './design-simulation.js';
import { size } from './harness.js';
import { runDriver, type Command } from './peer-drivers.js';

export interface Comparison extends Samples {
  readonly case: Case;
}

/** A trial of hashicorp/raft takes five times the CPU time. */
const trialsPerBatch = (design: Case['design']): number => size(design === 'etcd' ? 300 : 100, 1);
const simulatedPerBatch = size(400, 1);
const maxBatches = size(30, 1);

/** Runs a Go library in virtual time. Adds batches of trials while chance could decide the outcome. */
export async function compareInVirtualTime(each: Case, go: Command): Promise<Comparison> {
  const {
    fault,
    disks,
    forMs,
    linkDelay,
    storeDelay,
    linkLoss = 0,
    writeEveryMs = 0,
  } = { ...caseDefaults.simulatedMs, ...each };
  const command: Command = [
    ...go,
    ...goArguments(each),
    `-fault=${disks === undefined ? fault : `${fault}-${disks}`}`,
    ...(forMs === undefined ? [] : [`-for=${forMs}ms`]),
    `-link-delay=${linkDelay}ms`,
    `-link-loss=${linkLoss}`,
    `-store-delay=${storeDelay}ms`,
    `-write-every=${writeEveryMs}ms`,
    `-elections=${trialsPerBatch(each.design)}`,
  ];
  const comparison = { case: each, libraryMs: [] as number[], designMs: [] as number[] };
  for (let batch = 0; batch < maxBatches; batch += 1) {
    comparison.libraryMs.push(...(await latenciesOf(command)));
    comparison.designMs.push(...simulateDesign(each, simulatedPerBatch, 1 + batch * simulatedPerBatch));
    if (!isInScope(each) || isDecided(comparison)) break;
  }
  return comparison;
}

/** Runs a library in real time. Its groups mostly sleep, so they run side by side. */
export async function compareInRealTime(each: Case, driver: Command): Promise<Comparison> {
  // A group of SOFAJRaft has dozens of threads, so many more groups would overload two cores.
  const words =
    each.design === 'sofajraft'
      ? [each.nodes, each.timeoutMs, size(12, 2), size(each.fault === 'crash' ? 300 : 12, 2), each.fault].map(
          String,
        )
      : [...goArguments(each), `-groups=${size(200, 2)}`, `-elections=${size(1200, 2)}`];
  return {
    case: each,
    libraryMs: await latenciesOf([...driver, ...words]),
    designMs: simulateDesign(each, size(5000, 2)),
  };
}

/** A driver prints -1 for a trial without an election. */
async function latenciesOf(command: Command): Promise<number[]> {
  return (await runDriver(command)).map((ms) => (ms === -1 ? Infinity : ms));
}

function goArguments(each: Case): string[] {
  return [
    `-library=${each.design}`,
    `-nodes=${each.nodes}`,
    `-timeout=${each.timeoutMs}ms`,
    `-heartbeat=${cellOf(each).cluster.heartbeatMs}ms`,
    // etcd's server has ten ticks per timeout by default.
    '-ticks=10',
  ];
}
