/** Benchmarks under pauses in virtual time, against known answers. */
import test from 'ava';
import { stress } from '../../../../src/lab/experiments/stress.js';
import { faultNames, faults } from '../../../../src/lab/model/faults.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { measure } from '../threads/measure.js';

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
  const brief = await simulated({ elections: 5 });
  const long = await simulated({ elections: 5, durationMs: 90_000 });
  t.deepEqual(long.elections, brief.elections);
  t.like(long.stability, { durationMs: 90_000, falseElections: 0 });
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
    // The one election is half of the progress.
    { signal: stop.signal, onProgress: ({ share }) => share > 0.5 + 1e-5 && stop.abort() },
  );
  const { durationMs = 0, falseElections = 0 } = cells[0]?.stability ?? {};
  t.false(complete);
  t.true(durationMs > 6000 && durationMs < 1e8 && Math.abs(falseElections - durationMs / 1000) < 2);
});

test.serial(
  'regression: three nodes that each freeze once a minute lose about one leader a minute',
  async (t) => {
    const { summary } = await simulated({
      contention: 'stop:6000/~60000@all',
      durationMs: 3 * 3_600_000,
      cluster: { electionTimeoutMs: 3000 },
    });
    t.true(Math.abs(summary.falseElections / 3 - 63) < 13, `${summary.falseElections} in 3 hours`);
  },
);

// The heartbeats begin anew after each pause, so the rest decides how old the last one is at the next.
for (const periodMs of [1400, 1610, 1650, 2000])
  test.serial(
    `regression: pauses of 1300 ms every ${periodMs} ms cost no leader at a timeout of 1500 ms`,
    async (t) => {
      const options = {
        contention: `stop:1300/${periodMs}@current-leader`,
        cluster: { electionTimeoutMs: 1500 },
      };
      t.like((await simulated(options)).summary, { falseElections: 0 });
    },
  );

for (const [design, clientIntervalMs, forMs] of [
  ['etcd', 1000, 1000],
  ['standard', 500, 500],
] as const)
  test.serial(
    `regression: a write every ${clientIntervalMs} ms does not lock onto the disk stalls of ${design}`,
    async (t) => {
      const [exact = 0, random = 0] = await Promise.all(
        ['', '~'].map(async (mark) => {
          const { summary } = await simulated({
            contention: `disk:${forMs}/${mark}2000@current-leader`,
            clients: 1,
            clientIntervalMs,
            durationMs: design === 'etcd' ? 400_000 : 100_000,
            cluster: { design, electionTimeoutMs: design === 'etcd' ? 500 : 150 },
          });
          return summary.falseElections;
        }),
      );
      t.true(random > 5 && exact > random / 3 && exact < random * 3, `${exact} and ${random}`);
    },
  );

test.serial('regression: pauses below one tick hardly slow the etcd model', async (t) => {
  const cluster = { design: 'etcd', electionTimeoutMs: 1000, heartbeatMs: 100 } as const;
  const { summary } = await simulated({
    contention: 'stop:80/100',
    fault: 'hang',
    elections: 60,
    durationMs: 1000,
    cluster,
  });
  // The server of etcd 3.4 needs about 1,300 ms.
  t.true(Math.abs(Number(summary.electedMs?.p50) - 1300) < 150, `${summary.electedMs?.p50}`);
});

for (const [contention, minMs] of [
  ['hog:120/1000@all', 350],
  ['hog:~80/~1000@all', 200],
  ['hog:300/5000@current-leader', 600],
] as const)
  test.serial(
    `regression: the trials under ${contention} have an adaptive timeout that has settled`,
    async (t) => {
      const cluster = { electionTimeoutMs: 'adaptive', nodes: 5 } as const;
      const { summary } = await simulated({ contention, elections: 25, durationMs: 1000, cluster });
      t.true(Number(summary.electedMs?.p50) > minMs, `${summary.electedMs?.p50}`);
    },
  );

test.serial('a benchmark leaves out the false elections from which an adaptive timeout learns', async (t) => {
  const options = { engine: 'simulation', durationMs: 20_000, clients: 0 } as const;
  const cluster = { electionTimeoutMs: 'adaptive', nodes: 3, seed: 1 } as const;
  const contention = 'hog:300/1000@current-leader';
  const { stability } = await simulated({ ...options, contention, cluster });
  t.like(stability, { durationMs: 20_000, falseElections: 0 });
  t.is(stability?.loads?.[0]?.pauseCounts?.all, 20);
  const { cells } = await stress({ ...options, contentions: [contention], cluster });
  t.true(Number(cells[1]?.summary.falseElections) > 0);
});

test.serial('a handover to a preferred node is no false election', async (t) => {
  const { stability } = await simulated({
    contention: 'hog:2000/20000@n1',
    durationMs: 100_000,
    cluster: { priorities: { n1: 1 } },
  });
  t.like(stability, {
    falseElections: 5,
    loads: [{ pauseCounts: { all: 5, onLeader: 5, longestMs: 2000 } }],
  });
  t.true(Number(stability?.loads?.[0]?.leaderMoves) >= 9);
});

test.serial('a leader that the last pause costs counts without a successor', async (t) => {
  // The leader steps down when it resumes, and the nodes take longer to elect another than the run waits.
  const { stability } = await simulated({
    contention: 'stop:400/2000@current-leader',
    durationMs: 2000,
    cluster: { design: 'hashicorp', electionJitterMs: 50_000 },
  });
  t.like(stability, { falseElections: 1 });
});

test.serial('an election that is still under way when the last pause ends counts', async (t) => {
  const { stability } = await simulated({
    contention: 'hog:260/5000@current-leader',
    durationMs: 5000,
    linkDelay: 40,
    cluster: { electionTimeoutMs: 150 },
  });
  t.like(stability, { falseElections: 1 });
});

test.serial('a pause that outlasts the run costs its leader', async (t) => {
  const { stability } = await simulated({
    contention: 'stop:2000/2100@current-leader',
    durationMs: 1000,
  });
  t.like(stability, { durationMs: 1000, falseElections: 1 });
});

test.serial('a periodic disk stall does not end the fault disk-stall', async (t) => {
  const { won } = await simulated({
    // The fault blocks a write at once, unless the leader is paused.
    contention: 'disk:20/100+hog:90/100@current-leader',
    fault: 'disk-stall',
    clients: 1,
    elections: 10,
    durationMs: 500,
  });
  t.is(won.length, 10);
});

test.serial(
  'a fault hits the leader that a pause has brought, and its latency has no earlier round',
  async (t) => {
    const { won } = await simulated({
      contention: 'hog:700/2500@current-leader',
      elections: 60,
      durationMs: 500,
    });
    // The first voter leads a new cluster, and nearly every trial has a pause that deposes it.
    t.true(won.filter(({ leader }) => leader !== 'n1').length > 25);
    t.true(won.every(({ timeline }) => timeline?.leaders.every(({ electedMs }) => electedMs >= 0) ?? true));
    t.true(won.every(({ timeline }) => timeline?.rounds.every(({ openedMs }) => openedMs > -100) ?? true));
    // The last contact is at most one pause and one heartbeat interval old, and so is never that with an earlier leader.
    t.true(won.every(({ timeline }) => timeline?.heard.every(({ atMs }) => atMs >= -800) ?? true));
  },
);
