/** Compares stress results of the scheduled client with each other, and with one that 0.5.0 wrote. */
import test from 'ava';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import { parseResult } from '../../../src/lab/result/read.js';
import type { Result } from '../../../src/lab/result/result.js';
import type { Run } from '../../../src/lab/result/run.js';
import { comparisonReport } from '../../../src/report/compare/compare.js';
import { csvOf } from '../../../src/report/render/csv.js';
import { renderMarkdown } from '../../../src/report/render/markdown.js';
import { setupDifferences } from '../../../src/report/compare/setup-differences.js';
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

function twoWaitsOf(ms: number): Partial<NonNullable<Run['clients']>> {
  return { outages: 2, outageMs: 2 * ms, longestWaitMs: ms };
}

/** Returns the figures that regressed, and the types of the problems. */
function findings(a: Result, b: Result): string[] {
  const { cells, problems } = compareCases([a], [b], 0);
  const regressed = cells.flatMap(({ figures }) => figures).filter((each) => each.regressed);
  return [...new Set([...regressed.map(({ figure }) => figure), ...problems.map(({ type }) => type)])];
}

test('against a stress result of 0.5.0, compare names the client method and leaves out the write latency', (t) => {
  const now = withClients(scheduled);
  t.deepEqual([findings(released, now), findings(now, released)], [[], []]);
  const text = renderMarkdown(
    comparisonReport(compareCases([released], [now], 0), 0, setupDifferences([released], [now])),
  );
  t.regex(text, /Different clients[^]*client method \| one try per write \| scheduled, 10 s deadline/u);
  t.notRegex(text, /write latency p99/u);
  t.false(setupDifferences([now], [now]).some(({ name }) => name === 'client method'));
});

test('client waits decide across client methods, beyond what the method alone explains', (t) => {
  const now = (ms: number): Result => withClients({ ...scheduled, ...twoWaitsOf(ms) });
  const before = withClients(twoWaitsOf(400));
  t.deepEqual(findings(before, now(425)), ['note']);
  t.deepEqual(findings(before, now(435)), ['unserved', 'longestWait']);
  t.deepEqual(findings(now(400), now(425)), ['unserved', 'longestWait']);
  t.deepEqual(findings(before, withClients(twoWaitsOf(425))), ['unserved', 'longestWait']);
});

test('waits that only just became outages are no regression across client methods', (t) => {
  const before = withClients({ outages: 0, outageMs: 0, longestWaitMs: 145 });
  t.deepEqual(findings(before, withClients({ ...scheduled, ...twoWaitsOf(160) })), ['note']);
  t.deepEqual(findings(before, withClients({ ...scheduled, ...twoWaitsOf(200) })), [
    'unserved',
    'longestWait',
  ]);
});

function underQuota(result: Result, contention = 'quota:20'): Result {
  const cells = result.cells.slice(-1).map((each) => ({ ...each, cell: { ...each.cell, contention } }));
  return { ...result, cells };
}

test('regression: under a quota, the writes that the released client omitted explain longer waits', (t) => {
  const before = withClients({ sent: 100, outages: 0, outageMs: 0, longestWaitMs: 130 });
  const now = (ms: number): Result => withClients({ ...scheduled, sent: 200, ...twoWaitsOf(ms) });
  t.deepEqual(findings(underQuota(before), underQuota(now(250))), ['note']);
  t.deepEqual(findings(underQuota(before), underQuota(now(600))), ['unserved', 'longestWait']);
  t.deepEqual(findings(before, now(250)), ['unserved', 'longestWait']);
});

test('regression: a quota on single nodes does not throttle the client, and so excuses no longer wait', (t) => {
  const before = withClients({ sent: 100, outages: 0, outageMs: 0, longestWaitMs: 130 });
  const now = withClients({ ...scheduled, sent: 200, ...twoWaitsOf(250) });
  for (const load of ['quota:20@all', 'quota:20@leader+main:100/200'])
    t.deepEqual(findings(underQuota(before, load), underQuota(now, load)), ['unserved', 'longestWait']);
});

for (const runs of [1, 3])
  test(`regression: compare names a case that passes only because the clients differ, with ${runs} per side`, (t) => {
    const before = withClients({ sent: 50, outages: 0, outageMs: 0, longestWaitMs: 130 }, runs);
    const now = withClients({ ...scheduled, sent: 200, ...twoWaitsOf(500) }, runs);
    const { problems } = compareCases([underQuota(before)], [underQuota(now)], 0);
    t.like(problems, [{ type: 'note' }]);
    t.regex(problems[0]?.text ?? '', /longer client waits.*measure the older result again/u);
  });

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
    t.deepEqual(found, [[figure], [], ['weak']]);
  });

test('the CSV of a stress result has its write latency, or empty fields for 0.5.0', (t) => {
  const counts = { sent: 200, acknowledged: 199 };
  t.regex([...csvOf(withClients({ ...scheduled, ...counts }))].join(''), /,2,5,9,200,199\b/u);
  t.regex([...csvOf(withClients(counts))].join(''), /,,,,200,199\b/u);
});

test('one round with another client method widens the interval of all rounds', (t) => {
  const [before, after] = [400, 425].map((ms) => withClients({ ...scheduled, ...twoWaitsOf(ms) })) as [
    Result,
    Result,
  ];
  const { cells } = compareCases([withClients(twoWaitsOf(400)), before], [after, after], 0);
  t.false(cells.some(({ figures }) => figures.some(({ regressed }) => regressed)));
});
