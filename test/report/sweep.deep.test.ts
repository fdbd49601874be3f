/** Tests the report and the CSV of a sweep, and the verdict of limits. */
import test from 'ava';
import type { Election } from '../../src/lab/result/format/election.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { resolveCells } from '../../src/lab/run/options/cells.js';
import { checkLimits } from '../../src/lab/verdict/check-limits.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { unfolded, type Block } from '../../src/report/blocks.js';
import { csvOf, isResultCsv } from '../../src/report/render/csv.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { renderText } from '../../src/report/render/text.js';
import { testRequiring } from '../support/requirements.js';
import { cellOf, electionOf, needlessOf, resultOf, runOf, throughputOf, unwon } from './fixture.js';
import { electionsWith } from './sweep-cases.js';

const around = (ms: number, count = 40): Election[] =>
  Array.from({ length: count }, (_, at) => electionOf(ms - 7 + 7 * (at % 3)));
const lost = (count: number): Election[] =>
  Array.from({ length: count }, () => electionOf(0, { ...unwon, outcome: 'nobody' }));

function sweepOf(...cases: (readonly [CellOptions, readonly Election[]])[]): Result {
  const cells = resolveCells(cases.map(([options]) => options));
  return resultOf('bench', cases.map(([options, elections], at) => ({ ...cellOf(options, elections), cell: cells[at] as CellResult['cell'] }))); // prettier-ignore
}

const textOf = (result: Result): string => renderText(reportOf(result), { columns: 1000 });
const ofType = <K extends Block['type']>(result: Result, type: K): Extract<Block, { type: K }>[] =>
  reportOf(result).blocks.filter((block): block is Extract<Block, { type: K }> => block.type === type);

test('cases that the data show to be about equal are called a tie', (t) => {
  const faults = (...all: number[]): Result =>
    sweepOf(
      ...all.map(
        (ms, at) => [{ name: 'abcd'.charAt(at) }, electionsWith({ detect: ms - 4 }, 41, 7)] as const,
      ),
    );
  t.regex(textOf(faults(137, 138, 136, 256)), /takes 120 ms .* longer with "d" than with "c"/u);
  t.regex(textOf(faults(137, 138, 136)), /p50 136 ms to 138 ms, a tie of the medians within 10 %/u);
  const noisy = [
    [100, 400, 900],
    [300, 500, 1500],
  ].map((all, at) => [{ name: `${at}` }, all.map((ms) => electionOf(ms))] as const);
  t.regex(textOf(sweepOf(...noisy)), /400 ms to 500 ms, from too few samples to show/u);
  const tailed = sweepOf(
    [{ name: 'a' }, around(137, 300)],
    [{ name: 'b' }, [...around(137, 290), ...around(700, 10)]],
  );
  t.regex(textOf(tailed), /a tie of the medians within 10 %\..* p99 .*^b +137 +\S+ +700 /msu);
  const few = sweepOf([{ name: 'a' }, around(100, 2)], [{ name: 'b' }, around(200, 2)]);
  t.regex(textOf(few), /too few samples to show/u);
  const rates = [1000, 1010].map((rate, at) =>
    cellOf(
      { writes: true, name: `case ${at}` },
      [],
      [],
      [0.97, 0.98, 0.99, 1, 1.01, 1.02].map((share) => throughputOf(share * rate)),
    ),
  );
  t.regex(textOf(resultOf('bench', rates)), /a tie within 10 %/u);
});

test('a case that mostly elects no leader is not the best, however fast its few elections are', (t) => {
  const result = sweepOf(
    [{ name: 'lossy' }, [...around(20, 10), ...lost(30)]],
    [{ name: 'sound' }, around(137)],
  );
  t.regex(textOf(result), /most faults get no leader with "lossy"/u);
  t.regex(textOf(result), /no leader.*\n─+\nlossy .* 30\n/u);
  t.regex(
    textOf(sweepOf([{}, [...around(20, 2), ...lost(8)]])),
    /^Election latency: p50 ∞ \(95 % CI 20–∞\), max ∞$/mu,
  );
});

