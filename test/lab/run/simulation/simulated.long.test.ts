/** Elections in virtual time, as an experiment measures them. */
import type { Worker } from 'node:worker_threads';
import test from 'ava';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { isWon, type WonElection } from '../../../../src/lab/result/format/election.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { faultNames, faults } from '../../../../src/lab/model/faults.js';
import { idealCdf } from '../../../../src/lab/result/prediction/ideal.js';
import type { CellResult } from '../../../../src/lab/result/format/result.js';
import { median } from '../../../../src/lab/result/statistics/statistics.js';
import { idealInput } from '../../../../src/lab/result/figures/summary.js';
import type { ClusterOptions } from '../../../../src/base/options/cluster-options.js';

const delayMs = 0.5;
const writeMs = 1;

async function simulate(elections: number, options: CellOptions = {}): Promise<CellResult> {
  const cell: CellOptions = { engine: 'simulation', elections, ...options };
  const [result] = (await runExperiment('bench', [cell])).cells;
  if (result === undefined) throw new Error('no cell');
  return result;
}

function won({ elections }: CellResult): WonElection[] {
  return elections.filter(isWon);
}

const drawn: ClusterOptions = { seed: 11, retryJitterMs: 2, rules: { rankedSuccessors: false } };

for (const [name, cluster] of [
  ['drawn timeouts', drawn],
  ['the rules of the paper', { seed: 11, profile: 'vanilla' }],
] as const) {
  test(`five simulated nodes elect as the ideal says: ${name}`, async (t) => {
    const delays = { linkDelay: fixedDelay(delayMs), storeDelay: fixedDelay(writeMs) };
    const result = await simulate(1000, { ...delays, cluster });
    const { ideal, electedMs } = result.summary;
    if (ideal === null || electedMs === null) return t.fail('no ideal');
    const expected = ideal.meanWithSplitVotesMs ?? Number.NaN;
    t.true(Math.abs(electedMs.mean / expected - 1) < 0.03, `${electedMs.mean} against ${expected}`);

    // In an uncontested election, each phase consists of exactly its own delays and writes.
    const preVoteMs = cluster === drawn ? 2 * delayMs : 0;
    const single = won(result).filter(({ rounds }) => rounds === 1);
    t.true(single.length > 800);
    for (const { phases, termSteps, splitVotes, ...election } of single) {
      t.deepEqual(
        [phases.lostRounds, phases.preVote, phases.vote, termSteps, splitVotes],
        [0, preVoteMs, 2 * delayMs + (cluster === drawn ? 1 : 2) * writeMs, 1, 0],
      );
      t.true(Math.abs((election.knownMs ?? 0) - election.electedMs - delayMs) < 0.002);
    }
    const times = single.map((election) => election.electedMs).toSorted((a, b) => a - b);
    const input = idealInput(result.cell, result.costs);
    const distances = times.map((ms, at) => Math.abs(idealCdf(input, ms) - (at + 0.5) / times.length));
    // KS at the 0.1 % level: 1.95 / √n
    t.true(Math.max(...distances) < 1.95 / Math.sqrt(times.length), `KS ${Math.max(...distances)}`);
  });
}

test('with an exit notice there is no detection time, and a single round ends within the wait plus one campaign', async (t) => {
  const cluster = { seed: 11, retryJitterMs: 2, rules: { exitNotice: true, rankedSuccessors: false } };
  const result = await simulate(50, { cluster });
  t.deepEqual(new Set(won(result).map(({ phases }) => phases.detect)), new Set(result.costs.notice));
  for (const { rounds, electedMs } of won(result)) if (rounds === 1) t.true(electedMs < 4);
});

/** Returns the mean time from the fault to the election. */
async function meanOf(fault: (typeof faultNames)[number]): Promise<number> {
  return (await simulate(200, { fault, cluster: { seed: 3 } })).summary.electedMs?.mean ?? Number.NaN;
}

test('a silent leader costs one timeout, and a faulty leader that still sends heartbeats costs two', async (t) => {
  const crash = await meanOf('crash');
  for (const fault of ['hang', 'isolate', 'cut-out'] as const) {
    const mean = await meanOf(fault);
    // Both are within about 9 ms of the phase of the heartbeat; 200 elections of it leave 0.6 ms.
    t.true(Math.abs(mean - crash) < 3, `${fault} ${mean}, crash ${crash}`);
  }
  // For one timeout the leader keeps sending heartbeats while it waits for its disk.
  t.true(Math.abs((await meanOf('disk-stall')) - crash - 150) < 3);
  // The quorum check deposes a leader T after its last reply. The followers then wait T from its last heartbeat.
  const cutIn = await meanOf('cut-in');
  t.true(cutIn > crash + 150 - 30 && cutIn < crash + 150 + 30, `${cutIn}`);
});

test('a leadership transfer costs four messages and a write, whether or not the node exits afterwards', async (t) => {
  for (const fault of ['transfer', 'shutdown'] as const) {
    const result = await simulate(50, {
      fault,
      linkDelay: fixedDelay(1),
      storeDelay: fixedDelay(0.5),
      cluster: { seed: 3 },
    });
    t.is(won(result).length, 50);
    for (const { electedMs } of won(result)) t.true(Math.abs(electedMs - 3.5) < 0.01, `${electedMs}`);
  }
});

test('a removed leader serves until the new configuration commits, then transfers leadership without a timeout', async (t) => {
  for (const exitNotice of [true, false]) {
    const result = await simulate(50, { fault: 'remove', cluster: { seed: 3, rules: { exitNotice } } });
    t.is(won(result).length, 50);
    for (const { leader, winner, electedMs } of won(result)) {
      t.not(winner, leader);
      t.true(electedMs < 3, `${electedMs}`);
    }
  }
});

