/** Tests the comparison of two results: first their settings and machines, then their figures. */
import test from 'ava';
import { compareCases } from '../../src/lab/comparison/compare.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import type { Election } from '../../src/lab/result/format/election.js';
import type { Result } from '../../src/lab/result/format/result.js';
import type { Report } from '../../src/report/blocks.js';
import { setupDifferences } from '../../src/report/compare/setup-differences.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { renderMarkdown } from '../../src/report/render/markdown.js';
import { renderText } from '../../src/report/render/text.js';
import { cellOf, electionOf, resultOf, unwon } from './fixture.js';

const times = [150, 151, 152, 153];

function benchOf(options: CellOptions, changes: Partial<Result> = {}, lateMs = 0): Result {
  const elections = times.map((ms) => electionOf(ms, { lateMs: { host: lateMs } }));
  return resultOf('bench', [cellOf(options, elections)], changes);
}

function reportOf(a: Result, b: Result): Report {
  return comparisonReport(compareCases([a], [b], 0), 0, setupDifferences([a], [b]));
}

/** Returns the rows of the table of differences. */
function differing(a: Result, b: Result): readonly (readonly string[])[] {
  const tables = reportOf(a, b).blocks.filter((block) => block.type === 'table');
  return tables.find(({ head }) => head[0] === 'Differences in setup')?.rows ?? [];
}

test('results with the same setup have no table of differences', (t) => {
  t.deepEqual(differing(benchOf({}), benchOf({ cluster: { seed: 8 }, elections: 3 })), []);
});

test('differences in conditions, machine, version and disturbance are listed', (t) => {
  const { machine } = benchOf({});
  t.deepEqual(
    differing(
      benchOf({ cluster: { nodes: 3 }, linkDelay: { type: 'fixed', ms: 5 } }),
      benchOf(
        { fault: 'cut-in', cluster: { rules: { preVote: false } } },
        { version: '2.1.0', complete: false, machine: { ...machine, cores: 64, busy: 0.5 } },
        30,
      ),
    ),
    [
      ['electorate version', '2.0.0', '2.1.0'],
      ['ended early', 'no', 'yes'],
      ['cores', '2', '64'],
      ['CPU used by other programs', '0 %', '50 %'],
      ['fault', 'crash', 'cut-in'],
      ['link delay', 'fixed, 5 ms', 'none'],
      ['nodes', '3', '5'],
      ['pre vote', 'on', 'off'],
      ['elections affected by machine stalls', '0 %', '100 %'],
    ],
  );
  t.deepEqual(differing(benchOf({}), benchOf({ engine: 'simulation' }))[0], ['engine', 'threads', 'simulation']); // prettier-ignore
});

test('loss that only one side has is a difference in setup', (t) => {
  t.deepEqual(differing(benchOf({}), benchOf({ linkLoss: 0.1 })), [['link loss', '0 %', '10 %']]);
});

test('a result is not called faster if more of its faults got no leader', (t) => {
  const elections = [
    ...[50, 51, 52, 53, 54, 55].map((ms) => electionOf(ms)),
    electionOf(0, { ...unwon, outcome: 'nobody' }),
  ];
  const { blocks } = reportOf(benchOf({}), resultOf('bench', [cellOf({}, elections)]));
  t.like(
    blocks.find(({ type }) => type === 'sentence'),
    { tone: 'warning' },
  );
});

test('too little data on one side is reported instead of a verdict', (t) => {
  const [one] = benchOf({}).cells;
  const few = resultOf('bench', [cellOf({}, one?.elections.slice(0, 1) ?? [])]);
  t.regex(renderText(reportOf(few, benchOf({}))), /^No figure could be judged.*Not judged.*does not pass/su);
});

test('Markdown has the same tables, and no name becomes markup in it', (t) => {
  const name = '<b>|@all `x`';
  const text = renderMarkdown(reportOf(benchOf({ name }), benchOf({ name, fault: 'hang' })));
  t.true(text.includes('| Differences in setup | first | second |\n| --- | --- | --- |\n'));
  t.true(text.includes(String.raw`### \<b\>\|@<!-- -->all \`x\``));
});

test('regression: a difference whose values vary between turns or cases has one row', (t) => {
  const turns = ['a', 'b'].map((name) => benchOf({ name }));
  const slower = turns.map((turn, at) => ({
    ...turn,
    cells: turn.cells.map((each) => ({ ...each, costs: { ...each.costs, message: [100 + at] } })),
  }));
  const [first, second] = [turns, slower].map((results) =>
    resultOf(
      'bench',
      results.flatMap(({ cells }) => cells),
    ),
  ) as [Result, Result];
  for (const rows of [setupDifferences(turns, slower), setupDifferences([first], [second])])
    t.deepEqual(rows, [{ name: 'message latency', first: '0.10 ms', second: '100 ms; 101 ms' }]);
});

function late(lateMs: Election['lateMs']): Result {
  const elections = times.map((ms) => electionOf(ms, { lateMs }));
  return resultOf('bench', [cellOf({}, elections)]);
}

test('regression: the share and the count of stalled elections agree, also over several turns', (t) => {
  const a = [late({}), late({})];
  const b = [late({ router: 30 }), late({ host: 30 })];
  const text = renderMarkdown(comparisonReport(compareCases(a, b, 0), 0, setupDifferences(a, b)));
  t.regex(text, /machine stalls \| 0 % \| 50 % \|/u);
  t.regex(text, /affected 0 of the first result's elections and 4 of the second's/u);
});

function sweepOf(...addedMs: readonly number[]): Result {
  const cells = addedMs.map((added, at) =>
    cellOf(
      { name: `case ${at}` },
      times.map((ms) => electionOf(ms + added)),
    ),
  );
  return resultOf('bench', cells);
}

test('several cases share one table, which has further figures only for a case that changed', (t) => {
  const text = renderText(reportOf(sweepOf(0, 0, 0), sweepOf(0, 0, 500)));
  t.regex(text, /^The second result is slower/u);
  t.is(text.match(/^─/gmu)?.length, 1);
  t.regex(text, /election latency, mean:\ncase 0 .*\ncase 1 .*\ncase 2 .*worse\n/u);
  t.regex(text, /until first commit, mean:\ncase 2 .*worse\n/u);
});

test('the page overlays both distributions of each case', (t) => {
  const charts = reportOf(sweepOf(0, 10), sweepOf(20, 30)).blocks.filter((block) => block.type === 'lines');
  t.deepEqual(
    charts
      .filter(({ title }) => title.includes('election latency'))
      .map(({ lines }) => lines.map(({ label, points }) => `${label} ${points[0]?.[0]}`).join()),
    ['first 150,second 170', 'first 160,second 180'],
  );
});
