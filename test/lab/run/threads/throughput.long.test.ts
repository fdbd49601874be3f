/** Tests write throughput on real clusters: through failovers, interleaved, and until aborted. */
import test from 'ava';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { faultNames, faults } from '../../../../src/lab/model/faults.js';

const electionTimeoutMs = 200;
const common = { writes: true, clients: 8, durationMs: 500 } as const;
const cluster = { nodes: 3, store: 'memory', electionTimeoutMs } as const;

for (const fault of faultNames.filter((name) => name !== 'start')) {
  test.serial(`${fault}: writes resume after the fault, and the gap is reported`, async (t) => {
    const kind = fault === 'kill' ? ({ placement: 'processes', store: 'disk' } as const) : {};
    const options = { ...common, fault, runs: 1, cluster: { ...cluster, ...kind } };
    const { cells } = await runExperiment('bench', [options]);
    const [run] = cells[0]?.throughput ?? [];
    t.true((run?.reads.ms.count ?? 0) >= 8);
    const { longestGapMs = 0 } = run?.writes ?? {};
    const isNoticed = ['ended', 'silent'].includes(faults[fault].leader);
    // No follower suspects the leader sooner. One heartbeat and the pause before the last write are part of that time.
    if (isNoticed) t.true(longestGapMs > electionTimeoutMs / 2, `${longestGapMs}`);
  });
}

test.serial('cases are interleaved, and aborted ones keep their runs and leak nothing', async (t) => {
  const controller = new AbortController();
  const turns: string[] = [];
  const cells = ['a', 'b'].map((name) => ({ ...common, name, runs: 2, cluster }));
  const result = await runExperiment('bench', cells, {
    signal: controller.signal,
    onTurn: ({ cell }) => {
      turns.push(cell.name);
    },
    // The cluster of the fourth turn has started and is about to be measured.
    onCluster: () => {
      if (turns.length === 4) controller.abort(new Error('enough'));
    },
  });
  t.deepEqual(turns, ['a', 'b', 'b', 'a']);
  t.false(result.complete);
  t.deepEqual(
    result.cells.map(({ throughput }) => throughput.map(({ run }) => run)),
    [[1], [1, 2]],
  );
  t.deepEqual(
    process.getActiveResourcesInfo().filter((name) => name === 'MessagePort'),
    [],
  );
});
