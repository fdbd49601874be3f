/** Tests the blocks of the `stress` report. */
import test from 'ava';
import type { CellResult, Result } from '../../src/lab/result/result.js';
import type { Run, RunSeries } from '../../src/lab/result/run.js';
import { summarize } from '../../src/lab/result/statistics.js';
import { unfolded, type Block, type Report } from '../../src/report/blocks.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { curveOf } from '../../src/report/shared.js';
import { renderText } from '../../src/report/render/text.js';
import { cellOf, electionOf, needlessOf, resultOf, runOf, unwon } from './fixture.js';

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
  t.deepEqual(rowsOf(contended(), /false elections/u)['burners:4x'], ['2', '1', '', '200']);
  t.deepEqual(rowsOf(contended(), /near misses/u)['burners:4x'], ['8']);
  t.true(blocksOf(contended(), 'sentence')[0]?.text.includes('burners:4x'));
});

test('the longest client wait is shown however short, and as below the timeout in earlier results', (t) => {
  const clients = { sent: 9, acknowledged: 9, outages: 0, outageMs: 0, longestOutageMs: 0 };
  const all = [clients, { ...clients, longestOutageMs: 300 }, { ...clients, longestWaitMs: 12 }];
  const cells = all.map((each, at) =>
    cellOf({ contention: `burners:${at + 1}`, clients: 1 }, [], [runOf({ clients: each })]),
  );
  const rows = Object.values(rowsOf(reportOf(resultOf('stress', cells)), /client wait/u));
  t.deepEqual(rows.map((row) => row[1]), ['<150', '300', '12']); // prettier-ignore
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
  t.is(rowsOf(report, /false elections/u)['burners:4x']?.[0], '4');
  const told = blocksOf(report, 'sentence').map(({ text }) => text);
  t.true(told.some((text) => text.includes('suspected 4 times')));
  t.true(told.some((text) => text.includes('1 of 5')));
  t.true(told.some((text) => text.includes('(5 times)')));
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

function headlineOf(report: Report): string {
  return blocksOf(report, 'sentence').find(({ tone }) => tone === 'answer')?.text ?? '';
}

/** The runs of a case for each letter: it held, broke, had no effect, was skipped, or failed in one of two runs. */
const outcomes: Readonly<Record<string, readonly Run[]>> = {
  h: [runOf()],
  b: [runOf()],
  i: [runOf({ exerted: false })],
  s: [runOf({ missing: { type: 'skipped', reason: 'no cgroup' } })],
  f: [runOf(), runOf({ run: 2, missing: { type: 'failed', reason: 'out of memory' } })],
};

function caseOf(contention: string, letter: string, varied: CellResult['cell']['varied'] = {}): CellResult {
  const name = [contention, ...Object.values(varied)].join(', ');
  const of = cellOf({ name, contention }, letter === 'b' ? [needlessOf('runQueue')] : [], outcomes[letter]);
  return { ...of, cell: { ...of.cell, varied: { contention, ...varied } } };
}

function headlineFor(letters: string): string {
  const cells = [...letters].map((letter, at) => caseOf(`burners:${at + 1}`, letter));
  return headlineOf(reportOf(resultOf('stress', [caseOf('none', 'h'), ...cells])));
}

test('the headline claims no false elections only for loads that were fully tested', (t) => {
  t.is(headlineFor('h'), 'No false elections under burners:1.');
  for (const letter of 'isf') {
    t.is(headlineFor(letter), 'Inconclusive; not fully tested: burners:1.');
    t.is(headlineFor(`h${letter}`), 'No false elections under burners:1; not fully tested: burners:2.');
  }
});

test('columns that hold only zeros are left out, except the false elections', (t) => {
  const cell = cellOf({ contention: 'none' }, [], [runOf({ nearMisses: 0, withoutLeaderMs: 0 })]);
  const [table] = blocksOf(reportOf(resultOf('stress', [cell])), 'table');
  t.deepEqual(table?.head, ['Contention', 'false elections', 'max gap, %']);
});

/** Reports the timeouts 25, 50, 100 and 200 ms, given in reverse, under a load. A space is a case without data. */
function sweepOf(letters: string, changes: Partial<Result> = {}, contention = 'disk:20'): Report {
  const cells = [25, 50, 100, 200].flatMap((electionTimeoutMs, at) => [
    caseOf('none', 'h', { electionTimeoutMs }),
    caseOf(contention, letters[at] ?? '', { electionTimeoutMs }),
  ]);
  return reportOf(resultOf('stress', cells.toReversed(), changes));
}

test('a timeout held only if it and all larger ones ran under their load without a false election', (t) => {
  for (const [letters, expected] of [
    ['hhhh', /stable timeout under disk:20 is 25 ms/u],
    ['bbhh', /stable timeout under disk:20 is 100 ms/u],
    ['hbhh', /stable timeout under disk:20 is 100 ms/u],
    ['hhsh', /stable timeout under disk:20 is 200 ms/u],
    ['hfhh', /stable timeout under disk:20 is 100 ms/u],
    ['ihhh', /stable timeout under disk:20 is 50 ms/u],
    ['hhhb', /^No timeout is confirmed under disk:20: 200 ms still had 1 false election/u],
    ['ssss', /^Inconclusive; not fully tested: 4 cases/u],
    ['iiii', /^Inconclusive; not fully tested: 4 cases/u],
    ['bhii', /^No timeout is confirmed under disk:20: 200 ms was not fully tested/u],
  ] as const)
    t.regex(headlineOf(sweepOf(letters)), expected, letters);
  t.regex(headlineOf(sweepOf('bhh ', { complete: false })), /^No timeout is confirmed/u);
});

test('the grid has false elections per minute by timeout, and marks what was not tested', (t) => {
  const report = sweepOf('bhis');
  const [grid] = blocksOf(report, 'grid');
  t.deepEqual(grid?.columns, ['25', '50', '100', '200']);
  const tiles = grid?.rows.find(({ label }) => label === 'disk:20')?.tiles ?? [];
  t.deepEqual(tiles.map(({ value, text }) => [value, text]), [[3, '3'], [0, '0'], [null, '0*'], [null, '–']]); // prettier-ignore
  const text = renderText(report);
  t.regex(text, /^disk:20 +25 +1\b.*\ndisk:20 +50 +0 .*\ndisk:20 +100 +– /mu);
  t.true(text.split('\n').every(({ length }) => length <= 80));
  t.regex(text.replaceAll('\n', ' '), /in 20 s, its rate is below 9 per minute.*1 per hour/u);
});

test('a timeout holds under a quota that the cluster never used up, and the report says so', (t) => {
  const report = sweepOf('iiii', {}, 'quota:50');
  t.regex(headlineOf(report), /stable timeout under quota:50 is 25 ms/u);
  t.regex(renderText(report, { columns: 1000 }), /in 4 of 4 runs.*--contention quota:50@all\+burners:1@all/u);
});

function gridFor(variants: readonly Record<string, string | number>[]): string[][] {
  const report = reportOf(resultOf('stress', variants.map((varied) => caseOf('disk:20', 'h', varied)))); // prettier-ignore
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
  t.deepEqual(gridFor(crossed), [['50', 'adaptive'], ['disk:20, nodes 3', 'disk:20, nodes 5']]); // prettier-ignore
  const paired = [50, 100].map((ms) => ({ heartbeatMs: ms / 10, electionTimeoutMs: ms }));
  t.deepEqual(gridFor(paired), [['50', '100'], ['disk:20']]);
});

const idle = [0, 0, 0];
const series: RunSeries = {
  stepMs: 1000,
  load: { stalled: [0, 100, 0], cpuWait: idle, throttled: idle, writing: idle, mainBusy: idle },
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
  for (const text of [await renderPage(report), ...pictures.values()]) t.notRegex(text, /<b>|<n1>|NaN/u);
});

