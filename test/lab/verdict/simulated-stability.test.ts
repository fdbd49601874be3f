/** Checks what limits, reports, comparisons and the CSV make of a simulation's run without a fault. */
import test from 'ava';
import { compareCases, type Comparison } from '../../../src/lab/comparison/compare.js';
import { hasPassed } from '../../../src/lab/comparison/outcome.js';
import { casesOutsideLayout } from '../../../src/lab/result/cases/layout.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { checkResult } from '../../../src/lab/verdict/check-result.js';
import { describePossibleRegression } from '../../../src/report/compare/possible-regression.js';
import { csvOf } from '../../../src/report/render/csv.js';
import { renderText } from '../../../src/report/render/text.js';
import { reportOf } from '../../../src/report/report.js';
import { kinds, resultWith, simulatedUnder, withLoad } from './kinds.js';

const hourMs = 3_600_000;
const lost = (count: number, ms = hourMs): CellResult => simulatedUnder('hog:~80/~1000@all', count, ms);
const unloaded = { ...kinds.simulation, stability: { durationMs: hourMs, falseElections: 2 } };
const uncounted = { ...lost(0), stability: undefined };
const idle = withLoad(lost(0, 100), { exerted: false });
const compared = (a: CellResult, b: CellResult): Comparison =>
  compareCases([resultWith(a)], [resultWith(b)], 0);
const withOneElection = (of: CellResult): CellResult => ({ ...of, elections: of.elections.slice(0, 1) });

test('a limit on false elections takes its count or rate from the run without a fault', (t) => {
  for (const [measured, limit, passed, words] of [
    [lost(0), '0', true, /0 in 60 minutes .* below 3 per hour/u],
    [lost(3), '2', false, /count of 3 in 60 minutes exceeds/u],
    [lost(3), '3/h', true, /too short to confirm/u],
    [lost(3, hourMs / 2), '5/h', false, /rate of 6 per hour \(3 in 30 minutes\) exceeds/u],
    [lost(3), '1234/h', true, /limit of 1234 per hour\./u],
    [lost(1, 168 * hourMs), '0/min', false, /rate of 0\.000099 per minute/u],
    [unloaded, '1', false, /count of 2/u],
    [unloaded, '1/min', true, /rate of 0\.033 per minute/u],
    [uncounted, '9', false, /was not measured/u],
    [kinds.simulation, '9/h', false, /was not measured/u],
  ] as const) {
    const verdict = checkResult(resultWith(measured), `false-elections=${limit}`);
    t.is(verdict.passed, passed, verdict.message);
    t.regex(verdict.message, words);
  }
});

for (const [what, measured, inReport, inVerdict] of [
  ['pauses all nodes', simulatedUnder('stop:200/1000'), /Pausing all nodes/u, /prove less.*together/u],
  [
    'overlaps itself',
    simulatedUnder('hog:~300/~1000@all'),
    /overlap.*hog:~300\/~1000@current-leader/u,
    /prove less.*together/u,
  ],
  [
    'left the leader',
    withLoad(simulatedUnder('hog:200/1000@leader'), { nodes: ['n1'], othersLedMs: hourMs }),
    /left the leader.*50 %/u,
    /prove less.*left the leader/u,
  ],
  ['hits a follower', simulatedUnder('hog:200/1000@follower'), /load on followers/u, /prove less.*spared/u],
  ['had no effect', idle, /had no effect.*--duration 3s/u, /not met.*no effective contention/u],
] as const)
  test(`the report and the verdict name a simulated load that ${what}`, (t) => {
    for (const result of [resultWith(measured), resultWith(measured, lost(0))]) {
      t.true(reportOf(result).blocks.some((block) => block.type === 'sentence' && inReport.test(block.text)));
      t.regex(checkResult(result, 'false-elections=0').message, inVerdict);
    }
  });

test('regression: a count of 0 under a load without effect bounds no rate', (t) => {
  for (const [cells, bounds] of [
    [[idle], null],
    [[idle, lost(5)], null],
    [[idle, lost(0)], ['rate below 3 per hour']],
  ] as const) {
    const text = renderText(reportOf(resultWith(...cells))).replaceAll('\n', ' ');
    t.deepEqual(text.match(/rate below .*? per hour/gu), bounds, text);
  }
});

test('a comparison judges the rates of false elections, or says why it cannot', (t) => {
  for (const [what, a, b, passes, problem] of [
    ['a higher rate', lost(100), lost(200), false, /^$/u],
    ['one election', withOneElection(lost(100)), withOneElection(lost(200)), false, /^$/u],
    ['an equal rate for longer', lost(100), lost(2400, 24 * hourMs), true, /^$/u],
    ['an equal count in less time', lost(100), lost(100, hourMs / 4), false, /^$/u],
    ['no count', lost(100), uncounted, false, /no rate of false elections in the second/u],
    ['an older baseline', kinds.simulation, lost(0), true, /no rate of false elections in the first/u],
    ['an idle load', lost(100), idle, false, /no effective contention in the second/u],
    ['two idle loads', idle, idle, false, /no effective contention in either/u],
    ['threads', kinds.loadedBench, lost(0), true, /false elections are not compared/u],
  ] as const) {
    const comparison = compared(a, b);
    t.is(hasPassed(comparison), passes, what);
    t.regex(comparison.problems.map(({ text }) => text).join(' '), problem, what);
  }
});

test('a comparison that passes says how many more false elections remain possible', (t) => {
  t.regex(
    describePossibleRegression(compared(lost(0), lost(0))).join(' '),
    /more false elections.*--duration/u,
  );
});

test('a comparison warns of false elections under a simulated load only if the baseline had none', (t) => {
  t.true(compared(lost(0), lost(2)).isSecondUnstable);
  t.false(compared(lost(3), lost(2)).isSecondUnstable);
});

test('the CSV ends with the false elections, which are empty if they were not counted', (t) => {
  const cases = [lost(3, hourMs / 2), lost(0), uncounted].map(withOneElection);
  const lines = [...csvOf(resultWith(...cases))].join('').trim().split('\n');
  t.deepEqual(
    lines.map((line) => line.split(',').slice(-3).join(',')),
    ['stabilityMs,stabilityFalseElections,falseElectionsPerHour', '1800000,3,6', '3600000,0,0', ',,'],
  );
});

test('a simulated load beside a stress test is still shown as a benchmark', (t) => {
  const result = resultWith(kinds.stress, lost(0));
  t.deepEqual(casesOutsideLayout({ ...result, experiment: 'stress' }), result.cells.slice(1));
});
