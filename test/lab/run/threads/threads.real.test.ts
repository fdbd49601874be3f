/** Tests each kind of measurement on real threads. */
import test from 'ava';
import { Cluster } from '../../../../src/cluster/cluster.js';
import { Commands } from '../../../../src/lab/client/commands.js';
import { measureWideArea } from '../../../../src/lab/experiments/long-links.js';
import { divergeLogs } from '../../../../src/lab/faults/diverge-logs.js';
import { settle, statusOf } from '../../../../src/lab/faults/settle.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { injectLeaderFaults } from '../../../../src/lab/run/contended/leader-faults.js';
import { createRandom } from '../../../../src/raft/random.js';
import { reportOf } from '../../../../src/report/report.js';
import { quick } from '../../../cluster/support.js';
import { measure, sampleFaults, small, testFault } from './measure.js';
import { pageTextOf } from '../../../report/page-text.js';

for (const fault of sampleFaults) testFault(fault);

test.serial('crash and hang: only a thread that exits causes an exit notice', async (t) => {
  for (const fault of ['crash', 'hang'] as const) {
    // Stopping a node takes time, on a busy machine more than a short election timeout.
    const patient = { ...small, electionTimeoutMs: 2000, heartbeatMs: 100, rules: { exitNotice: true } };
    const { costs } = await measure({ fault, elections: 1, cluster: patient });
    t.is(costs.notice.length === 0, fault === 'hang');
  }
});

test.serial('a start is measured from the first node that takes part', async (t) => {
  const { won } = await measure({ fault: 'start' });
  t.is(won.length, 2);
  for (const { leader, electedMs, knownMs, termSteps, messages } of won) {
    t.is(leader, null);
    t.true(electedMs > 0 && (knownMs ?? 0) > 0 && termSteps >= 1 && (messages ?? 0) > 0);
  }
  t.not(won[0]?.electedMs, won[1]?.electedMs);
});

test.serial('an outage ends with the first write that was sent into it and acknowledged', async (t) => {
  const { won, summary } = await measure({ fault: 'hang', clients: 3, clientIntervalMs: 5 });
  t.is(summary.outageMs?.count, 2);
  // No node could acknowledge the write before the election.
  for (const { outageMs, electedMs } of won) t.true((outageMs ?? 0) > electedMs, `${outageMs}, ${electedMs}`);
});

test.serial('different logs: of four survivors each has one entry more than the next', async (t) => {
  await using cluster = await Cluster.start({
    ...small,
    nodes: 5,
    electionTimeoutMs: 2000,
    heartbeatMs: 100,
  });
  const { signal } = new AbortController();
  const { leader, term, statuses } = await settle(cluster, signal);
  t.truthy(await divergeLogs(cluster, { leader, term }, createRandom(1), signal, new Commands()));
  const followers = cluster.nodeIds.filter((id) => id !== leader);
  const lengths = (await statusOf(cluster, followers, signal)).map(({ lastLogIndex }) => lastLogIndex);
  const before = statuses[0]?.lastLogIndex ?? 0;
  t.deepEqual(
    lengths.toSorted((a, b) => a - b).map((length) => length - before),
    [0, 1, 2, 3],
  );
});

async function replace(cluster: Cluster, leader: string): Promise<void> {
  const { term } = await cluster.waitForLeader();
  await cluster.hang(leader);
  await cluster.waitForLeader({ afterTerm: term });
  await cluster.resume(leader);
}

test.serial('a leader lost between two faults is counted separately', async (t) => {
  let cluster: Cluster | null = null;
  // A stall must not cause a further election.
  const patient = { ...small, electionTimeoutMs: 1500 };
  const result = await runExperiment('bench', [{ cluster: patient, elections: 2 }], {
    onCluster: (begun) => (cluster = begun),
    onElection: ({ fault, winner }, { share }) => {
      // The lab injected the first fault and restores that node. It does not know about this one.
      if (fault !== null && share < 1 && cluster !== null && winner !== null) void replace(cluster, winner);
    },
  });
  const [cell] = result.cells;
  const faultsTold = cell?.elections.map(({ fault }) => fault);
  t.deepEqual(faultsTold, ['crash', null, 'crash']);
  t.like(cell?.elections[1], { leader: cell?.elections[0]?.winner, outcome: 'elected', blame: null });
  t.like(cell?.summary, { falseElections: 1, electedMs: { count: 2 } });
  const [told] = reportOf(result).blocks.flatMap((block) =>
    block.type === 'sentence' && block.tone === 'answer' ? [block.text] : [],
  );
  t.regex(told ?? '', /, but unstable: 1 false election in [\d.]+ s$/u);
});

