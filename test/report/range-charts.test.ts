/** A chart draws a percentile only if the table of the same figures shows it. */
import test from 'ava';
import { compareCases } from '../../src/lab/comparison/compare.js';
import type { Result } from '../../src/lab/result/format/result.js';
import type { Report } from '../../src/report/blocks.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { drawRanges } from '../../src/report/draw/rows.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, resultOf, throughputOf } from './fixture.js';

/** Returns the percentiles in the legends and tooltips of a report's range charts. */
function drawnPercentiles({ blocks }: Report): string[] {
  const plans = blocks.filter((block) => block.type === 'ranges').map((chart) => drawRanges(chart, 600));
  const texts = plans.flatMap(({ legend, points }) => [JSON.stringify(legend), JSON.stringify(points)]);
  return [...new Set(texts.join().match(/p\d\d(?!, ms)/gu))].toSorted();
}

function written(runs: number): Result {
  const throughput = Array.from({ length: runs }, (_, at) => ({ ...throughputOf(1000 + at), run: at + 1 }));
  return resultOf('bench', [cellOf({ writes: true }, [], [], throughput)]);
}

for (const [counts, expected] of [
  [[6, 6], ['p50']],
  [[29, 60], ['p50']],
  [
    [30, 30],
    ['p50', 'p90'],
  ],
] as const)
  test(`regression: the range chart and the table of ${counts.join(' and ')} elections have the same percentiles`, (t) => {
    const cells = counts.map((length, at) =>
      cellOf(
        { cluster: { nodes: 3 + 2 * at } },
        Array.from({ length }, (_, offset) => electionOf(140 + offset)),
      ),
    );
    const report = reportOf(resultOf('bench', cells));
    const head = report.blocks.find((block) => block.type === 'table')?.head ?? [];
    t.deepEqual(drawnPercentiles(report), [...expected]);
    t.deepEqual(
      head.filter((name) => /^p\d\d$/u.test(name)),
      [...expected],
    );
  });

test('regression: the range chart of a throughput benchmark has the p50 and the p99, as its table', (t) => {
  t.deepEqual(drawnPercentiles(reportOf(written(3))), ['p50', 'p99']);
});

test('regression: the page of a comparison draws no p90 of five runs', (t) => {
  t.deepEqual(drawnPercentiles(comparisonReport(compareCases([written(5)], [written(5)], null), 0)), ['p50']);
});
