/** Tests experiments on real threads: interleaved cases, and an abort. */
import test from 'ava';
import { isFaultInduced } from '../../../src/lab/result/format/election.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';

const memory = {
  store: 'memory',
  nodes: 3,
  electionTimeoutMs: 60,
  electionJitterMs: 30,
  heartbeatMs: 15,
} as const;

test.serial(
  'cases on threads are interleaved in blocks, share a seed, and each get all their elections',
  async (t) => {
    const turns: string[] = [];
    const shares: number[] = [];
    let written = 0;
    const cells = ['a', 'b'].map((name) => ({ name, elections: 8, cluster: memory }));
    const result = await runExperiment('bench', cells, {
      onTurn: ({ cell }) => turns.push(cell.name),
      onElection: (_, { share }) => shares.push(share),
      onResult: (soFar) => {
        written += 1;
        t.is(soFar().cells.flatMap(({ elections }) => elections).length, shares.length);
      },
    });
    // Each round begins with a different case.
    t.deepEqual(turns, ['a', 'b', 'b', 'a']);
    t.is(written, 4);
    t.deepEqual(
      shares,
      shares.toSorted((a, b) => a - b),
    );
    t.is(shares.at(-1), 1);
    t.true(result.complete);
    t.deepEqual(
      result.cells.map(({ elections }) => elections.filter(isFaultInduced).length),
      [8, 8],
    );
    t.is(new Set(result.cells.map(({ cell }) => cell.cluster.seed)).size, 1);
    const times = result.cells[0]?.elections.filter(isFaultInduced).map(({ electedMs }) => electedMs);
    // Two elections can take the same number of microseconds by chance.
    t.true(new Set(times).size >= 6, 'a later turn does not repeat the first');
  },
);

test.serial('an aborted experiment keeps its results so far and leaves nothing running', async (t) => {
  const controller = new AbortController();
  let found = 0;
  const result = await runExperiment('bench', [{ elections: 1000, cluster: memory }], {
    signal: controller.signal,
    onElection: (election) => {
      if (isFaultInduced(election)) found += 1;
      if (found === 2) controller.abort(new Error('enough'));
    },
  });
  t.false(result.complete);
  t.is(result.cells[0]?.summary.electedMs?.count, 2);
  const ports = process.getActiveResourcesInfo().filter((name) => name === 'MessagePort');
  t.deepEqual(ports, []);
});
