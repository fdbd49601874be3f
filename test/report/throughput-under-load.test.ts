/** Tests the report and the verdict of `bench --writes --contention`. */
import test from 'ava';
import { checkResult } from '../../src/lab/verdict/check-result.js';
import type { Throughput } from '../../src/lab/result/format/result.js';
import type { Run } from '../../src/lab/result/format/run.js';
import { resolveCell } from '../../src/lab/run/options/cell.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, resultOf, runOf, throughputOf } from './fixture.js';

function caseOf(
  contention: string,
  perSecond: number,
  run: Partial<Run> = {},
  more: Partial<Throughput> = {},
) {
  const numbers = [1, 2, 3, 4, 5, 6, 7, 8];
  const measured = cellOf(
    { writes: true, contention, runs: numbers.length },
    [],
    numbers.map((number) => runOf({ run: number, ...run })),
    numbers.map((number) => ({ ...throughputOf(perSecond + number), run: number, ...more })),
  );
  return { ...measured, cell: { ...measured.cell, varied: { contention } } };
}

const textOf = (...cases: ReturnType<typeof caseOf>[]) =>
  renderText(reportOf(resultOf('bench', cases))).replaceAll(/\s+/gu, ' ');

test('the report of throughput under loads compares each with none, and charts them', (t) => {
  const cases = [caseOf('none', 10_000), caseOf('burners:4x', 4000), caseOf('burners:16x', 1000)];
  t.regex(
    textOf(...cases),
    /"burners:4x" has 40 ?% of the throughput, [\d.]+ times the write p50 and [\d.]+ times the p99\./u,
  );
  const titles = reportOf(resultOf('bench', cases)).blocks.flatMap((block) =>
    block.type === 'trend' ? block.title : [],
  );
  t.deepEqual(titles, ['Write throughput by load', 'Write latency by load']);
  t.true(checkResult(resultOf('bench', cases), 'false-elections=0').passed);
});

test('throughput under a load counts false elections, and is not called disturbed by its own pauses', (t) => {
  const measured = caseOf('stop:400/2000', 4000, {}, { newTerms: 1, longestStallMs: 1900 });
  t.is(measured.summary.falseElections, 8);
  const { passed, findings } = checkResult(resultOf('bench', [measured]), 'false-elections=0');
  t.deepEqual(
    [passed, findings.map(({ type }) => type).filter((type) => type !== 'sharedPause')],
    [false, ['unstable']],
  );
});

test('throughput under a load without an effect says so, and passes no check', (t) => {
  const measured = caseOf('burners:1', 10_000, { exerted: false });
  t.regex(textOf(measured), /burners:1 was too light/u);
  t.false(checkResult(resultOf('bench', [measured])).passed);
});

test('each phase of a throughput run lasts whole periods of its load', (t) => {
  for (const [contention, durationMs, expectedMs] of [
    ['burners:2', 1500, 1500],
    ['hog:100/500@leader', undefined, 2000],
    ['stop:400/3000', 1000, 3000],
    ['main:1/100+stop:400/1500', undefined, 3000],
  ] as const)
    t.is(resolveCell({ writes: true, contention, durationMs }).durationMs, expectedMs, contention);
});
