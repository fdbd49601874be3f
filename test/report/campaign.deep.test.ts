/** Tests what reports, limits and comparisons make of the campaign, which is the latency after failure detection. */
import test from 'ava';
import { checkResult, runExperiment } from '../../src/lab.js';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { hasPassed } from '../../src/lab/comparison/outcome.js';
import type { Election } from '../../src/lab/result/format/election.js';
import type { Result } from '../../src/lab/result/format/result.js';
import { verdictOf } from '../../src/report/compare/compare.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, resultOf, unwon } from './fixture.js';
import { electionsWith, sweepOver, textOf } from './sweep-cases.js';
import { pageTextOf } from './page-text.js';

/** Builds elections of five clusters, whose detection varies as much as a real one's. */
function campaigning(ms: number, count = 20): Election[] {
  return electionsWith({ vote: ms - 1 }, count, 15).map((each, at) => ({ ...each, run: 1 + (at % 5) }));
}

const sizes = (ms: number, count?: number): Result =>
  sweepOver({ nodes: [3, 9] }, ({ nodes }) => campaigning(nodes === 9 ? ms : 3, count));

test('regression: a sweep names a difference that only the campaign shows, and calls it no tie', (t) => {
  t.regex(
    textOf(sizes(10)),
    /^Election latency: the campaign takes 7\.0 ms \(CI 7 to 7\) longer with nodes=9 than with nodes=3\.\n/u,
  );
  t.regex(textOf(sizes(3.4, 200)), /^Election latency: the campaign takes 0\.40 ms/u);
  t.regex(textOf(sizes(3.2, 200)), /^Election latency: p50 139 ms, a tie/u);
});

for (const fault of ['crash', 'start', 'transfer', 'shutdown'] as const)
  test(`the reports of the fault ${fault} name the campaign, and failure detection only if there is one`, (t) => {
    const cells = sizes(10).cells.map((each) => ({
      ...each,
      cell: { ...each.cell, fault },
      elections: each.elections.map((election) => ({ ...election, fault })),
    }));
    const single = textOf(resultOf('bench', cells.slice(1)));
    const sweep = textOf(resultOf('bench', cells));
    t.regex(
      pageTextOf(resultOf('bench', cells.slice(1))),
      / takes 135 ms of that, and the campaign 10\.0 ms/u,
    );
    for (const text of [single, sweep]) t.is(/failure detection/iu.test(text), fault === 'crash', text);
  });

test('regression: a limit on the campaign applies to its p50, and fails after a fault without a leader', (t) => {
  t.like(checkResult(sizes(10), 'campaign=7ms'), {
    passed: false,
    message: '✗ Campaign p50 of 10.0 ms exceeds the limit of 7 ms (nodes 9).',
  });
  t.deepEqual(
    ['campaign=15ms,p50=200ms', 'campaign=15ms,p50=100ms'].map(
      (limits) => checkResult(sizes(10), limits).passed,
    ),
    [true, false],
  );
  const lost = Array.from({ length: 21 }, () => electionOf(0, { ...unwon, outcome: 'nobody' }));
  t.regex(
    checkResult(resultOf('bench', [cellOf({}, [...campaigning(3), ...lost])]), 'campaign=1s').message,
    /had a fault without a new leader/u,
  );
});

test('a system has no campaign', (t) => {
  const result = sweepOver({ system: ['etcd'] }, () => campaigning(3));
  t.throws(() => checkResult(result, 'campaign=7ms'), {
    code: 'invalidOption',
    message: /campaign of a system/u,
  });
  t.notRegex(textOf(result), /campaign/u);
});

test('a slower campaign alone passes a comparison, whose headline mentions it', (t) => {
  const comparison = compareCases(
    [resultOf('bench', [cellOf({}, campaigning(3))])],
    [resultOf('bench', [cellOf({}, campaigning(6))])],
    0,
  );
  t.true(hasPassed(comparison));
  t.regex(verdictOf(comparison, 0).text, /its campaign is slower \(p50 6\.0 ms against 3\.0 ms\)/u);
});

test('regression: an option that follows from another makes one sweep, and one line in each chart', async (t) => {
  const result = await runExperiment(
    'bench',
    [100, 200, 400].map((ms) => ({
      engine: 'simulation',
      elections: 20,
      cluster: { seed: 1, heartbeatMs: ms / 10, electionTimeoutMs: ms },
    })),
  );
  t.regex(
    textOf(result),
    /^Election latency: .* with election-timeout=400 ms than with election-timeout=100 ms.*; the heartbeat differs too\./u,
  );
  t.deepEqual(
    reportOf(result).blocks.flatMap((block) =>
      block.type === 'trend' ? [block.lines.map(({ points }) => points.length)] : [],
    ),
    [[3], [3]],
  );
});

test('regression: a sweep does not call another placement the cost of a load', (t) => {
  const result = sweepOver({ contention: ['none', 'stop:50/500@n3'] }, ({ contention }) =>
    campaigning(contention === 'none' ? 3 : 90),
  );
  t.regex(
    textOf(result),
    /^Election latency: p50 .*, but no two of these cases differ only in load\.\n.*\n\nThe run mixes placements/u,
  );
});
