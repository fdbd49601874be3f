/** Tests the blocks of the `stress` report. */
import test from 'ava';
import type { Election } from '../../src/lab/result/election.js';
import type { Result } from '../../src/lab/result/result.js';
import type { Block, Report } from '../../src/report/blocks.js';
import { reportOf } from '../../src/report/report.js';
import { curveOf } from '../../src/report/shared.js';
import { renderText } from '../../src/report/text.js';
import { cellOf, electionOf, needlessOf, resultOf, runOf, unwon } from './fixture.js';

function blocksOf<K extends Block['type']>(
  { blocks }: Report,
  type: K,
): Extract<Block, { readonly type: K }>[] {
  return blocks.filter((block): block is Extract<Block, { readonly type: K }> => block.type === type);
}

/** The cells of a table by the names of its rows. */
function rowsOf(report: Report, head: RegExp): Record<string, readonly string[]> {
  const table = blocksOf(report, 'table').find((each) => head.test(each.head.join(', ')));
  return Object.fromEntries((table?.rows ?? []).map(([name = '', ...cells]) => [name, cells]));
}

const contended = (changes: Partial<Result> = {}): Report =>
  reportOf(
    resultOf(
      'stress',
      [
        cellOf({ contention: 'none' }, [], [runOf(), runOf({ run: 2 })]),
        cellOf(
          { contention: 'burners:4x' },
          [
            needlessOf('runQueue'),
            needlessOf('runQueue', { ...unwon, outcome: 'saved' }),
            needlessOf('unknown', { run: 2, electedMs: 90 }),
          ],
          [
            runOf({ nearMisses: 7, withoutLeaderMs: 120 }),
            runOf({ run: 2, nearMisses: 1, withoutLeaderMs: 80 }),
          ],
        ),
        cellOf(
          { contention: 'quota:50/100' },
          [],
          [runOf({ exerted: false }), runOf({ run: 2, missing: { type: 'skipped', reason: 'no cgroup' } })],
        ),
      ],
      changes,
    ),
  );

test('contention: false elections are counted separately from those that pre-vote prevented', (t) => {
  t.deepEqual(rowsOf(contended(), /near misses/u)['burners:4x'], ['2', '1', '8', '200']);
  t.true(blocksOf(contended(), 'sentence')[0]?.text.includes('burners:4x'));
});

test('the longest wait of a client without an outage is shown as below the timeout, not as zero', (t) => {
  const clients = { sent: 9, acknowledged: 9, outages: 0, outageMs: 0, longestOutageMs: 0 };
  const cells = [clients, { ...clients, outages: 1, outageMs: 300, longestOutageMs: 300 }].map((each, at) =>
    cellOf({ contention: `burners:${at + 1}`, clients: 1 }, [], [runOf({ clients: each })]),
  );
  const rows = Object.values(rowsOf(reportOf(resultOf('stress', cells)), /near misses/u));
  t.deepEqual(rows.map((row) => row.at(-1)), ['<150', '300']); // prettier-ignore
});

test('the thread with the longest stall is named, whether or not a leader was suspected', (t) => {
  const runs = [{ thread: 'n2', ms: 40 }, { thread: 'n4', ms: 90 }].map((longestStall) => runOf({ longestStall })); // prettier-ignore
  const rows = rowsOf(
    reportOf(resultOf('stress', [cellOf({ contention: 'none' }, [], runs)])),
    /longest stall/u,
  );
  t.regex(rows['none']?.[0] ?? '', /^n4\b.*90/u);
});

test('false elections are not counted as injected losses, and every table counts all of them', (t) => {
  const elections = [
    ...[100, 200].flatMap((atMs) => [
      electionOf(160, { atMs }),
      needlessOf('runQueue', { atMs, electedMs: 3 }),
    ]),
    ...[600, 700].flatMap((atMs) => [
      electionOf(170, { atMs }),
      needlessOf('runQueue', { atMs, electedMs: 3 }),
    ]),
    electionOf(0, { ...unwon, atMs: 300, outcome: 'nobody' }),
  ];
  const cell = cellOf({ contention: 'burners:4x', fault: 'crash' }, elections, [runOf({ relievedMs: 500 })]);
  t.deepEqual([cell.summary.electedMs?.p50, cell.summary.recoveredMs?.p50], [160, 170]);
  t.is(curveOf(elections, '').points.length, 4);
  const report = reportOf(resultOf('stress', [cell]));
  t.is(rowsOf(report, /near misses/u)['burners:4x']?.[0], '4');
  t.is(Object.values(rowsOf(report, /share/u))[0]?.[0], '4');
  const told = blocksOf(report, 'sentence').map(({ text }) => text);
  t.true(told.some((text) => text.includes('1 of 5')));
  t.true(told.some((text) => text.includes('(5 times)')));
});

test('contention that had no effect, or was not measured, is not reported as withstood', (t) => {
  const warnings = blocksOf(contended(), 'sentence').filter(({ tone }) => tone === 'warning');
  t.is(warnings.length, 2);
  t.true(warnings.every(({ text }) => text.includes('quota:50/100')));
});

/** Returns the false election charts in a report of these elections. */
function chartsOf(elections: readonly Election[]): string[] {
  const { blocks } = reportOf(resultOf('stress', [cellOf({ contention: 'none' }, elections, [runOf()])]));
  return blocks.flatMap(({ type }) => (type === 'marks' || type === 'bars' ? [type] : []));
}

test('without a false election, there is no chart of times and causes', (t) => {
  t.deepEqual(chartsOf([]), []);
  t.deepEqual(chartsOf([needlessOf('runQueue')]), ['marks', 'bars']);
});

test('a stress run in which every process failed still gets a report', (t) => {
  const failed = runOf({ missing: { type: 'failed', reason: 'no space left' }, heartbeatGaps: null });
  const report = reportOf(resultOf('stress', [cellOf({ contention: 'none' }, [], [failed])]));
  t.true(renderText(report).includes('no space left'));
});

test('causes of false elections are sorted by frequency, with unknown last', (t) => {
  t.deepEqual(Object.values(rowsOf(contended(), /averted by.*share/u)), [['1', '1', '67 %'], ['1', '0', '33 %']]); // prettier-ignore
  const [chart] = blocksOf(contended(), 'bars');
  t.deepEqual(chart?.parts, ['runQueue', 'unknown']);
  t.deepEqual(chart?.bars.map(({ sizes }) => sizes), [[0, 0], [2, 1], [0, 0]]); // prettier-ignore
});

test('two leaders in one term are reported above everything else', (t) => {
  const cell = cellOf({ contention: 'flood:1x' }, [], [runOf({ violations: 1 })]);
  const [first] = reportOf(resultOf('stress', [cell])).blocks;
  t.is(first?.type === 'sentence' && first.tone, 'bad');
});

test('the text of a stress report has no identifiers or formula symbols for options', (t) => {
  // The evidence of the fixture names its cause.
  const text = renderText(contended()).replaceAll(/by (?:runQueue|unknown)/gu, '');
  t.notRegex(text.replaceAll('Node.js', ''), /\b[a-z]+[A-Z]\w*/u);
  t.notRegex(text, /\b[TRhr] \d/u);
});