const bySize = sweepOf(
  ...[7, 3, 5].flatMap((nodes) =>
    (['crash', 'hang'] as const).map(
      (fault) =>
        [{ name: `nodes ${nodes}, fault ${fault}`, fault, cluster: { nodes } }, around(100 + nodes)] as const,
    ),
  ),
);

test('a sweep over a number gets a line for each other variant, with the interval of each p50 and the tail', async (t) => {
  const [chart, ...others] = ofType(bySize, 'trend');
  t.deepEqual(others, []);
  t.like(chart, {
    title: 'Election latency by nodes',
    x: 'nodes',
    lines: [{ label: 'fault crash' }, { label: 'fault hang' }],
  });
  t.deepEqual(chart?.lines[0]?.points.map(({ x, y, interval, tail }) => [x, y, interval, tail]), [[3, 103, [96, 103], 110], [5, 105, [98, 105], 112], [7, 107, [100, 107], 114]]); // prettier-ignore
  t.true((await renderPictures(reportOf(bySize))).has('election-latency-by-nodes'));
  t.deepEqual(
    ofType(sweepOf([{ fault: 'crash' }, around(100)], [{ fault: 'hang' }, around(100)]), 'trend'),
    [],
  );
});

test('a trend with faults that got no leader is drawn without an undefined coordinate', async (t) => {
  const result = sweepOf(
    ...[0, 3, 40].map(
      (count, at) =>
        [{ linkDelay: { type: 'fixed', ms: 10 * at } }, [...around(140, 30), ...lost(count)]] as const,
    ),
  );
  const picture = (await renderPictures(reportOf(result))).get('election-latency-by-link-delay') ?? '';
  t.true(picture.includes('∞'));
  t.notRegex(picture, /NaN|Infinity/u);
});

test('each case of a sweep opens its distribution, phases and elections, and exports its own charts', async (t) => {
  const folds = ofType(bySize, 'fold').filter(({ label }) => label.startsWith('nodes'));
  t.is(folds.length, 6);
  for (const { blocks } of folds) t.deepEqual(unfolded(blocks).map(({ type }) => type), ['table', 'lines', 'sentence', 'bars', 'table']); // prettier-ignore
  t.is((await renderPage(reportOf(bySize))).match(/ data-opens=/gu)?.length, 60);
  const alike = sweepOf([{ name: '甲' }, around(100)], [{ name: '乙' }, around(200)]);
  t.is(
    [...(await renderPictures(reportOf(alike))).keys()].filter((name) => name.startsWith('latency-by-phase'))
      .length,
    2,
  );
});

test('a case that failed is named above the headline, with its reason', (t) => {
  const { cells, ...result } = sweepOf([{ name: 'short' }, []], [{ name: 'long' }, around(600)]);
  const failure = { code: 'trialTimedOut', message: 'The cluster did not settle.' };
  const text = textOf({
    ...result,
    cells: cells.map((each, at) => (at === 0 ? { ...each, failure } : each)),
  });
  t.regex(
    text,
    /^The case "short" failed\. The cluster did not settle\.\n\nElection latency: .* in the case "long"/u,
  );
});

test('the report says why no leader was elected, and describes the network', (t) => {
  const text = textOf(sweepOf([{ linkDelay: { type: 'fixed', ms: 200 }, linkLoss: 0.01 }, lost(3)]));
  t.regex(text, /no stable leader: The round trip to a quorum \(400 ms\) exceeds the election timeout/mu);
  t.regex(text, /^Setup.*1 ?% of messages lost/mu);
});

test('a phase that never took time has no row', (t) => {
  const text = textOf(sweepOf([{}, around(137)]));
  t.regex(text, /^pre-vote /mu);
  t.notRegex(text, /^failed rounds /mu);
});

