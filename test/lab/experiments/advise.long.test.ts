import test from 'ava';
import { adviseTimeouts } from '../../../src/lab/experiments/advise.js';
import { reportOf } from '../../../src/report/report.js';
import { renderText } from '../../../src/report/render/text.js';

test.serial('advice under contention covers the stalls of the load, and is validated under it', async (t) => {
  const contention = 'hog:40/200@current-leader';
  const options = {
    nodes: 3,
    store: 'memory',
    watchMs: 1500,
    elections: 2,
    falseElectionsPerHour: 3600,
  } as const;
  const result = await adviseTimeouts({
    ...options,
    contention,
    roundTripMs: 0.2,
    flushMs: 0.1,
    engine: 'threads',
  });
  t.true((result.advice?.electionTimeoutMs ?? 0) > 40);
  const loaded = result.cells.filter(({ cell }) => cell.contention === contention);
  t.deepEqual(loaded.map(({ cell }) => cell.name), ['stalls', 'tried', 'left alone']); // prettier-ignore
  t.regex(renderText(reportOf(result), { columns: 300 }), /Tested under hog:40\/200@current-leader/u);
});

test.serial('regression: advice outlasts the measured stalls of a disk', async (t) => {
  const contention = 'disk:1000/1500@current-leader';
  const result = await adviseTimeouts({ nodes: 3, contention, roundTripMs: 1, watchMs: 3000, seed: 1 });
  const { electionTimeoutMs = 0, heartbeatMs = 0, holds } = result.advice ?? {};
  // A leader still sends heartbeats during the first timeout of a write.
  t.true(2 * electionTimeoutMs - heartbeatMs >= 1000, `${electionTimeoutMs} ms`);
  t.true(holds);
  t.like(result.cells[0]?.cell, { name: 'messages and writes', contention: null });
  t.true(result.cells.flatMap(({ runs }) => runs).some(({ longestWriteMs = 0 }) => longestWriteMs > 500));
  t.regex(renderText(reportOf(result), { columns: 300 }), /stalls a node or its disk for up to \d{4} ms/u);
});
