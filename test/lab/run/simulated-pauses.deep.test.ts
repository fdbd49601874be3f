/** Benchmarks under pauses in virtual time, against known answers. */
import test from 'ava';
import { faultNames, faults } from '../../../src/lab/model/faults.js';
import type { CellOptions } from '../../../src/lab/run/cell-options.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { measure } from './measure.js';

function simulated(options: CellOptions) {
  const cluster = { nodes: 3, electionTimeoutMs: 500, seed: 1, ...options.cluster };
  return measure({ engine: 'simulation', elections: 1, ...options, cluster });
}

for (const period of ['~4000', '2000'])
  for (const [pauseMs, share] of [
    [390, 0],
    [425, 0.25],
    [450, 0.5],
    [480, 0.8],
    [510, 1],
  ] as const)
    test.serial(
      `standard loses ${share} of its leaders to pauses of ${pauseMs} ms every ${period} ms`,
      async (t) => {
        const periods = 400;
        const { summary } = await simulated({
          contention: `hog:${pauseMs}/${period}@current-leader`,
          durationMs: periods * Number(period.replace('~', '')),
        });
        // Random intervals also vary the number of pauses.
        const tolerance = share === 0 ? 0 : period === '2000' ? 0.08 : 0.12;
        t.true(
          Math.abs(summary.falseElections / periods - share) <= tolerance,
          `${summary.falseElections} were lost`,
        );
      },
    );

for (const design of ['standard', 'etcd', 'hashicorp'] as const)
  test.serial(`the election after the last pause of a run counts for ${design}`, async (t) => {
    const { stability } = await simulated({
      contention: 'stop:2000/5000@current-leader',
      durationMs: 13_100,
      cluster: { design },
    });
    t.like(stability, { durationMs: 13_100, falseElections: 3, loads: [{ exerted: true, othersLedMs: 0 }] });
  });

for (const [contention, durationMs] of [
  ['hog:10/100@all', 100_000],
  ['hog:10/100@n1+hog:10/60000@n2', 3_600_000],
] as const)
  test.serial(`the run under ${contention} lasts ${durationMs} ms`, async (t) => {
    const { stability } = await simulated({ contention, cluster: { electionTimeoutMs: 5000 } });
    t.like(stability, { durationMs, falseElections: 0 });
  });

for (const design of ['standard', 'etcd'] as const)
  for (const preferred of ['n1', 'n2', 'n3'])
    test.serial(`the run of ${design} begins its load when the preferred ${preferred} leads`, async (t) => {
      const options = { durationMs: 20_000, cluster: { design, priorities: { [preferred]: 1 } } };
      const onLeader = await simulated({ ...options, contention: 'hog:2000/20000@leader' });
      t.like(onLeader.stability, { falseElections: 1, loads: [{ nodes: [preferred] }] });
      const onFollower = await simulated({ ...options, contention: 'hog:2000/20000@follower' });
      t.like(onFollower.stability, { falseElections: 0, loads: [{ ledMs: 0 }] });
    });

test.serial('a duration without a load leaves the seeded elections as they are', async (t) => {
  const [brief, long] = [
    await simulated({ elections: 5 }),
    await simulated({ elections: 5, durationMs: 90_000 }),
  ];
  t.deepEqual(long.elections, brief.elections);
  t.deepEqual(long.stability, { durationMs: 90_000, falseElections: 0 });
});

test.serial('writes act as heartbeats, also beyond the first snapshots', async (t) => {
  const { summary, trouble } = await simulated({
    contention: 'hog:450/~4000@current-leader',
    clients: 1,
    durationMs: 220_000,
  });
  t.is(summary.falseElections, 0);
  t.is(trouble, undefined);
});

for (const [design, falseElections] of [
  ['standard', 0],
  ['etcd', 5],
  ['hashicorp', 0],
] as const)
  test.serial(`five disk stalls of 1.7 T cost ${design} ${falseElections} leaders`, async (t) => {
    const { stability } = await simulated({
      contention: 'disk:850/3000@current-leader',
      clients: 1,
      durationMs: 15_000,
      cluster: { design, nodes: 5 },
    });
    t.like(stability, { falseElections, loads: [{ exerted: true }] });
  });

// The load deposes most leaders, and a third of the faults hit a paused one.
for (const design of ['standard', 'etcd'] as const)
  for (const fault of faultNames.filter((name) => name !== 'kill' && !faults[name].bringsNodes))
    test.serial(
      `${design} elects after ${fault} under pauses twenty times, and a seed repeats that`,
      async (t) => {
        const options = {
          fault,
          elections: 20,
          contention: 'hog:~700/~2000@current-leader',
          durationMs: 5000,
          cluster: { design },
        };
        const measured = await simulated(options);
        t.is(measured.won.length, 20);
        t.deepEqual(await simulated(options), measured);
      },
    );

test.serial('the faults meet every phase of a long period', async (t) => {
  // While its only partner is paused, a survivor has no quorum.
  const { won } = await simulated({ contention: 'hog:6000/20000@n3', elections: 200, durationMs: 20_000 });
  const share = won.filter(({ electedMs }) => electedMs > 520).length / won.length;
  t.true(Math.abs(share - 0.3) < 0.1, `${share}`);
});

test.serial('the latency of a transfer includes its wait for a paused leader', async (t) => {
  const options = { contention: 'stop:5000/10000', elections: 30, durationMs: 10_000 };
  const { won } = await simulated({ ...options, fault: 'transfer' });
  t.true(Math.max(...won.map(({ electedMs }) => electedMs)) > 3000);
});

test.serial('a period that no trial could get through is refused', async (t) => {
  await t.throwsAsync(simulated({ contention: 'hog:0.0001/0.0002@all' }), {
    message: /a period of at least 1 ms/u,
  });
});

test.serial('a run of a week reports its progress, and keeps its count after an abort', async (t) => {
  const stop = new AbortController();
  const { complete, cells } = await runExperiment(
    'bench',
    [
      {
        engine: 'simulation',
        elections: 1,
        contention: 'hog:200/1000@current-leader',
        durationMs: 604_800_000,
      },
    ],
    { signal: stop.signal, onProgress: ({ share }) => share > 1e-5 && stop.abort() },
  );
  const { durationMs = 0, falseElections = 0 } = cells[0]?.stability ?? {};
  t.false(complete);
  t.true(durationMs > 6000 && durationMs < 1e8 && Math.abs(falseElections - durationMs / 1000) < 2);
});