const withTerms = (options: CellOptions, ...all: number[]): string =>
    textOf(resultOf('bench', [cellOf({ writes: true, ...options }, [], [], all.map((newTerms) => ({ ...throughputOf(100), newTerms })))])); // prettier-ignore

test('a throughput report names the terms that began without a fault', (t) => {
  t.regex(
    withTerms({}, 14, 0, 34),
    /^48 new terms began in [\d.]+ s, in 2 of 3 runs, although no fault was injected/mu,
  );
  t.regex(withTerms({ fault: 'crash' }, 1, 3), /^2 new terms began in [\d.]+ s, in 1 of 2 runs, beyond/mu);
  t.notRegex(withTerms({}, 0) + withTerms({ fault: 'crash' }, 1), /new term/u);
});

const linesOf = (result: Result): string[] => [...csvOf(result)].join('').trimEnd().split('\n');

test('a CSV has one row per election, one column per varied option, and empty fields for missing values', (t) => {
  const [head = '', ...rows] = linesOf(bySize);
  t.true(head.startsWith('case,fault,nodes,run,election,falseElection,outcome,leader,winner,electedMs,'));
  t.is(rows.length, 240);
  t.true(rows[40]?.startsWith('"nodes 7, fault hang",hang,7,1,1,false,elected,n1,n2,100,'));
  t.regex(linesOf(sweepOf([{}, lost(1)]))[1] ?? '', /^case 1,crash,1,1,false,nobody,n1,,,,/u);
  t.is(linesOf(sweepOf([{}, around(100, 12_000)])).length, 12_001);
});

// Other systems refuse `niceness`.
testRequiring('linux')('names in a CSV never become formulas, and negative numbers stay numbers', (t) => {
  const names = ['=1+1', '@SUM(A1)', '-2+3', ' +1', 'a"b', 'größer'];
  const result = sweepOf(
    ...names.map((name, at) => [{ name, cluster: { niceness: at } }, around(100, 1)] as const),
  );
  const [first] = result.cells as [CellResult];
  const negative = { ...first, cell: { ...first.cell, varied: { niceness: -5 } } };
  const lines = linesOf({ ...result, cells: [negative, ...result.cells.slice(1)] });
  t.deepEqual(
    lines.map((line) => line.split(',', 2).join()),
    ['\uFEFFcase,niceness', "'=1+1,-5", "'@SUM(A1),1", "'-2+3,2", "' +1,3", '"a""b",4', 'größer,5'],
  );
});

const clients = {
  sent: 9,
  acknowledged: 9,
  outages: 1,
  outageMs: 400,
  longestOutageMs: 400,
  longestWaitMs: 400,
};
const stressed = resultOf('stress', [
  cellOf({ contention: 'none', clients: 1 }, [], [runOf({ clients: { ...clients, longestWaitMs: 12 } })]),
  cellOf(
    { contention: 'burners:4x', clients: 1 },
    [needlessOf('runQueue'), needlessOf('runQueue')],
    [runOf({ clients })],
  ),
]);
const skipped = cellOf(
  { contention: 'quota:50' },
  [],
  [runOf({ missing: { type: 'skipped', reason: 'no cgroup' } })],
);

test('a CSV of runs has one row per run, and no figures for a run that was skipped', (t) => {
  const lines = linesOf({ ...stressed, cells: [...stressed.cells, skipped] });
  t.true(lines[2]?.startsWith('burners:4x,burners:4x,1,measured,true,20000,2,6,'));
  t.regex(lines[3] ?? '', /^quota:50,quota:50,1,skipped,+no cgroup,+$/u);
  const writes = resultOf('bench', [
    cellOf({ writes: true }, [], [], [throughputOf(100), throughputOf(200)]),
  ]);
  t.is(linesOf(writes).length, 3);
  for (const result of [stressed, writes, bySize, sweepOf([{}, []])])
    t.true(isResultCsv([...csvOf(result)].join('')));
  t.false(isResultCsv('case,court,year\n'));
});

