/** Tests that a failover that has doubled fails a comparison, however wide its confidence interval is. */
import test from 'ava';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import type { Election } from '../../../src/lab/result/format/election.js';
import { comparisonReport } from '../../../src/report/compare/compare.js';
import { renderText } from '../../../src/report/render/text.js';
import { cellOf, electionOf, resultOf } from '../../report/fixture.js';

function comparisonOf(a: readonly Election[], b: readonly Election[], maxRegression = 0) {
  const [first, second] = [a, b].map((elections) => [resultOf('bench', [cellOf({ clients: 1 }, elections)])]);
  return compareCases(first ?? [], second ?? [], maxRegression);
}

const regressedOf = (...sides: Parameters<typeof comparisonOf>): string[] =>
  comparisonOf(...sides).cells.flatMap(({ figures }) =>
    figures.filter(({ regressed }) => regressed).map(({ figure }) => figure),
  );
const timed = (...times: number[]): Election[] => times.map((ms) => electionOf(ms));
const baseline = timed(100, 150, 200);

test('regression: three elections a side fail if their mean and p50 exceed twice the baseline plus 20 ms', (t) => {
  for (const [second, maxRegression, fails] of [
    [timed(200, 321, 442), 0, true],
    [timed(200, 320, 500), 0, false],
    [timed(100, 400, 460), 0, false],
    [timed(200, 400, 600), 1, true],
    [timed(200, 400, 600), 2, false],
  ] as const)
    t.is(
      regressedOf(baseline, second, maxRegression).includes('elected'),
      fails,
      String(second[1]?.electedMs),
    );
  const text = renderText(comparisonReport(comparisonOf(baseline, timed(200, 400, 600)), 0), {
    columns: 200,
  });
  t.regex(text, /^The second result is slower to elect a leader\..*more than doubled.*mean .* doubled$/msu);
});

const withFigures = (factor: number): Election[] =>
  baseline.map((each, at) => ({
    ...each,
    outageMs: factor * 100 * (at + 1),
    rounds: factor * 20 * (at + 1),
  }));

test("the rule covers the clients' outage, and no phase or count", (t) => {
  t.deepEqual(regressedOf(withFigures(1), withFigures(3)), ['outage']);
});
