/**
 * Explains the simulated figure 16. An independent model reproduces the published numbers, and the
 * assumptions in which it differs from our core are varied one at a time. Seeds are fixed.
 */
import test from 'ava';
import { mean } from 'simple-statistics';
import { isWon } from '../../../src/lab/result/format/election.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { raftFigure16 } from '../../../src/lab/result/prediction/published.js';
import { kolmogorovSmirnov } from '../../../src/lab/result/statistics/statistics.js';
import { fixedDelay } from '../../../src/base/options/delay.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { figure16, figure16RetryMs, figure16Write } from '../../../src/lab/core-simulator/figure-16.js';
import { oracleSamples, type Assumptions } from './figure-16-oracle.js';

/** The reference model, which has the means in the table below. */
const reference: Assumptions = {
  candidateRearms: false,
  serialWrites: false,
  adoptionWrites: false,
  timerBehindWrite: false,
  firstEntry: false,
};
const referenceMeansMs = [
  [12, 12, 38.6],
  [25, 25, 48.3],
  [50, 50, 74.4],
  [100, 100, 127.2],
  [150, 150, 181.7],
  [150, 50, 159.7],
  [150, 25, 170.7],
] as const;

/** The behaviour of our core and its interpreters. These are deliberate protocol decisions. */
const ours: Assumptions = { ...reference, candidateRearms: true, serialWrites: true, firstEntry: true };

const trials = 10_000;

const vanilla: ClusterOptions = { profile: 'vanilla' };

/**
 * Returns times in ms from the crash, in ascending order. The paper measured until the first leader's
 * heartbeat reached the other servers (dissertation §9.4), which takes no time here. Whether that leader
 * stays does not matter.
 */
async function simulate(
  electionTimeoutMs: number,
  electionJitterMs: number,
  rules: Pick<ClusterOptions, 'profile' | 'rules'>,
  elections: number,
): Promise<{ readonly electedMs: number[]; readonly knownMs: number[] }> {
  const result = await runExperiment('figure-16', [
    {
      engine: 'simulation',
      elections,
      logs: 'different',
      linkDelay: fixedDelay(0),
      storeDelay: figure16Write,
      cluster: {
        electionTimeoutMs,
        electionJitterMs,
        heartbeatMs: electionTimeoutMs / 2,
        retryJitterMs: figure16RetryMs,
        successorSlotMs: figure16RetryMs,
        seed: 1,
        ...rules,
      },
    },
  ]);
  const won = (result.cells[0]?.elections ?? []).filter(isWon);
  return {
    electedMs: won.map(({ firstElectedMs }) => firstElectedMs).toSorted(ascending),
    knownMs: won.map(({ knownMs }) => knownMs ?? NaN).toSorted(ascending),
  };
}

const simulatedRanges = new Map<string, ReturnType<typeof simulate>>();

/** Each range is simulated once, and compared with both the model and the paper. */
function simulateVanilla(T: number, R: number): ReturnType<typeof simulate> {
  const simulated = simulatedRanges.get(`${T}+${R}`) ?? simulate(T, R, vanilla, trials);
  simulatedRanges.set(`${T}+${R}`, simulated);
  return simulated;
}

function ascending(a: number, b: number): number {
  return a - b;
}

for (const [T, R, expectedMs] of referenceMeansMs) {
  const range = `${T}–${T + R} ms`;

  test(`figure 16, ${range}: the independent model has the mean that was published for it`, (t) => {
    const { knownMs } = oracleSamples(T, R, reference, trials);
    t.true(Math.abs(mean(knownMs) / expectedMs - 1) < 0.02, `${mean(knownMs)} against ${expectedMs}`);
  });

  test(`figure 16, ${range}: our core matches the model with restarted candidate timers, serial writes and a first entry`, async (t) => {
    const explained = oracleSamples(T, R, ours, trials);
    const simulated = await simulateVanilla(T, R);
    for (const moment of ['electedMs', 'knownMs'] as const) {
      // One in four thousand pairs of samples from the same distribution exceeds this distance. With 60,000
      // trials on each side, all fourteen distances are below 0.0075, which is also within sampling noise.
      const distance = kolmogorovSmirnov(explained[moment], simulated[moment]);
      t.true(distance < 0.03, `${moment}: ${distance}`);
    }
  });
}

