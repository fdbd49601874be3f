/** Runs `bench --contention` with every fault and every way to apply a load, and with a cluster that never settles. */
import test from 'ava';
import { isFaultInduced } from '../../../../src/lab/result/format/election.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { electorate } from '../../../cli/electorate.js';

const rows: readonly CellOptions[] = [
  { fault: 'crash', contention: 'memory:50' },
  { fault: 'kill', contention: 'stop:10/100@all' },
  { fault: 'hang', contention: 'stop:20/200' },
  { fault: 'transfer', contention: 'pool:16' },
  { fault: 'shutdown', contention: 'disk:2' },
  { fault: 'isolate', contention: 'main:10/100', linkDelay: 2 },
  { fault: 'cut-out', contention: 'flushes:1' },
  { fault: 'cut-in', contention: 'hog:10/100@all' },
  { fault: 'disk-stall', contention: 'disk:20/100', clients: 1 },
];

for (const row of rows)
  test.serial(`${row.fault} strikes twenty times in a row under ${row.contention}`, async (t) => {
    const { cells } = await runExperiment('bench', [{ ...row, elections: 20, cluster: { nodes: 3 } }]);
    const [measured] = cells;
    t.is(measured?.failure, undefined);
    t.is(measured?.elections.filter(isFaultInduced).length, 20);
    t.like(measured?.runs, [{ missing: null, exerted: true }], JSON.stringify(measured?.runs[0]?.evidence));
    t.is(measured?.summary.unelected, 0);
  });

test.serial('regression: no fault of twenty hits the node of a load on a follower', async (t) => {
  const { cells } = await runExperiment('bench', [
    { contention: 'hog:20/100@follower', elections: 20, cluster: { nodes: 3, seed: 1 } },
  ]);
  const { runs = [], elections = [] } = cells[0] ?? {};
  const loaded = runs[0]?.loads?.[0]?.nodes ?? [];
  const faults = elections.filter(isFaultInduced);
  t.true(faults.some(({ winner }) => loaded.includes(String(winner))));
  t.false(faults.some(({ leader }) => loaded.includes(String(leader))));
});

for (const other of ['hog:400/500@leader', 'hog:400/500@n1', 'hog:200/1500@current-leader', 'hog:10/100@all'])
  test.serial(`regression: a benchmark ends under a load on a follower and ${other}`, async (t) => {
    const { cells } = await runExperiment('bench', [
      { contention: `memory:20@follower+${other}`, elections: 8, cluster: { nodes: 3, seed: 1 } },
    ]);
    t.is(cells[0]?.failure, undefined);
    t.is(cells[0]?.elections.filter(isFaultInduced).length, 8);
  });

test.serial('a cluster that never settles is a result, and fails a gate', async (t) => {
  const line =
    'bench --nodes 3 --election-timeout 30 --election-jitter 30 --contention none,hog:8000/8001@follower --elections 2 --fail-above max=1h';
  const { code, stdout } = await electorate(line.split(' '));
  const text = stdout.replaceAll(/\s+/gu, ' ');
  t.is(code, 1);
  t.regex(text, /The case "contention hog:8000\/8001@follower" failed.* did not settle/u);
  t.regex(text, /Election latency: p50 [^"]*"contention\snone"/u);
  t.regex(text, /✗ The limits are not met, because the case "contention hog:8000\/8001@follower" failed/u);
});

test.serial(
  'a load that deposes every leader still gives all elections, and the dropped trials are counted',
  async (t) => {
    const { cells } = await runExperiment('bench', [
      { fault: 'hang', contention: 'stop:400/1800@all', elections: 12, cluster: { nodes: 3, seed: 1 } },
    ]);
    const [measured] = cells;
    t.like(measured, { failure: undefined, faultTiming: 'spread' });
    t.is(measured?.elections.filter(isFaultInduced).length, 12);
    t.true(Number(measured?.droppedTrials) > 0 && Number(measured?.summary.falseElections) > 0);
  },
);

test.serial(
  'regression: even the first fault of a short turn meets an adaptive timeout that has settled',
  async (t) => {
    const { cells } = await runExperiment('bench', [
      {
        contention: 'hog:200/1500@all',
        elections: 4,
        cluster: { nodes: 3, electionTimeoutMs: 'adaptive', seed: 1 },
      },
    ]);
    const elections = cells[0]?.elections.filter(isFaultInduced) ?? [];
    const about = elections.map(({ electedMs, atMs }) => `${electedMs} ms at ${atMs}`).join(', ');
    t.true(Number(elections[0]?.atMs) > 5000, about);
    // Even a settled timeout leaves about a tenth of the elections short, so no single one decides.
    t.true(elections.filter(({ electedMs }) => Number(electedMs) > 250).length >= 2, about);
  },
);