test('a start begins without a leader and ends with one that all nodes know', async (t) => {
  const result = await simulate(300, {
    fault: 'start',
    cluster: { seed: 1, rules: { rankedSuccessors: false } },
  });
  t.is(result.summary.ideal, null);
  for (const { leader, knownMs, termSteps } of won(result)) {
    t.true(leader === null && (knownMs ?? 0) > 0 && termSteps > 0);
  }
  // The shortest of five first timeouts from [0, 150].
  const detectMs = result.summary.phases?.detect.mean ?? Number.NaN;
  t.true(Math.abs(detectMs - 150 / 6) < 5, `${detectMs}`);
  const ranked = await simulate(5, { fault: 'start', cluster: { seed: 1 } });
  t.true(
    won(ranked).every(({ winner, phases }) => winner === 'n1' && phases.detect === 0),
    'at once',
  );
});

test('one seed gives one history, whatever the fault', async (t) => {
  for (const fault of ['cut-in', 'start'] as const) {
    const [first, again, other] = await Promise.all(
      [5, 5, 6].map((seed) => simulate(5, { fault, cluster: { seed, rules: { rankedSuccessors: false } } })),
    );
    t.deepEqual(first?.elections, again?.elections);
    t.notDeepEqual(first?.elections, other?.elections);
  }
});

/** In virtual time there are no processes to kill. */
const simulated = faultNames.filter((name) => name !== 'kill');

for (const fault of simulated.filter((name) => name !== 'start')) {
  test(`clients see the outage after ${fault} end with the first entry of the next leader, or soon after`, async (t) => {
    const linkDelay = { type: 'lognormal', medianMs: 0.4, sigma: 0.5 } as const;
    const clients = { clients: 3, clientIntervalMs: 5 };
    const result = await simulate(15, { fault, linkDelay, ...clients, cluster: { seed: 1 } });
    t.is(result.summary.ideal, null, 'writes are signs of life');
    for (const { outageMs, readyMs } of won(result)) t.true((outageMs ?? 0) > readyMs, `${outageMs}`);
    // A client sends within one interval, or must first detect that the node it asked is unresponsive.
    const lateMs = (result.summary.outageMs?.p50 ?? 0) - (result.summary.readyMs?.p50 ?? 0);
    t.true(lateMs < 50, `${lateMs}`);
  });
}

async function outageOf(clientIntervalMs: number): Promise<number> {
  const { summary } = await simulate(15, { clients: 1, clientIntervalMs, cluster: { seed: 7 } });
  return summary.outageMs?.mean ?? Number.NaN;
}

test('a client that writes more often measures a shorter outage', async (t) => {
  t.true((await outageOf(100)) > (await outageOf(2)) + 20);
});

test('with differing logs only two of four survivors can win, and elections take longer', async (t) => {
  const [equal, different] = await Promise.all(
    (['equal', 'different'] as const).map((logs) => simulate(300, { logs, cluster: drawn })),
  );
  t.true((different?.summary.electedMs?.mean ?? 0) > (equal?.summary.electedMs?.mean ?? 0) + 10);
  t.true(won(different as CellResult).some(({ refusals }) => (refusals.staleLog ?? 0) > 0));
  t.true(won(equal as CellResult).every(({ refusals }) => refusals.staleLog === undefined));
});

test('when the same nodes collide forever, no node wins and no timeline is kept', async (t) => {
  const cluster: ClusterOptions = { seed: 1, profile: 'vanilla', electionJitterMs: 0 };
  const { elections } = await simulate(2, { cluster });
  t.deepEqual(
    elections.map(({ outcome, timeline }) => [outcome, timeline]),
    [
      ['nobody', null],
      ['nobody', null],
    ],
  );
});

test('a cluster that never settles ends the simulation with an error', async (t) => {
  const collide: ClusterOptions = { nodes: 3, profile: 'vanilla', electionJitterMs: 0 };
  for (const cell of [
    { fault: 'hang', linkDelay: fixedDelay(200), cluster: { nodes: 3 } },
    { clients: 1, cluster: collide },
  ] as const) {
    await t.throwsAsync(simulate(1, cell), { code: 'trialTimedOut' });
  }
});

test('an ideal latency exists for each fault that silences the leader at once', async (t) => {
  for (const fault of simulated) {
    const { summary } = await simulate(3, { fault, cluster: { seed: 1 } });
    t.is(summary.ideal !== null, ['ended', 'silent'].includes(faults[fault].leader), fault);
  }
  const { costs } = await simulate(100, { linkDelay: fixedDelay(0.25), cluster: { seed: 1 } });
  t.true(Math.abs(median(costs.message) - 0.25) < 0.001);
});

test.serial('a large simulation leaves no thread behind, whenever it is aborted', async (t) => {
  const running = new Set<Worker>();
  const track = (worker: Worker): void => {
    running.add(worker.once('exit', () => running.delete(worker)));
  };
  process.on('worker', track);
  t.teardown(() => void process.off('worker', track));
  // The first aborts come while the pool is starting.
  for (const abortAt of [1, 200, 10_000]) {
    const controller = new AbortController();
    const { cells } = await runExperiment('bench', [{ engine: 'simulation', elections: 100_000 }], {
      signal: controller.signal,
      onElection: ({ run }) => void (run === abortAt && controller.abort()),
    });
    t.is(cells[0]?.elections.length, abortAt);
    t.is(running.size, 0);
  }
});