test('figure 16: restarting the candidate’s timer is costly where votes often split, and cheap elsewhere', (t) => {
  for (const [T, R] of referenceMeansMs) {
    const costOf = (assumption: Partial<Assumptions>): number =>
      mean(oracleSamples(T, R, { ...reference, ...assumption }, trials).electedMs) /
        mean(oracleSamples(T, R, reference, trials).electedMs) -
      1;
    const departure = figure16.find(
      (row) => row.electionTimeoutMs === T && row.electionJitterMs === R,
    )?.departure;
    const rearmed = costOf({ candidateRearms: true });
    if (departure === 'candidateRearms') t.true(rearmed > 0.035, `${T}, ${R}: ${rearmed}`);
    else t.true(rearmed < 0.035, `${T}, ${R}: ${rearmed}`);
    t.true(Math.abs(costOf({ serialWrites: true })) < 0.035);
    t.true(Math.abs(costOf({ adoptionWrites: true })) < 0.035);
  }
});

test('figure 16: the first entry of a leader changes who can follow one that is replaced, not who is elected', (t) => {
  const without = oracleSamples(50, 50, { ...ours, firstEntry: false }, trials);
  const withIt = oracleSamples(50, 50, ours, trials);
  t.true(Math.abs(mean(withIt.electedMs) / mean(without.electedMs) - 1) < 0.005);
  t.true(mean(withIt.knownMs) > 1.01 * mean(without.knownMs));
});

test('figure 16: starting the timer after the write, or persisting adopted terms one by one, would be slower', (t) => {
  t.true(meanOf({ ...ours, timerBehindWrite: true }) > 1.03 * meanOf(ours));
  t.true(meanOf({ ...ours, adoptionWrites: true }) > 1.05 * meanOf(ours));
});

for (const row of figure16.filter(({ departure }) => departure === null)) {
  test(`figure 16, ${row.range} ms: elections take as long as in the paper`, async (t) => {
    const { electedMs } = await simulateVanilla(row.electionTimeoutMs, row.electionJitterMs);
    t.is(electedMs.length, trials);
    const paper = raftFigure16().get(row.range) ?? [];
    const excess = mean([...electedMs]) / mean([...paper]) - 1;
    const distance = kolmogorovSmirnov(electedMs, paper);
    t.true(Math.abs(excess) < 0.05, `${excess}`);
    t.true(distance < 0.1, `${distance}`);
  });
}

for (const row of figure16.filter(({ departure }) => departure === 'candidateRearms')) {
  test(`figure 16, ${row.range} ms: elections match the paper, except for the cost of restarting candidate timers`, (t) => {
    const { electionTimeoutMs: T, electionJitterMs: R } = row;
    const paper = raftFigure16().get(row.range) ?? [];
    const distanceOf = (assumptions: Assumptions): number =>
      kolmogorovSmirnov(oracleSamples(T, R, assumptions, trials).electedMs, paper);
    t.true(distanceOf(reference) < 0.1);
    t.true(distanceOf(reference) < 0.75 * distanceOf(ours));
  });
}

test('figure 16, 150-150 ms: with no jitter the same candidates split the vote forever, unless they back off', async (t) => {
  t.deepEqual((await simulate(150, 0, vanilla, 3)).electedMs, []);
  const { electedMs } = await simulate(150, 0, { rules: { exitNotice: false } }, 1000);
  t.is(electedMs.length, 1000);
  t.true(mean(electedMs) < 130);
});

function meanOf(assumptions: Assumptions): number {
  return mean(oracleSamples(12, 12, assumptions, trials).electedMs);
}
