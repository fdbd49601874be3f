/**
 * Checks that the simulation reproduces the latency distribution of real threads when given their measured
 * message and write latencies. Elections affected by a machine stall are excluded. It then compares the
 * means on networks with regions or loss, which is all that it does with `--networks`.
 *
 * `--fault all`, or a list of faults, compares the medians of each fault instead, with and without priorities. Each
 * simulated trial has a new cluster, so this shows whether earlier trials affect those on threads. A miss there sets
 * the exit code to 1.
 */
import { parseArgs } from 'node:util';
import { isStalled, isWon } from '../src/lab/result/format/election.js';
import type { CellOptions } from '../src/lab/run/options/cell-options.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import type { CellResult } from '../src/lab/result/format/result.js';
import { kolmogorovSmirnov, summarize } from '../src/lab/result/statistics/statistics.js';
import type { ClusterOptions } from '../src/base/options/cluster-options.js';
import { checkMedians, faultCases, runTrials } from './support/fault-trials.js';
import { checkTarget, printHeader, figure, ownBuild, size } from './support/harness.js';

const { values } = parseArgs({
  options: { smoke: { type: 'boolean' }, networks: { type: 'boolean' }, fault: { type: 'string' } },
});
printHeader('Election latency on threads vs. in simulation');
const isDefault = values.fault === undefined && values.networks !== true;
if (values.fault !== undefined) compareFaults(values.fault);
if (isDefault) await compareEqualLinks();
if (isDefault || values.networks === true) await compareNetworks();

function compareFaults(list: string): void {
  for (const options of faultCases(list)) {
    const real = runTrials(ownBuild, options);
    const simulated = runTrials(ownBuild, {
      ...options,
      ...simulationWith(real.costs),
      elections: size(300, 20),
      // The simulation has no processes to kill.
      fault: options.fault === 'kill' ? 'crash' : options.fault,
      cluster: { ...options.cluster, placement: undefined },
    });
    checkMedians(`${options.name}, threads vs. simulation`, real.electedMs, 'near', simulated.electedMs);
  }
}

/** Returns the options of a simulation that replays measured message and write latencies. */
function simulationWith(costs: CellResult['costs']): CellOptions {
  return {
    engine: 'simulation',
    linkDelay: { type: 'sampled', ms: costs.message },
    storeDelay: { type: 'sampled', ms: [...costs.candidateWrite, ...costs.voterWrite] },
  };
}

async function compareEqualLinks(): Promise<void> {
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
        ...simulationWith(costs),
        elections: size(20_000, 200),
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
}

/** The injected delays and losses dominate on these networks, so both engines get the same options. */
async function compareNetworks(): Promise<void> {
  const cluster = { electionTimeoutMs: 500, seed: 1 };
  const networks: Readonly<Record<string, CellOptions>> = {
    'three regions': {
      regions: { eu: 2, us: 2, asia: 1 },
      regionDelay: { 'eu-us': 40, 'eu-asia': 110, 'us-asia': 70 },
      cluster,
    },
    'five regions': {
      regions: { a: 1, b: 1, c: 1, d: 1, e: 1 },
      // prettier-ignore
      regionDelay: {
        'a-b': 72, 'a-c': 17, 'a-d': 57, 'a-e': 93, 'b-c': 81, 'b-d': 122, 'b-e': 58, 'c-d': 41, 'c-e': 108, 'd-e': 131,
      },
      cluster,
    },
    '5 % loss': { linkLoss: 0.05, linkDelay: 1, cluster: { nodes: 3, seed: 1 } },
  };
  for (const [name, network] of Object.entries(networks)) {
    const { cells } = await runExperiment('bench', [
      { ...network, elections: size(network.regions === undefined ? 60 : 20, 1) },
      { ...network, engine: 'simulation', elections: size(500, 20) },
    ]);
    const [realMs = Number.NaN, simulatedMs = Number.NaN] = cells.map(
      ({ summary }) => summary.electedMs?.mean,
    );
    console.log(`${name}: mean ${figure(realMs)} ms on threads, ${figure(simulatedMs)} ms simulated`);
    checkTarget(`${name}, difference`, 100 * Math.abs(realMs / simulatedMs - 1), '≤', 5, '%');
  }
}

function timesOf(elections: CellResult['elections']): number[] {
  return elections.filter(isWon).map(({ electedMs }) => electedMs);
}
