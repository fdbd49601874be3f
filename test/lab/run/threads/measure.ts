/** Measures elections on real threads. */
import test from 'ava';
import { faults, type FaultName } from '../../../../src/lab/model/faults.js';
import { isFaultInduced, isWon, type WonElection } from '../../../../src/lab/result/format/election.js';
import type { CellResult } from '../../../../src/lab/result/format/result.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import type { ClusterOptions } from '../../../../src/base/options/cluster-options.js';

/** The faults of the real tier: one that ends the leader, one that cuts its links, and one to which it gives way. */
export const sampleFaults: readonly FaultName[] = ['crash', 'isolate', 'transfer'];

export const small: ClusterOptions = {
  nodes: 3,
  store: 'memory',
  electionTimeoutMs: 100,
  electionJitterMs: 100,
  heartbeatMs: 25,
  seed: 5,
};

const processes: ClusterOptions = { placement: 'processes', store: 'disk' };

export async function measure(
  options: CellOptions,
): Promise<CellResult & { readonly won: readonly WonElection[] }> {
  const [cell] = (await runExperiment('bench', [{ cluster: small, elections: 2, ...options }])).cells;
  if (cell === undefined) throw new Error('no cell');
  // A busy machine may cause additional elections.
  return { ...cell, won: cell.elections.filter(isFaultInduced).filter(isWon) };
}

/** Declares the test that a fault replaces the leader, and is undone for the next one. */
export function testFault(fault: FaultName): void {
  test.serial(`${fault}: two leaders are lost, replaced, and restored for the next fault`, async (t) => {
    const electionTimeoutMs = timeoutMsFor(fault);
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

function timeoutMsFor(fault: FaultName): number {
  // A transfer must finish within the timeout, and nothing in its test waits for one.
  if (fault === 'transfer') return 10_000;
  // A leader that receives nothing must send one more heartbeat before it steps down, however busy the machine is. The
  // other faults that begin with a transfer wait for the timeout after the restart.
  return fault === 'cut-in' || faults[fault].leader === 'givesWay' ? 500 : 100;
}
