/** Injects every kind of leader fault on real threads. Each leader is replaced and then restored. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { CellOptions } from '../../../src/lab/run/cell.js';
import { isFaultInduced, isWon, type WonElection } from '../../../src/lab/result/election.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { faults } from '../../../src/lab/faults/faults.js';
import { faultNames } from '../../../src/lab/faults/names.js';
import { divergeLogs } from '../../../src/lab/faults/diverge-logs.js';
import type { CellResult } from '../../../src/lab/result/result.js';
import { settle, statusOf } from '../../../src/lab/faults/settle.js';
import type { ClusterOptions } from '../../../src/options/cluster-options.js';
import { createRandom } from '../../../src/raft/random.js';
import { reportOf } from '../../../src/report/report.js';

const small: ClusterOptions = {
  nodes: 3,
  store: 'memory',
  electionTimeoutMs: 100,
  electionJitterMs: 100,
  heartbeatMs: 25,
  seed: 5,
};

const processes: ClusterOptions = { placement: 'processes', store: 'disk' };

async function measure(options: CellOptions): Promise<CellResult & { readonly won: readonly WonElection[] }> {
  const [cell] = (await runExperiment('bench', [{ cluster: small, elections: 2, ...options }])).cells;
  if (cell === undefined) throw new Error('no cell');
  // A busy machine may cause additional elections.
  return { ...cell, won: cell.elections.filter(isFaultInduced).filter(isWon) };
}

for (const fault of faultNames.filter((name) => name !== 'start')) {
  test.serial(`${fault}: two leaders are lost, replaced, and restored for the next fault`, async (t) => {
    // The timeout is long enough that a leader that receives nothing sends one more heartbeat before it steps down,
    // however busy the machine is. A leadership transfer must also finish within it.
    const electionTimeoutMs = fault === 'cut-in' || faults[fault].leader === 'givesWay' ? 500 : 100;
    const { won, costs } = await measure({
      fault,
      linkDelay: { type: 'longTailed', minMs: 1, maxMs: 3 },
      storeDelay: { type: 'sampled', ms: [2, 3] },
      cluster: { ...small, electionTimeoutMs, ...(fault === 'kill' ? processes : {}) },
    });
    t.is(won.length, 2);
    for (const { leader, winner, electedMs, termSteps, timeline } of won) {
      t.not(winner, leader);
      t.true(termSteps >= 1);
      if (faults[fault].leader === 'givesWay') {
        // On slow links, the thread of a removed leader may exit before its transfer message is sent.
        if (fault === 'remove') continue;
        // No follower had to detect the loss.
        t.is(timeline?.takeovers.length, 1);
        t.deepEqual(timeline?.suspicions, []);
        continue;
      }
      const heardMs = timeline?.heard.map(({ atMs }) => atMs) ?? [];
      t.is(heardMs.length, 2);
      // Leases guarantee this: both followers must grant, and each does so only a full timeout after it last heard the
      // leader.
      const lastHeardMs = Math.max(...heardMs);
      t.true(electedMs > lastHeardMs + electionTimeoutMs - 0.01, `${electedMs} after ${lastHeardMs}`);
      // A leader that can still send stops its heartbeats only when its own quorum check fails.
      if (fault === 'cut-in') t.true(lastHeardMs > 0, `${lastHeardMs}`);
    }
    // Restored links and disks have their configured delays again.
    t.true(
      costs.message.every((ms) => ms >= 1),
      costs.message.join(' '),
    );
    const writesMs = [...costs.candidateWrite, ...costs.voterWrite, ...costs.logWrite];
    t.true(writesMs.length > 0 && writesMs.every((ms) => ms >= 2), writesMs.join(' '));
  });
}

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
  t.true(await divergeLogs(cluster, { leader, term }, createRandom(1), signal));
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
  // A busy machine must not cause a further election.
  const patient = { ...small, electionTimeoutMs: 500 };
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
  t.regex(told ?? '', /\. There was also 1 false election \(no fault injected\)\.$/u);
});