function verdictOf(result: Result, limits: string): [passed: boolean, text: string] {
  const { passed, sentences } = checkLimits(
    result,
    parseLimits([limits], result.experiment, [{ clients: 1 }]).limits,
  );
  return [passed, sentences.map(({ text }) => text).join('\n')];
}

test('a fault without a leader fails every limit on the latency', (t) => {
  const mostlyLost = sweepOf([{}, [...around(140, 2), ...lost(8)]]);
  t.deepEqual(verdictOf(mostlyLost, '400ms'), [
    false,
    '✗ The limits are not met, because the benchmark had a fault without a new leader.',
  ]);
  const rarelyLost = sweepOf([{}, [...around(140, 98), ...lost(2)]]);
  t.deepEqual(
    ['400ms', 'p97=400', 'p99=400ms', 'mean=1h', 'max=1h'].map((limit) => verdictOf(rarelyLost, limit)[0]),
    [false, false, false, false, false],
  );
  t.false(verdictOf(sweepOf([{}, lost(3)]), '1h')[0]);
});

test('a limit is not met if the elections are too few for its percentile', (t) => {
  t.regex(
    verdictOf(bySize, 'P99 = 0.2s').join(),
    /^false,✗ .* does not confirm the limit of 200 ms .* rests on 40 elections/u,
  );
  t.regex(
    verdictOf(sweepOf([{}, [electionOf(200.2)]]), '200')[1],
    /of 200\.2 ms exceeds the limit of 200 ms/u,
  );
});

test('a stress test is limited in false elections and client wait, and a skipped or unfinished one never passes', (t) => {
  t.regex(
    verdictOf(stressed, 'false-elections=1,client-wait=0.4s').join(),
    /^false,✗ The false election count of 2 in 20 s exceeds the limit of 1 \(burners:4x\)\.\s+✓ The longest client wait/u,
  );
  t.deepEqual(
    ['false-elections=2', 'false-elections=9/min', 'false-elections=300/h', 'client-wait=399'].map(
      (limit) => verdictOf(stressed, limit)[0],
    ),
    [true, true, false, false],
  );
  t.deepEqual(verdictOf({ ...stressed, cells: [skipped] }, 'false-elections=0'), [
    false,
    '✗ The limits are not met, because the case "quota:50" was skipped.',
  ]);
  const idle = cellOf({ contention: 'burners:1' }, [], [runOf({ exerted: false })]);
  t.false(verdictOf({ ...stressed, cells: [idle] }, 'false-elections=0')[0]);
  const unused = cellOf({ contention: 'quota:50' }, [], [runOf({ exerted: false })]);
  t.true(verdictOf({ ...stressed, cells: [unused] }, 'false-elections=0')[0]);
  t.false(verdictOf({ ...stressed, complete: false }, 'false-elections=9')[0]);
});

test('a limit that is malformed, or on a figure that will not be measured, is refused', (t) => {
  for (const [limits, command, options, rule] of [
    ['p99', 'bench', {}, /a limit such as/u],
    ['p101=5', 'bench', {}, /a limit such as/u],
    ['p0=5', 'bench', {}, /a limit such as/u],
    ['latency=5', 'bench', {}, /a limit such as/u],
    ['p99=0', 'bench', {}, /greater than 0/u],
    ['false-elections=-1', 'stress', {}, /a limit such as/u],
    ['200,300', 'bench', {}, /one limit for each figure/u],
    ['200', 'bench', { writes: true }, /`writes`/u],
    ['200', 'stress', {}, /needs a run with `--fault`/u],
    ['client-wait=1s', 'bench', {}, /`clients`/u],
    ['client-wait=1s', 'stress', { clients: 0 }, /`clients`/u],
    ['false-elections=1/min', 'bench', {}, /a count/u],
  ] as const)
    t.throws(
      () => parseLimits([limits], command, [options]),
      { code: 'invalidOption', message: rule },
      limits,
    );
});

