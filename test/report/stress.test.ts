/** Tests the blocks of the `stress` report. */
import test from 'ava';
import type { Result } from '../../src/lab/result/format/result.js';
import type { RunSeries } from '../../src/lab/result/format/run.js';
import { summarize } from '../../src/lab/result/statistics/statistics.js';
import { unfolded, type Block, type Report } from '../../src/report/blocks.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { curveOf } from '../../src/report/shared.js';
import { renderText } from '../../src/report/render/text.js';
import { cellOf, clientsOf, electionOf, needlessOf, resultOf, runOf, unwon } from './fixture.js';
import { broke, caseOf, idle, led, skipped, sweep } from './stress-cases.js';
import { pageMarkupOf } from './page-text.js';

function blocksOf<K extends Block['type']>(
  { blocks }: Report,
  type: K,
): Extract<Block, { readonly type: K }>[] {
  return unfolded(blocks).filter(
    (block): block is Extract<Block, { readonly type: K }> => block.type === type,
  );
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
  t.deepEqual(rowsOf(contended(), /false elections/u)['burners:4x'], ['2', '70', 'failed', '1', '8', '200']);
  t.true(
    blocksOf(contended(), 'sentence')
      .find(({ tone }) => tone === 'answer')
      ?.text.includes('burners:4x'),
  );
});

test('the longest client wait is shown however short', (t) => {
  const cells = [12, 300].map((ms) => caseOf(`burners:${ms}`, { clients: clientsOf(ms) }));
  const [table] = blocksOf(reportOf(resultOf('stress', cells)), 'table');
  const waits = table?.rows.map((row) => row[table.head.indexOf('max client wait, ms')]);
  t.deepEqual(waits, ['12', '300']);
});

test('each run shows its own longest stall and measured effect', (t) => {
  const runs = [
    runOf({ longestStall: { thread: 'n2', ms: 40 }, evidence: 'first' }),
    runOf({ run: 2, longestStall: { thread: 'n4', ms: 90 }, evidence: 'second' }),
  ];
  const rows = rowsOf(
    reportOf(resultOf('stress', [cellOf({ contention: 'none' }, [], runs)])),
    /longest stall/u,
  );
  t.deepEqual(rows, { 1: ['n2, 40.0 ms', 'first'], 2: ['n4, 90.0 ms', 'second'] });
});

test('false elections are not counted as injected losses, and those of a recovery are named beside them', (t) => {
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
  t.is(rowsOf(report, /^Contention, false elections/u)['burners:4x']?.[0], '2');
  const told = blocksOf(report, 'sentence').map(({ text }) => text);
  t.true(
    told.some((text) => text.startsWith('The recovery after the load had 2 false elections (burners:4x).')),
  );
  t.true(told.some((text) => text.includes('1 of 5')));
  t.true(told.some((text) => text.includes('5 times')));
});

test('contention that had no effect, or was not measured, is not reported as withstood', (t) => {
  const warnings = blocksOf(contended(), 'sentence').filter(({ tone }) => tone === 'warning');
  t.is(warnings.length, 2);
  t.true(warnings.every(({ text }) => text.includes('quota:50/100')));
});

test('a stress run in which every process failed still gets a report', (t) => {
  const failed = runOf({ missing: { type: 'failed', reason: 'no space left' }, heartbeatGaps: null });
  const report = reportOf(resultOf('stress', [cellOf({ contention: 'none' }, [], [failed])]));
  t.true(renderText(report).includes('no space left'));
});

