/** Tests the longest stall of a leader's disk that the manual calls harmless: two timeouts minus a heartbeat interval. */
import test from 'ava';
import { falseElectionsOf } from '../../../src/lab/result/figures/false-elections.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';

for (const heartbeatMs of [15, 30, 70])
  test(`with a heartbeat of ${heartbeatMs} ms, a leader survives disk stalls below the bound, and none far above it`, async (t) => {
    const electionTimeoutMs = 150;
    const stallsMs = [2 * electionTimeoutMs - heartbeatMs - 1, 2 * electionTimeoutMs + 40];
    const { cells } = await runExperiment(
      'bench',
      stallsMs.map((stallMs) => ({
        engine: 'simulation',
        contention: `disk:${stallMs}/2007@current-leader`,
        clients: 2,
        clientIntervalMs: 20,
        elections: 1,
        durationMs: 6 * 2007,
        cluster: { nodes: 3, seed: 1, electionTimeoutMs, heartbeatMs },
      })),
    );
    t.deepEqual(
      cells.map((each) => falseElectionsOf(each).count),
      [0, 6],
    );
  });
