/** Tests the summary figures of a benchmark case. */
import test from 'ava';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import { idealElection } from '../../../../src/lab/result/prediction/ideal.js';
import { idealInput } from '../../../../src/lab/result/figures/summary.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';

test('a crash on threads is expected to be detected one delay sooner, because it drops the heartbeats in flight', async (t) => {
  const { cells } = await runExperiment('bench', [
    { engine: 'simulation', elections: 2, linkDelay: fixedDelay(50), cluster: { electionTimeoutMs: 500 } },
  ]);
  const savedMs = cells.map(({ cell, costs }) => {
    const meanMs = (engine: 'simulation' | 'threads') =>
      idealElection(idealInput({ ...cell, engine }, costs)).meanMs;
    return Math.round(meanMs('simulation') - meanMs('threads'));
  });
  t.deepEqual(savedMs, [50]);
});
