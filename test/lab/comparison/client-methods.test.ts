/** Compares stress results of the scheduled client with each other, and with one that 0.5.0 wrote. */
import test from 'ava';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import { parseResult } from '../../../src/lab/result/files/read.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import type { Run } from '../../../src/lab/result/format/run.js';
import { csvOf } from '../../../src/report/render/csv.js';
import { readReleased } from '../../released/files.js';

const released = parseResult(readReleased('45807b49/stress.json'), 'stress.json');
const latency = { p50Ms: 2, p99Ms: 5, maxMs: 9 };
const scheduled = { latency, method: { name: 'scheduled', deadlineMs: 10_000 } };

/** Returns the released result with this many equally long runs, whose clients have these figures. */
function withClients(figures: Partial<NonNullable<Run['clients']>>, runs = 3): Result {
  const changed = (run: Run): Run => ({
    ...run,
    durationMs: 2000,
    clients: run.clients && { ...run.clients, ...figures },
  });
  return {
    ...released,
    cells: released.cells.map((each) => ({ ...each, runs: each.runs.slice(0, runs).map(changed) })),
  };
}

/** Returns the figures that regressed, and the types of the problems. */
function findings(a: Result, b: Result): string[] {
  const { cells, problems } = compareCases([a], [b], 0);
  const regressed = cells.flatMap(({ figures }) => figures).filter((each) => each.regressed);
  return [...new Set([...regressed.map(({ figure }) => figure), ...problems.map(({ type }) => type)])];
}

for (const [field, figure] of Object.entries({ p50Ms: 'writeP50', p99Ms: 'writeP99', maxMs: 'writeMax' }))
  test(`${figure} decides between stress results that both have it, and with one run only if far worse`, (t) => {
    const found = [
      { ms: 20, runs: 3 },
      { ms: 20, runs: 1 },
      { ms: 50, runs: 1 },
    ].map(({ ms, runs }) =>
      findings(
        withClients(scheduled, runs),
        withClients({ ...scheduled, latency: { ...latency, [field]: ms } }, runs),
      ),
    );
    t.deepEqual(found, [[figure], ['unjudged'], ['weak', 'unjudged']]);
  });

test('the CSV of a stress result has its write latency, or empty fields for 0.5.0', (t) => {
  const counts = { sent: 200, acknowledged: 199 };
  t.regex([...csvOf(withClients({ ...scheduled, ...counts }))].join(''), /,2,5,9,200,199\b/u);
  t.regex([...csvOf(withClients(counts))].join(''), /,,,,200,199\b/u);
});