test('a gap above the timeout is named even if the stalled follower did not count it', (t) => {
  const [hidden = '', counted] = [[30, 420, null], series.gapMs].map((sharedGapMs) => {
    const run = runOf({ series: { ...series, sharedGapMs } });
    const report = reportOf(resultOf('stress', [cellOf({ contention: 'hog:400/2000@follower' }, [], [run])]));
    return blocksOf(report, 'table')[0]?.note;
  });
  t.regex(hidden, /420 ms \(hog:400\/2000@follower\)/u);
  t.notRegex(counted ?? '', /own stalls/u);
});

function withGap(of: CellResult, share: number): CellResult {
  return { ...of, runs: [runOf({ heartbeatGaps: summarize([0.2, share]) })] };
}

test('regression: a timeout is not stable if a heartbeat gap came close to it', (t) => {
  const gridWith = (...loads: (readonly number[])[]): Report => {
    const cells = loads.flatMap((shares, load) =>
      shares.map((share, at) =>
        withGap(
          caseOf(`burners:${load + 1}`, share > 1 ? 'b' : 'h', { electionTimeoutMs: 25 * 2 ** at }),
          share,
        ),
      ),
    );
    return reportOf(resultOf('stress', cells));
  };
  t.regex(textOf(gridWith([1.2, 0.98, 0.5])), /is 100 ms .*\n\nA timeout of 50 ms had no margin, .* 98 % /u);
  t.notRegex(textOf(gridWith([1.2, 0.79, 0.5])), /margin/u);
  t.regex(textOf(gridWith([1.2, 0.5, 0.9])), /^No timeout is confirmed.*100 ms had no margin/u);
  t.regex(textOf(gridWith([0.99, 0.5], [1.2, 0.85], [0.5, 0.3])), /50 ms had no margin, .* 85 % /u);
  t.regex(textOf(reportOf(resultOf('stress', [withGap(caseOf('burners:1', 'h'), 0.98)]))), /margin .* 98 %/u);
});

