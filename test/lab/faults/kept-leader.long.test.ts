/** Every runner in real time ends a case whose leader outlasts the stall of its disk. */
import test from 'ava';
import { checkResult, runExperiment, type CellOptions } from '../../../src/lab.js';
import { judgeResult } from '../../../src/lab/verdict/check-result.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { keepsLeader } from '../../../src/lab/faults/kept-leader.js';

const runners: Record<string, CellOptions> = {
  threads: { clients: 1 },
  processes: { cluster: { placement: 'processes' } },
  'a duration': { durationMs: 600_000 },
  'a load': { contention: 'hog:20/200@follower', elections: 20 },
  stress: { contention: 'none', durationMs: 600_000, runs: 3, clients: 1 },
  writes: { writes: true, clients: 2, durationMs: 500 },
};

for (const [name, options] of Object.entries(runners))
  test.serial(`with ${name}, a case ends at the first leader that outlasts its stalled disk`, async (t) => {
    const cluster = { design: 'sofajraft', nodes: 3, electionTimeoutMs: 500, ...options.cluster } as const;
    const result = await runExperiment('bench', [{ ...options, fault: 'disk-stall', cluster }]);
    const faults = result.cells.flatMap(({ elections, throughput }) => [
      ...elections.filter(({ fault }) => fault !== null),
      ...throughput,
    ]);
    // A busy machine can depose a leader before that one.
    t.is(
      faults.findIndex(({ keptLeader }) => keptLeader),
      faults.length - 1,
    );
    // A benchmark only measures, whereas a stress test expects a failover.
    t.is(judgeResult(result, []).passed, name !== 'stress');
    t.regex(checkResult(result).message, /this design keeps a leader whose disk hangs/u);
  });

test.serial('a leader that is replaced despite the rule is not kept', async (t) => {
  await using cluster = await Cluster.start({ design: 'sofajraft', nodes: 3, store: 'memory' });
  const leader = await cluster.settle();
  await cluster.hang(leader.id);
  t.false(await keepsLeader(cluster, 'disk-stall', leader, new AbortController().signal));
});
