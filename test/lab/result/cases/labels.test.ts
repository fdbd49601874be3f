import test from 'ava';
import { compare, compareCases } from '../../../../src/lab/comparison/compare.js';
import { withLabels } from '../../../../src/lab/result/cases/labels.js';
import type { Result } from '../../../../src/lab/result/format/result.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { resolveCells } from '../../../../src/lab/run/options/cells.js';
import { checkResult } from '../../../../src/lab/verdict/check-result.js';
import { comparisonReport } from '../../../../src/report/compare/compare.js';
import { csvOf } from '../../../../src/report/render/csv.js';
import { renderText } from '../../../../src/report/render/text.js';
import { reportOf } from '../../../../src/report/report.js';
import { cellOf, electionOf, resultOf } from '../../../report/fixture.js';

/** Each case takes `stepMs` longer to elect a leader than the one before. */
function sweepOf(options: readonly CellOptions[], stepMs = 100): Result {
  const cells = resolveCells(options).map((cell, at) => {
    const elections = Array.from({ length: 20 }, (_, ms) => electionOf(100 + at * stepMs + ms));
    return { ...cellOf({}, elections), cell };
  });
  return resultOf('bench', cells);
}

const labelsOf = (result: Result): string[] => withLabels(result).cells.map(({ cell }) => cell.name);
const three = { cluster: { nodes: 3 } };
const five = { cluster: { nodes: 5 } };

for (const [what, options, labels] of [
  ['a single case', [three], ['']],
  ['unnamed cases', [three, {}], ['nodes 3', 'nodes 5']],
  ['a named and an unnamed case', [{ name: 'small', ...three }, five], ['small', 'nodes 5']],
  ['an option that one case lacks', [{}, { linkDelay: 5 }], ['linkDelay none', 'linkDelay 5']],
  ['equal cases', [{}, {}], ['case 1', 'case 2']],
  ['a repeated case', [three, five, three], ['nodes 3', 'nodes 5', 'nodes 3 #2']],
  ['a repeated name', [{ name: 'a' }, { name: 'a' }, { name: 'a #2' }], ['a', 'a #3', 'a #2']],
  [
    'a stress test',
    [{ contention: 'none', ...three }, { contention: 'burners:1' }],
    ['none, nodes 3', 'burners:1, nodes 5'],
  ],
] as const)
  test(`labels of ${what}`, (t) => {
    const result = sweepOf(options);
    const before = JSON.stringify(result);
    t.deepEqual(labelsOf(result), [...labels]);
    t.deepEqual(labelsOf(withLabels(result)), [...labels]);
    t.is(JSON.stringify(result), before);
  });

test('a result without `varied` is labelled without the defaults that follow from an option', (t) => {
  const { cells } = sweepOf([{}, { cluster: { electionTimeoutMs: 1000 } }]);
  const released = cells.map((each) => ({ ...each, cell: { ...each.cell, varied: undefined } }));
  t.deepEqual(labelsOf(resultOf('bench', released)), ['electionTimeoutMs 150', 'electionTimeoutMs 1000']);
});

test('regression: the report labels unnamed cases, and the CSV keeps their numbers', (t) => {
  const result = sweepOf([three, five]);
  t.regex(renderText(reportOf(result), { columns: 200 }), /than with nodes=3/u);
  t.regex([...csvOf(result)].join(''), /^case 2,5,/mu);
});

test('regression: a verdict and a comparison name an unnamed case, and `compare` returns it unnamed', (t) => {
  const before = sweepOf([three, five]);
  const after = sweepOf([three, five], 400);
  t.regex(checkResult(after, 'p50=250ms').message, /exceeds the limit of 250 ms \(nodes 5\)/u);
  const text = renderText(comparisonReport(compareCases([before], [after], 0), 0));
  t.regex(text, /\(nodes\s5\)[^]*^nodes 3 /mu);
  t.deepEqual(
    compare(before, after).flatMap(({ a, b }) => [a.cell.name, b.cell.name]),
    ['', '', '', ''],
  );
});

test('regression: two adapters of one name have their own labels, lines and CSV rows', (t) => {
  const { cells } = sweepOf(
    [3, 5, 3, 5].map((nodes) => ({ name: `lock, nodes ${nodes}`, cluster: { nodes } })),
  );
  const system = { name: 'lock', about: '1.0', askEveryMs: 5 };
  const result = resultOf(
    'bench',
    cells.map((each) => ({ ...each, cell: { ...each.cell, system } })),
  );
  t.deepEqual(labelsOf(result), ['lock, nodes 3', 'lock, nodes 5', 'lock #2, nodes 3', 'lock #2, nodes 5']);
  t.like(
    reportOf(result).blocks.find(({ type }) => type === 'trend'),
    { lines: [{ label: 'lock' }, { label: 'lock #2' }] },
  );
  t.regex([...csvOf(result)].join(''), /^"lock #2, nodes 5",/mu);
});
