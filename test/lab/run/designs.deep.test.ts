/** Runs each design that models another implementation through every fault, and against what its rules imply. */
import test from 'ava';
import type { Design } from '../../../src/index.js';
import { faultNames } from '../../../src/lab/model/faults.js';
import { inOrder, nearestRank } from '../../../src/lab/result/statistics/statistics.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import { measure } from './threads/measure.js';
import { ablate } from '../../../src/lab/experiments/ablate.js';

const models = ['lease-only', 'sofajraft', 'etcd', 'hashicorp'] as const;
const timeoutMs = 150;

async function latencies(design: Design, options: CellOptions) {
  const { won } = await measure({
    engine: 'simulation',
    ...options,
    cluster: { design, seed: 1, ...options.cluster },
  });
  return inOrder(won.map(({ electedMs }) => electedMs));
}

// `designs.long.test.ts` has `kill`, which needs processes.
for (const design of models)
  for (const fault of faultNames.filter((name) => name !== 'kill'))
    test.serial(`${design} recovers from ${fault} twenty times, or refuses it`, async (t) => {
      const measured = latencies(design, { fault, elections: 20 });
      if (design === 'lease-only' && fault === 'cut-in')
        await t.throwsAsync(measured, { code: 'invalidOption', message: /never step down/u });
      else if (fault === 'disk-stall' && (design === 'sofajraft' || design === 'hashicorp'))
        t.deepEqual(await measured, []);
      else t.is((await measured).length, 20);
    });

/** The probability that at least `k` of `n` independent events happen, if each has the probability `p`. */
function atLeast(k: number, n: number, p: number): number {
  if (k === 0 || n === 0) return Number(k === 0);
  return p * atLeast(k - 1, n - 1, p) + (1 - p) * atLeast(k, n - 1, p);
}

/** The probability that a follower has timed out by `x` timeouts after T, counted from the last heartbeat. */
const restarted = (x: number): number => Math.max(0, Math.min(1, x));
/** The same for the time until the next expiry of a timer that has repeated every T to 2 T for long. */
const repeating = (x: number): number => (x < 1 ? Math.max(0, x) / 1.5 : 1 - Math.max(0, 2 - x) ** 2 / 3);

for (const [design, timedOut, needs, heartbeatMs] of [
  ['etcd', restarted, 'one', 30],
  ['lease-only', restarted, 'quorum', 30],
  ['sofajraft', repeating, 'one', 15],
  ['hashicorp', repeating, 'quorum', 7.5],
] as const)
  // A crash starts from a prepared state, and a hang follows a simulated history.
  for (const [nodes, fault, elections] of [
    [3, 'crash', 1000],
    [5, 'crash', 1000],
    [3, 'hang', 300],
  ] as const)
    test.serial(
      `${design} elects when ${needs} of ${nodes} nodes has timed out after a ${fault}`,
      async (t) => {
        const measured = await latencies(design, { fault, elections, cluster: { nodes } });
        const rank = needs === 'one' ? 1 : (nodes + 1) / 2;
        const campaignMs = 0.8;
        const phases = Array.from({ length: 20 }, (_, at) => (heartbeatMs * (at + 0.5)) / 20);
        for (const share of [0.1, 0.3, 0.5, 0.7, 0.9]) {
          const waitMs = nearestRank(measured, share) - campaignMs - timeoutMs;
          const implied = phases.reduce(
            (sum, ms) => sum + atLeast(rank, nodes - 1, timedOut((waitMs + ms) / timeoutMs)) / phases.length,
            0,
          );
          // This is the bound of the Kolmogorov–Smirnov test at a level of 0.1 %.
          t.true(Math.abs(implied - share) < 1.95 / Math.sqrt(elections), `${implied} instead of ${share}`);
        }
      },
    );

test.serial("a fault meets etcd's periodic quorum check at any phase", async (t) => {
  const measured = await latencies('etcd', {
    fault: 'cut-in',
    elections: 100,
    cluster: { electionJitterMs: 20 },
  });
  t.true(nearestRank(measured, 0.9) - nearestRank(measured, 0.1) > 0.7 * timeoutMs);
});

test.serial("regression: an ablation keeps a model's jitter, and turns its own rules off", async (t) => {
  const { cells } = await ablate({ elections: 1, cluster: { design: 'lease-only', seed: 1 } });
  t.is(cells[0]?.cell.cluster.electionJitterMs, timeoutMs);
  t.true(cells.some(({ cell }) => cell.cluster.rules.leaseUntilTimeout === false));
});