test('causes of false elections are sorted by frequency, with unknown last, unless each election is explained', (t) => {
  const causes = ['unknown', 'unknown', 'flush', 'runQueue', 'runQueue'] as const;
  const cell = cellOf({ contention: 'none' }, causes.map((cause) => needlessOf(cause)), [runOf()]); // prettier-ignore
  const rows = Object.values(rowsOf(reportOf(resultOf('stress', [cell])), /share/u));
  t.deepEqual(rows, [['2', '40 %'], ['1', '20 %'], ['2', '40 %']]); // prettier-ignore
  t.deepEqual(rowsOf(contended(), /share/u), {});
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

test('columns that hold only zeros are left out, except the false elections', (t) => {
  const cell = cellOf({ contention: 'none' }, [], [runOf({ nearMisses: 0, withoutLeaderMs: 0 })]);
  const [table] = blocksOf(reportOf(resultOf('stress', [cell])), 'table');
  t.deepEqual(table?.head, ['Contention', 'false elections', 'max gap, %', 'outcome']);
});

test('the grid has false elections per minute by timeout, and marks what was not tested', (t) => {
  const report = reportOf(resultOf('stress', sweep({ 'disk:20': [broke, {}, idle, skipped] }).toReversed()));
  const [grid] = blocksOf(report, 'grid');
  t.deepEqual(grid?.columns, ['100', '200', '300', '400']);
  const tiles = grid?.rows.find(({ label }) => label === 'disk:20')?.tiles ?? [];
  t.deepEqual(tiles.map(({ value, text }) => [value, text]), [[3, '3 (1)'], [0, '0'], [null, 'not tested'], [null, 'not tested']]); // prettier-ignore
  const text = renderText(report);
  t.regex(text, /^disk:20 +100 +1\b.*\ndisk:20 +200 +0 .*\ndisk:20 +300 +– /mu);
  t.true(text.split('\n').every(({ length }) => length <= 80));
});

function gridFor(variants: readonly Record<string, string | number>[]): string[][] {
  const report = reportOf(resultOf('stress', variants.map((varied) => caseOf('disk:20', {}, varied)))); // prettier-ignore
  return blocksOf(report, 'grid').flatMap(({ columns, rows }) => [
    [...columns],
    rows.map(({ label }) => label),
  ]);
}

test('other options get a grid too, and split the rows of a grid of timeouts', (t) => {
  t.deepEqual(gridFor([{ nodes: 5 }, { nodes: 3 }]), [['3', '5'], ['disk:20']]);
  const crossed = [3, 5].flatMap((nodes) =>
    ['adaptive', 50].map((electionTimeoutMs) => ({ nodes, electionTimeoutMs })),
  );
  t.deepEqual(gridFor(crossed), [['50', 'adaptive'], ['disk:20, nodes=3', 'disk:20, nodes=5']]); // prettier-ignore
  const paired = [50, 100].map((ms) => ({ heartbeatMs: ms / 10, electionTimeoutMs: ms }));
  t.deepEqual(gridFor(paired), [['50', '100'], ['disk:20']]);
});

const zeros = [0, 0, 0];
const series: RunSeries = {
  stepMs: 1000,
  load: { stalled: [0, 100, 0], cpuWait: zeros, throttled: zeros, writing: zeros, mainBusy: zeros },
  gapMs: [30, 160, null],
  sharedGapMs: [30, 160, null],
  timedOutMs: [null, 160, null],
  clientMs: [2, 170, null],
  leader: ['<n1>', null, 'n2'],
};

test('the worst run is charted over time, the other cases are folded, and all are exported', async (t) => {
  const broken = runOf({ run: 2, series, timedOutGaps: 1, heartbeatGaps: summarize([1.07]) });
  const election = needlessOf('eventLoop', { run: 2 });
  const cells = [
    cellOf({ contention: 'none' }, [], [runOf({ series })]),
    cellOf(
      { name: '<b>hog', contention: 'hog:1/2@leader' },
      [election],
      [runOf({ series, timedOutGaps: 0 }), broken],
    ),
  ];
  const report = reportOf(resultOf('stress', cells));
  const open = report.blocks.filter((block) => block.type === 'run');
  t.like(open, [{ title: 'Over time: <b>hog', elections: [election] }]);
  t.is(open.length, 1);
  t.true(rowsOf(report, /max gap/u)['<b>hog']?.includes('107*'));
  const pictures = await renderPictures(report);
  t.deepEqual([...pictures.keys()], ['over-time-b-hog', 'over-time-none']);
  t.regex(pictures.get('over-time-b-hog') ?? '', /a follower timed out.*Client latency/su);
  for (const text of [await pageMarkupOf(report), ...pictures.values()]) t.notRegex(text, /<b>|<n1>|NaN/u);
});

test('a gap above the timeout is named even if the stalled follower did not count it', (t) => {
  const [hidden = '', counted] = [[30, 420, null], series.gapMs].map((sharedGapMs) => {
    const run = runOf({ series: { ...series, sharedGapMs } });
    const report = reportOf(resultOf('stress', [cellOf({ contention: 'hog:400/2000@follower' }, [], [run])]));
    return blocksOf(report, 'table')[0]?.glossary;
  });
  t.regex(hidden, /420 ms \(hog:400\/2000@follower\)/u);
  t.notRegex(counted ?? '', /own stalls/u);
});

test('slowLeaderHandover is suggested only if a loaded leader stays, writes are slow and the rule is off', (t) => {
  for (const [target, leaders, ms, slowLeaderHandover, expected] of [
    ['leader', 'n1 n1 n1', 90, false, true],
    ['n2', 'n1 n2 n2', 90, false, true],
    ['leader', 'n1 n2 n2', 90, false, false],
    ['leader', 'n1 n1 n1', 3, false, false],
    ['leader', 'n1 n1 n1', 90, true, false],
    ['follower', 'n1 n1 n1', 90, false, false],
    ['all', 'n1 n1 n1', 90, false, false],
  ] as const) {
    const contention = `hog:90/100@${target}`;
    const nodes = { leader: ['n1'], n2: ['n2'], follower: ['n2'], all: ['n1', 'n2', 'n3', 'n4', 'n5'] }[
      target
    ];
    const run = runOf({
      ...led(contention, 1, 0, { nodes }),
      series: { ...series, leader: leaders.split(' '), clientMs: [ms, ms, ms] },
    });
    const options = { contention, cluster: { rules: { slowLeaderHandover } } };
    const text = JSON.stringify(reportOf(resultOf('stress', [cellOf(options, [], [run])])).blocks);
    t.is(text.includes('--rule slowLeaderHandover=off,on'), expected, `${target}, ${leaders}, ${ms} ms`);
  }
});

test('regression: a tile of the grid takes its words from the finding', (t) => {
  const died = led('disk:20', 1, 0, { exerted: false, died: 'a process was killed' });
  for (const [sketch, text, about] of [
    [{ elections: [electionOf(140, unwon)] }, 'failed', /elected no leader after any fault/u],
    [{ violations: 1 }, 'failed', /had a safety violation/u],
    [{ ...broke, violations: 1 }, 'failed', /had a safety violation/u],
    [{ ...broke, ...idle, ...died }, 'not tested', /was not tested/u],
  ] as const) {
    const [grid] = blocksOf(reportOf(resultOf('stress', sweep({ 'disk:20': [sketch, {}] }))), 'grid');
    const tile = grid?.rows[0]?.tiles[0];
    t.is(tile?.text, text);
    t.regex(tile?.about ?? '', about);
  }
});

test('regression: the report says why the number of an election can exceed the count of false elections', (t) => {
  const needless = needlessOf('runQueue');
  const noteAfter = (first: typeof needless): string => {
    const report = reportOf(resultOf('stress', [caseOf('burners:4x', { elections: [first, needless] })]));
    return blocksOf(report, 'table').find(({ head }) => head[0] === 'Worst')?.note ?? '';
  };
  for (const other of [electionOf(150), needlessOf('runQueue', { ...unwon, outcome: 'saved' })])
    t.regex(noteAfter(other), /^The numbers count all elections of a case/u);
  t.is(noteAfter(needless), '');
});
