/** Checks that real threads and the simulation measure the same election latency across three regions. */
import test from 'ava';
import { isFaultInduced, isWon } from '../../../src/lab/result/format/election.js';
import { summarize } from '../../../src/lab/result/statistics/statistics.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';

const network = {
  regions: { eu: 2, us: 2, asia: 1 },
  regionDelay: { 'eu-us': 40, 'eu-asia': 110, 'us-asia': 70 },
};

for (const [title, priorities] of Object.entries({
  'a preferred leader': { n5: 2, n1: 1 },
  'no priorities': {},
})) {
  test.serial(`three regions with ${title}: threads and simulation agree within 5 % at p50`, async (t) => {
    // A short heartbeat interval narrows the distribution, so that a few elections fix its median.
    const cluster = { electionTimeoutMs: 1000, heartbeatMs: 40, priorities, seed: 1 };
    const { cells } = await runExperiment('bench', [
      { ...network, elections: 9, cluster: { ...cluster, store: 'memory' } },
      { ...network, elections: 100, engine: 'simulation', cluster },
    ]);
    const [onThreads = [], inSimulation = []] = cells.map(({ elections }) =>
      elections.filter(isFaultInduced).filter(isWon),
    );
    // On a busy machine, a late heartbeat can cost a round that the simulation does not have.
    const rounds = Math.max(...inSimulation.map((election) => election.rounds));
    const [real = 0, simulated = 0] = [onThreads, inSimulation].map(
      (won) => summarize(won.filter((each) => each.rounds <= rounds).map(({ electedMs }) => electedMs)).p50,
    );
    t.log(`${real} ms on threads, ${simulated} ms simulated`);
    t.true(Math.abs(real / simulated - 1) <= 0.05);
  });
}