test('of repeated limits on one figure the last counts, with a warning, and limits on other figures add up', (t) => {
  for (const [texts, maxima, ignored] of [
    [['200', '300'], [300], ['200']],
    [['300ms', 'median=0.2s'], [200], ['300ms']],
    [['0', '1,500', '300'], [300], ['0', '1,500']],
    [['p99=400', '300'], [400, 300], []],
    [['p50=100,p99=400', 'p99=500'], [100, 500], ['p99=400']],
    [['200,200'], [200], ['200']],
    [['200ms,0.2s'], [200], ['200ms']],
  ] as const) {
    // prettier-ignore
    const { limits, warnings } = parseLimits(texts, 'bench', [{}]);
    t.deepEqual(
      limits.map(({ max }) => max),
      [...maxima],
      texts.join(' '),
    );
    t.deepEqual(
      warnings.map((text) => text.split(' ')[1]),
      [...ignored],
    );
  }
});

const quietFor = (durationMs: number, ...elections: Election[]): Result =>
  resultOf('stress', [
    cellOf({ contention: 'none', clients: 1 }, elections, [runOf({ durationMs, clients })]),
  ]);
const benchWith = (elections: Election[]): Result => sweepOf([{ clients: 1 }, elections]);
const hourMs = 3_600_000;

for (const [what, result, limit, text] of [
  ['three hours', quietFor(3 * hourMs), 'false-elections=1/h', /of 1 per hour\.$/u],
  [
    'three hours with a false election',
    quietFor(3 * hourMs, needlessOf('runQueue')),
    'false-elections=1/h',
    /below 1\.6 per hour.* 4\.7 hours/u,
  ],
  ['one minute', quietFor(60_000), 'false-elections=0', /, but 60 s .* below 3 per minute/u],
  [
    'one minute',
    quietFor(60_000),
    'false-elections=0/min',
    /, but 60 s .* below 3 per minute, with 95 % confidence\.$/u,
  ],
  ['one minute', quietFor(60_000), 'client-wait=1s', /, but 60 s .* fewer than 3 times per minute/u],
  [
    '30 elections',
    benchWith(around(100, 30)),
    'false-elections=0',
    /, but a run of 30 faults .* below 10 per 100 faults/u,
  ],
  ['30 elections', benchWith(around(100, 30)), 'max=1s', /, but it rests on 30 elections, so up to 9\.5 % /u],
  ['30 elections', benchWith(around(100, 30)), 'p50=1s', /1000 ms\.$/u],
  ['30 elections', benchWith(around(100, 30)), 'mean=1s', /1000 ms\.$/u],
  ['30 elections', benchWith(around(100, 30)), 'mean=101', /, but .* interval reaches 102 ms/u],
  [
    '3 answered faults',
    benchWith([1, 2, 3].map(() => electionOf(100, { outageMs: 120 }))),
    'client-wait=1s',
    /, but it rests on 3 elections, so up to 63 % /u,
  ],
  ['300 elections', benchWith(around(100, 300)), 'p99=200', /200 ms\.$/u],
  [
    '300 elections of which 3 are slow',
    benchWith([...around(100, 297), ...around(900, 3)]),
    'p99=200',
    /, but .* up to 2\.6 % /u,
  ],
] as const) {
  test(`the verdict says what ${what} can show of ${limit}`, (t) => {
    const [passed, verdict] = verdictOf(result, limit);
    t.true(passed);
    t.regex(verdict, text);
  });
}

test('a met limit names the case that its reservation concerns, which need not be the worst', (t) => {
  const uneven = sweepOf([{ name: 'few' }, around(100, 3)], [{ name: 'slow' }, around(200)]);
  t.regex(
    verdictOf(uneven, 'max=500ms')[1],
    /^✓ Election latency max of 2\d\d ms, in the worst case, .* but in the case "few", it rests on 3 elections, so up to 63 %/u,
  );
});
