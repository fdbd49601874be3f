/** Tests `bench --contention` on real clusters and systems. */
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { compareCases } from '../../../../src/lab/comparison/compare.js';
import { isFaultInduced } from '../../../../src/lab/result/format/election.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { measureSystems } from '../../../../src/lab/systems/measure.js';
import { testRequiring } from '../../../support/requirements.js';

const cluster = { nodes: 3, electionTimeoutMs: 300 };

test.serial(
  'a case under a load gets its elections, and evidence that the trials have not reset',
  async (t) => {
    let seen = 0;
    const result = await runExperiment(
      'bench',
      [{ contention: 'hog:5/20@all', elections: 3, clients: 1, cluster }],
      { onElection: () => void (seen += 1) },
    );
    const [measured] = parseResult(JSON.stringify(result), 'the result').cells;
    t.like(measured, {
      cell: { fault: 'crash', runs: null, durationMs: null },
      reusedThreads: true,
      runs: [{ missing: null, exerted: true, violations: 0, loads: [{ nodes: ['n1', 'n2', 'n3'] }] }],
      summary: { electedMs: { count: 3 }, outageMs: { count: 3 }, recoveredMs: null },
    });
    t.is(seen, measured?.elections.length ?? -1);
    t.true(measured?.elections.filter(isFaultInduced).every(({ timeline }) => timeline !== null));
    t.deepEqual(
      compareCases([result], [result], 0).cells.map(({ sampled }) => sampled),
      ['election'],
    );
  },
);

test.serial('an interrupted case keeps its elections and its run', async (t) => {
  const stop = new AbortController();
  const { complete, cells } = await runExperiment(
    'bench',
    [{ contention: 'disk:1', fault: 'hang', elections: 1000, cluster }],
    { signal: stop.signal, onElection: () => stop.abort() },
  );
  t.false(complete);
  t.like(cells[0]?.runs, [{ missing: null, exerted: true }]);
  t.true(Number(cells[0]?.elections.length) > 0);
});

testRequiring('/proc').serial('a system gets its elections under a load, which is verified', async (t) => {
  const system = fileURLToPath(new URL('../../systems/sleepers.js', import.meta.url));
  const { cells } = await measureSystems([
    { system, contention: 'stop:10/50@n3', fault: 'hang', elections: 1, cluster },
  ]);
  t.like(cells, [
    {
      cell: { system: { askEveryMs: 5 } },
      elections: [{ leader: 'n1', winner: 'n2' }],
      runs: [{ exerted: true, system: { stoppedServing: null } }],
    },
  ]);
});