function textOf(report: Report): string {
  return renderText(report, { columns: 1000 });
}

type Served = readonly [letter: string, longestWaitMs: number, acknowledgedOf1000: number];

function servedCase(
  load: string,
  [letter, longestWaitMs, acknowledged]: Served,
  varied: CellResult['cell']['varied'],
): CellResult {
  const of = caseOf(load, letter, varied);
  const clients = { sent: 1000, acknowledged, outages: 0, outageMs: 0, longestOutageMs: 0, longestWaitMs };
  return { ...of, runs: of.runs.map((run) => ({ ...run, clients })) };
}

/** Reports the timeouts 50 and 300 ms under each load. */
function servedSweep(loads: readonly string[], short: Served, long: Served): Report {
  const cells = loads.flatMap((load) => [
    servedCase(load, short, { electionTimeoutMs: 50 }),
    servedCase(load, long, { electionTimeoutMs: 300 }),
  ]);
  return reportOf(resultOf('stress', cells));
}

const verdicts: readonly (readonly [Served, Served, RegExp])[] = [
  [['b', 120, 980], ['h', 2873, 140], /with 50 ms \(1 false election, .* 120 ms, 98 % .*\) than with 300 ms \(0, 2,?873 ms, 14 %\)/u],
  [['b', 70, 990], ['h', 400, 1000], /better.* with 50 ms/u],
  [['b', 70, 500], ['h', 400, 1000], /is 300 ms, but writes were slow/u],
  [['h', 2873, 990], ['h', 2900, 990], /is 50 ms, but writes were slow .*2,?873 ms, 99 %/u],
  [['h', 900, 600], ['h', 20, 1000], /better.* with 300 ms/u],
  [['b', 20, 1000], ['h', 60, 999], /stable timeout .* is 300 ms \(0 false elections, .* 60.0 ms, 99.9 %/u],
  [['i', 5, 1000], ['h', 900, 0], /is 300 ms, but writes failed .* 0 % of writes/u],
  [['b', 300, 900], ['b', 400, 900], /^No timeout is confirmed.* 400 ms, 90 %/u],
]; // prettier-ignore

test('regression: the verdict of a sweep weighs false elections against what clients got', (t) => {
  for (const [short, long, expected] of verdicts)
    t.regex(headlineOf(servedSweep(['disk:20'], short, long)), expected);
});

test('a sweep has a headline of one sentence in two lines, one table, and one definition of a false election', (t) => {
  const combined = 'hog:100/500@current-leader+disk:200/1000@current-leader+memory:200@leader';
  for (const loads of [
    ['none'],
    [combined],
    [`stop:400/2000+${combined}`],
    [combined, 'disk:20', 'stop:1/2'],
  ])
    for (const [short, long] of verdicts) {
      const report = servedSweep(loads, short, long);
      t.regex(renderText(report), /^.+\n(?:.+\n)?\n/u);
      t.notRegex(headlineOf(report), /\. /u);
      t.is(renderText(report).match(/^─+$/gmu)?.length, 1);
      t.is(JSON.stringify(report.blocks).match(/with no fault injected/gu)?.length, 1);
    }
});

test('the verdict of a sweep of a rule names the value that served clients better', (t) => {
  const cells = [
    servedCase('disk:20', ['h', 900, 400], { slowLeaderHandover: false }),
    servedCase('disk:20', ['h', 200, 950], { slowLeaderHandover: true }),
  ];
  t.regex(headlineOf(reportOf(resultOf('stress', cells))), /with slow leader handover on \(0 false.* 95 %/u);
});

test('regression: a pause of all nodes confirms no timeout, and the report names the load that does', (t) => {
  const quiet: Served = ['h', 20, 1000];
  for (const [load, perNode] of [
    ['stop:400/2000', 'stop:400/2000@current-leader'],
    ['freeze:400/2000', 'stop:400/2000@current-leader'],
    ['realtime:400/1000', 'stop:400/1000@current-leader'],
    ['quota:50@pod', 'quota:50@all'],
    ['burners:2+quota:50+disk:20', 'burners:2@all+quota:50@all+disk:20'],
  ] as const) {
    const report = servedSweep([load], quiet, quiet);
    t.regex(headlineOf(report), /^No timeout is confirmed, because .* paused all nodes together/u);
    t.true(textOf(report).includes(`\`--contention ${perNode}\`. \`advise\``), load);
    t.notRegex(textOf(report), /confidence/u);
    t.regex(headlineOf(reportOf(resultOf('stress', [caseOf(load, 'h')]))), /paused together/u);
    t.regex(headlineOf(servedSweep([load, 'disk:5'], quiet, quiet)), /timeout under disk:5 is 50 ms/u);
  }
  t.notRegex(
    textOf(servedSweep(['hog:400/2000@leader', 'hog:400/2000@all', 'main:400/2000'], quiet, quiet)),
    /together/u,
  );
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
    const run = runOf({ series: { ...series, leader: leaders.split(' '), clientMs: [ms, ms, ms] } });
    const options = { contention: `hog:90/100@${target}`, cluster: { rules: { slowLeaderHandover } } };
    const text = textOf(reportOf(resultOf('stress', [cellOf(options, [], [run])])));
    t.is(text.includes('--rule slowLeaderHandover=off,on'), expected, `${target}, ${leaders}, ${ms} ms`);
  }
});

test('a sweep warns if its control had false elections', (t) => {
  const cells = [50, 300].flatMap((electionTimeoutMs) => [
    caseOf('none', 'b', { electionTimeoutMs }),
    caseOf('disk:20', 'h', { electionTimeoutMs }),
  ]);
  t.regex(textOf(reportOf(resultOf('stress', cells))), /control without contention had 2 false elections/u);
  t.regex(textOf(reportOf(resultOf('stress', cells))), /^No timeout is confirmed/u);
  t.notRegex(textOf(sweepOf('bhhh')), /control/u);
});
