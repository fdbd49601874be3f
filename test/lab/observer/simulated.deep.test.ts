/**
 * Observes simulated benchmarks. They use no `Cluster` that a probe could watch, so the observer runs its own with the
 * same options, on the other simulation engine.
 */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { explain, runExperiment, type CellResult } from '../../../src/lab.js';
import { unusualPhaseOf } from './derive.js';

for (const [options, loss] of [
  [{ heartbeatMs: 30 }, 0.01],
  [{ heartbeatMs: 75 }, 0.1],
  [{ heartbeatMs: 75, nodes: 3, profile: 'vanilla' }, 0.2],
  [{ priorities: { n4: 1 } }, 0],
] as const) {
  test(`the observer agrees with the stability of ${JSON.stringify(options)} at a loss of ${loss}`, async (t) => {
    const { cells } = await runExperiment('bench', [
      { engine: 'simulation', elections: 3, linkLoss: loss, cluster: { ...options, seed: 1 } },
    ]);
    const { summary, stability } = cells[0] as CellResult;
    await using cluster = await Cluster.start({ ...options, engine: 'simulation', seed: 1 });
    // The handover to a preferred node is over by then.
    await cluster.sleep(5000);
    let seen = 0;
    cluster.subscribe(({ type }) => void (seen += Number(type === 'elected')));
    await cluster.setLink('*', '*', { loss });
    await cluster.sleep(stability?.durationMs ?? 60_000);
    const reported = summary.falseElections;
    t.is(reported > 0, seen > 0);
    t.true(
      Math.abs(reported - seen) <= 3 * Math.sqrt(reported + seen),
      `reported ${reported}, observed ${seen}`,
    );
  });
}

const rarelySlow = { type: 'sampled', ms: [1, 1, 1, 1, 1, 1, 1, 1, 1, 100] } as const;

for (const [what, options, cluster] of [
  ['slow writes', { storeDelay: rarelySlow }, {}],
  [
    'slow writes and a long timeout',
    { storeDelay: rarelySlow },
    { electionTimeoutMs: 3000, heartbeatMs: 30 },
  ],
  ['slow messages', { linkDelay: rarelySlow }, { electionTimeoutMs: 1000, heartbeatMs: 30 }],
  ['split votes', {}, { nodes: 3, profile: 'vanilla' }],
  ['defaults', {}, {}],
] as const) {
  test(`the observer agrees with the phase that explains the slowest election with ${what}`, async (t) => {
    const { cells } = await runExperiment('bench', [
      { engine: 'simulation', elections: 250, ...options, cluster: { ...cluster, seed: 1 } },
    ]);
    const measured = cells[0] as CellResult;
    const { slowest, words } = unusualPhaseOf(measured.elections);
    t.regex(explain(slowest, measured).sentence, words);
  });
}