test.serial('a leader that was only cut off stays lost until it has a successor', async (t) => {
  await using cluster = await Cluster.start({ ...quick, electionTimeoutMs: 800 });
  const { id, term } = await cluster.settle();
  const { signal } = new AbortController();
  const ending = new AbortController();
  const schedule = { commands: new Commands(), forMs: 60_000, seed: 1, signal, interrupted: ending.signal };
  const injecting = injectLeaderFaults(cluster, 'isolate', schedule);
  // The first fault has begun, and is completed.
  ending.abort();
  const struck = await injecting;
  t.deepEqual(
    struck.map(({ leader }) => leader),
    [id],
  );
  t.true((await cluster.waitForLeader()).term > term);
});

test.serial('on threads a wide-area election takes a round trip over the long links', async (t) => {
  const ending = new AbortController();
  const result = await measureWideArea(
    { engine: 'threads', elections: 1, seed: 1 },
    { signal: ending.signal, onResult: () => ending.abort() },
  );
  const { cells } = result;
  t.regex(pageTextOf(result), /On threads, a crash also drops/u);
  t.like(cells[0]?.cell, { engine: 'threads', cluster: { store: 'memory' } });
  const election = cells[0]?.elections.find(({ fault }) => fault === 'crash');
  // After a stall the vote may have begun before the crash, and only its rest is counted.
  t.true((election?.phases?.vote ?? 0) > 55 || (election?.marks.length ?? 0) > 0);
});

test.serial('on threads a link keeps its delay while it loses entries to make the logs differ', async (t) => {
  const linkDelay = { type: 'fixed', ms: 2 } as const;
  const delays: unknown[] = [];
  await runExperiment(
    'bench',
    [{ logs: 'different', linkDelay, elections: 1, cluster: { nodes: 3, store: 'memory' } }],
    {
      onCluster: (cluster) =>
        cluster.subscribe((event) => {
          if (event.type === 'linkSet' && event.policy.added?.some(({ entriesLost }) => entriesLost))
            delays.push(event.policy.delay);
        }),
    },
  );
  t.deepEqual(delays[0], linkDelay);
});

test.serial(
  'a write and read benchmark runs on a cluster, and its result is read back unchanged',
  async (t) => {
    const cluster = { nodes: 3, store: 'memory' } as const;
    const cell = { writes: true, clients: 4, valueBytes: 10, runs: 1, durationMs: 500, cluster };
    const result = await runExperiment('bench', [cell]);
    const [measured] = result.cells;
    const [run, ...others] = measured?.throughput ?? [];
    t.deepEqual([measured?.elections, others], [[], []]);
    t.deepEqual(measured?.cell.writes, { clients: 4, valueBytes: 10 });
    for (const calls of [run?.writes, run?.reads]) t.true((calls?.ms.count ?? 0) >= 4);
    t.is(measured?.summary.writes?.perSecond.p50, run?.writes.perSecond);
    t.deepEqual(parseResult(JSON.stringify(result), 'a.json'), result);
  },
);

test.serial(
  'regression: after a stall of the caller, onElection still precedes the next fault',
  async (t) => {
    const seen: string[] = [];
    await runExperiment('bench', [{ cluster: small, fault: 'transfer', elections: 2 }], {
      onCluster: (cluster) =>
        void cluster.subscribe(({ type }) => {
          if (type === 'handedOver' && seen.push('fault') === 1)
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 650);
        }),
      onElection: ({ fault }) => void (fault !== null && seen.push('election')),
    });
    t.deepEqual(seen.slice(-3), ['election', 'fault', 'election']);
  },
);
