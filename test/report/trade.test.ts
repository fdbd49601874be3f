/** A simulated case under a load reports its false elections beside its latency. */
import test from 'ava';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import { declareLoad } from '../../src/lab/load/declared-load.js';
import { parseLoads } from '../../src/lab/load/parse.js';
import { isChart } from '../../src/report/blocks.js';
import { draw } from '../../src/report/draw/draw.js';
import { placeLabels } from '../../src/report/draw/point-labels.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, resultOf } from './fixture.js';
import { electionsWith, textOf } from './sweep-cases.js';

function caseOf(
  design: 'standard' | 'etcd' | 'hashicorp',
  p50: number,
  falseElections: number,
  {
    contention = 'hog:~80/~1000@all',
    durationMs = 1_800_000,
    exerted = true,
    electionTimeoutMs = 150,
    longestGapShare = 0.5,
  } = {},
): CellResult {
  const cluster = { design, electionTimeoutMs };
  const name = `design ${design}, election timeout ${electionTimeoutMs}, ${contention}`;
  const measured = cellOf(
    { name, engine: 'simulation', contention, cluster, elections: 21 },
    electionsWith({ detect: p50 - 4 }),
  );
  const loads = parseLoads(contention).map((load) => ({
    ...declareLoad(load, measured.cell.cluster.voters),
    exerted,
    nodes: measured.cell.cluster.voters,
    ledMs: durationMs,
    othersLedMs: 0,
  }));
  return {
    ...measured,
    cell: { ...measured.cell, varied: { ...cluster, contention } },
    summary: { ...measured.summary, falseElections },
    stability: { durationMs, falseElections, longestGapShare, loads },
  };
}

const benchOf = (...cells: CellResult[]): Result => resultOf('bench', cells);

function headlineOf(...cells: CellResult[]): string {
  return reportOf(benchOf(...cells))
    .blocks.flatMap((block) => (block.type === 'sentence' && block.tone === 'answer' ? block.text : []))
    .join();
}

test('the headline has the gain and its cost, whichever design is the reference', (t) => {
  const cells = [caseOf('standard', 140, 200), caseOf('etcd', 170, 100), caseOf('hashicorp', 290, 400)];
  for (const order of [cells, cells.toReversed()])
    t.is(
      headlineOf(...order),
      'Election latency: standard is faster than etcd (p50 140 against 170 ms), but has more false elections (200 against 100 in 30 minutes).',
    );
});

for (const [what, other] of Object.entries({
  'rates within noise': caseOf('etcd', 170, 12),
  'equal latencies': caseOf('etcd', 140, 1),
  'a slower case with more false elections': caseOf('etcd', 170, 90),
  'a run that was cut short': caseOf('etcd', 170, 0, { durationMs: 1000 }),
  'a case without a load': caseOf('standard', 170, 0, { contention: 'none' }),
  'the 0 of a load that had no effect': caseOf('etcd', 170, 0, { exerted: false }),
}))
  test(`the headline claims nothing from ${what}`, (t) => {
    t.notRegex(headlineOf(caseOf('standard', 140, 20), other), /more false|Fastest/u);
  });

test('a sweep names the fastest stable case, and prints its 0 with a bound', (t) => {
  const cells = [caseOf('standard', 140, 50), caseOf('hashicorp', 290, 0), caseOf('etcd', 170, 0)];
  t.regex(headlineOf(...cells), /more false elections.* Fastest stable setting in 30 minutes: etcd,/u);
  t.regex(textOf(benchOf(...cells)), /^etcd .* 0\n.*A 0 means a rate below 6 per hour/mu);
});

test('of two equally fast cases, the first gets no clear lead', (t) => {
  t.regex(
    headlineOf(caseOf('standard', 140, 0), caseOf('etcd', 140, 0)),
    /in 30 minutes: standard \(no clear lead\)/u,
  );
});

for (const load of [{ exerted: false }, { contention: 'stop:80/1000' }])
  test(`a load that tested nothing names no fastest case: ${JSON.stringify(load)}`, (t) => {
    t.notRegex(headlineOf(caseOf('standard', 140, 0, load), caseOf('etcd', 170, 0, load)), /Fastest/u);
  });

test('a single case has its rate with the Poisson interval, or the rate that its 0 bounds', (t) => {
  t.regex(headlineOf(caseOf('etcd', 170, 10)), /; 10 false elections in 30 minutes$/u);
  t.regex(
    textOf(benchOf(caseOf('etcd', 170, 10))),
    /10 false elections in 30 minutes, or 20 per hour \(95 % CI 9\.6–37\)/u,
  );
  t.regex(
    textOf(benchOf(caseOf('etcd', 170, 0))),
    /0 false elections in 30 minutes, a rate below 6 per hour/u,
  );
});

const textWith = (contention: string): string =>
  textOf(benchOf(caseOf('standard', 140, 0, { contention }), caseOf('etcd', 170, 0, { contention })), 80);

test('only a sweep of designs without a load names the flag', (t) => {
  t.regex(textWith('none'), /^For false elections.*--contention hog:~80\/~1000@all`\.$/mu);
  t.notRegex(textWith('hog:80/~1000@all'), /For false/u);
});

for (const count of [0, 50])
  test(`the first chart has a line for each design, and draws counts of ${count} and 0 without infinite tails`, (t) => {
    const cells = (['standard', 'etcd'] as const).flatMap((design) => [
      caseOf(design, 290, 0, { electionTimeoutMs: 300 }),
      caseOf(design, 140, count),
    ]);
    const chart = reportOf(benchOf(...cells)).blocks.find(isChart);
    if (chart?.type !== 'trade') throw new Error('Another chart comes first');
    t.deepEqual(
      chart.lines.map(({ label, points }) => `${label} ${points.map(({ y }) => y).join()}`),
      [`standard ${2 * count},0`, `etcd ${2 * count},0`],
    );
    const lines = chart.lines.map((line) => ({
      ...line,
      points: line.points.map((point) => ({ ...point, tail: Infinity })),
    }));
    for (const { svg, places, height } of draw({ ...chart, lines }).drawings) {
      t.regex(svg, />0<\/text>/u);
      t.notRegex(svg, /NaN|Infinity/u);
      t.is(places.filter((place) => place > 0 && place < height).length, 8);
    }
  });

test('the labels of neighbouring points go to opposite sides', (t) => {
  const labels = placeLabels([100, 110].map((left) => [{ left, top: 50, label: '150' }]));
  t.deepEqual(
    labels.map(({ dx }) => Math.sign(dx)),
    [-1, 1],
  );
});

test('regression: the suggested pauses grow with the timeout', (t) => {
  const slow = { contention: 'none', electionTimeoutMs: 1000 };
  const text = textOf(benchOf(caseOf('standard', 900, 0, slow), caseOf('etcd', 1100, 0, slow)));
  t.regex(text, /--contention hog:~560\/~7000@all/u);
});

test('regression: a case is not called the fastest beside a faster one that the same load did not test', (t) => {
  const shared = { contention: 'stop:20/1000' };
  t.notRegex(headlineOf(caseOf('standard', 140, 0, shared), caseOf('hashicorp', 280, 0, shared)), /Fastest/u);
});

function tradeChartOf(...cells: CellResult[]) {
  return reportOf(benchOf(...cells)).blocks.find((block) => block.type === 'trade');
}

test('regression: the chart and the headline omit the 0 of a load that had no effect', (t) => {
  const idle = (['standard', 'etcd'] as const).map((design) =>
    caseOf(design, 140, 0, { contention: 'hog:80/~60000@leader', exerted: false }),
  );
  const loaded = [caseOf('standard', 140, 50), caseOf('etcd', 170, 0)];
  const chart = tradeChartOf(...idle, ...loaded);
  t.deepEqual(
    chart?.cases,
    loaded.map(({ cell }) => cell.name),
  );
  t.regex(chart?.note ?? '', /A 0 under a load that had no effect is not drawn \(2 cases\)/u);
  t.is(tradeChartOf(...idle), undefined);
  t.regex(
    headlineOf(...idle, caseOf('standard', 140, 50), caseOf('etcd', 170, 50)),
    /; 50 false elections in 30 minutes/u,
  );
});

test('regression: false elections keep their point and their rate if a load had no effect', (t) => {
  const idle = { exerted: false };
  const standard = caseOf('standard', 140, 200, idle);
  const etcd = caseOf('etcd', 170, 100, idle);
  t.deepEqual(tradeChartOf(standard, etcd)?.cases, [standard.cell.name, etcd.cell.name]);
  t.regex(headlineOf(standard, etcd), /200 against 100 in 30 minutes/u);
  t.regex(textOf(benchOf(etcd)), /100 false elections in 30 minutes, or 200 per hour/u);
});

test('regression: the difference in latency precedes the false elections, so it does not read as theirs', (t) => {
  const { blocks } = reportOf(benchOf(caseOf('standard', 140, 200), caseOf('etcd', 170, 100)));
  t.deepEqual(blocks.find((block) => block.type === 'table')?.head.slice(-2), [
    'against design=standard',
    'false elections',
  ]);
});

test('regression: the interval of a small count is the exact one', (t) => {
  const hour = { durationMs: 3_600_000 };
  const chart = tradeChartOf(
    caseOf('standard', 140, 1, hour),
    caseOf('etcd', 170, 2, hour),
    caseOf('hashicorp', 290, 100, hour),
  );
  t.deepEqual(
    chart?.lines.map(({ points }) => points[0]?.interval?.map((bound) => bound.toFixed(3)).join(' to ')),
    ['0.025 to 5.572', '0.242 to 7.225', '81.364 to 121.627'],
  );
});

test('regression: a crowded headline still names the slower design', (t) => {
  const other = caseOf('hashicorp', 290, 720);
  const kept: CellResult = {
    ...other,
    cell: { ...other.cell, fault: 'disk-stall' },
    elections: other.elections.map((election) => ({ ...election, keptLeader: true })),
  };
  const stalled = [caseOf('standard', 287, 240), caseOf('etcd', 187.6, 120)].map((each) => ({
    ...each,
    cell: { ...each.cell, fault: kept.cell.fault },
  }));
  t.regex(
    headlineOf(...stalled, kept),
    /longer with design=standard than with design=etcd; .*stays in 1 case/u,
  );
});

test('a point of the chart has the p50 and the tail of its case', (t) => {
  const cells = [caseOf('standard', 140, 200), caseOf('etcd', 170, 100)];
  t.deepEqual(
    tradeChartOf(...cells)?.lines.map(({ points }) => [points[0]?.x, points[0]?.tail]),
    cells.map(({ summary }) => [summary.electedMs?.p50, summary.electedMs?.max]),
  );
});

test('the headline finds no trade between two faults', (t) => {
  const slow = caseOf('etcd', 170, 100);
  const hung: CellResult = { ...slow, cell: { ...slow.cell, fault: 'hang' } };
  t.notRegex(headlineOf(caseOf('standard', 140, 200), hung), /more false/u);
});

test('a trade that one pair would show is noise among many pairs', (t) => {
  const pair = [caseOf('standard', 140, 140), caseOf('etcd', 170, 97)];
  const others = [200, 300, 400, 500].map((ms) => caseOf('hashicorp', ms, 140, { electionTimeoutMs: ms }));
  t.regex(headlineOf(...pair), /more false/u);
  t.notRegex(headlineOf(...pair, ...others), /more false/u);
});

test('regression: a rate in the table of a sweep has its count', (t) => {
  t.regex(
    textOf(benchOf(caseOf('standard', 140, 46), caseOf('etcd', 170, 0))),
    /^standard .* 46 \(92\/h\)$/mu,
  );
});

const withTimeout = (ms: number, count: number, longestGapShare: number): CellResult =>
  caseOf('standard', ms - 10, count, {
    electionTimeoutMs: ms,
    longestGapShare,
    contention: 'stop:680/3000@current-leader',
  });

test('regression: the fastest stable setting has the margin of stress, and a command confirms it', (t) => {
  const cells = [withTimeout(1000, 0, 0.98), withTimeout(1500, 0, 0.65)];
  t.regex(headlineOf(...cells), /^Fastest stable setting .*timeout=1500 ms/u);
  t.regex(textOf(benchOf(...cells)), /No margin with timeout=1000 ms: .* 98 %/u);
  t.regex(
    textOf(benchOf(...cells)),
    /\nnpx electorate stress .* --election-timeout 1000,1500 --clients 0 --seed \d+$/u,
  );
  t.regex(textOf(benchOf(withTimeout(1000, 0, 0.98))), /No margin: .* 98 %/u);
});

test('no setting is stable below a longer timeout that is not', (t) => {
  const cells = [withTimeout(1500, 0, 0.65), withTimeout(2000, 1, 1.1)];
  t.notRegex(textOf(benchOf(...cells)), /Fastest|npx/u);
});

const underPauses = (design: 'standard' | 'etcd', ms: number, p50: number, count: number): CellResult =>
  caseOf(design, p50, count, { contention: `stop:${ms}/20000@current-leader` });

test('regression: a sweep of loads names its threshold, and no fastest load', (t) => {
  const cells = [
    underPauses('standard', 50, 150, 0),
    underPauses('standard', 80, 140, 0),
    underPauses('standard', 200, 140, 9),
  ];
  t.regex(headlineOf(...cells), /^Threshold.*: held up to stop:80\/.*, and failed under stop:200\//u);
  t.notRegex(textOf(benchOf(...cells)), /Fastest/u);
});

test('regression: loads of several kinds have no fastest one', (t) => {
  const hog = caseOf('standard', 170, 0, { contention: 'hog:10/1000@all' });
  t.notRegex(textOf(benchOf(underPauses('standard', 50, 140, 0), hog)), /Fastest/u);
});

test('with several loads, each setting gets its threshold, and is stable only under all of them', (t) => {
  const text = textOf(
    benchOf(
      underPauses('standard', 50, 140, 0),
      underPauses('standard', 80, 140, 9),
      underPauses('etcd', 50, 170, 0),
      underPauses('etcd', 80, 170, 0),
    ),
  );
  t.regex(text, /Fastest stable.*: etcd\b/u);
  t.regex(
    text,
    /design=standard: .* failed under stop:80\/.*\n.*design=etcd: not reached, held up to stop:80\//u,
  );
});

test('regression: a setting is only as fast as under its worst load', (t) => {
  const text = textOf(
    benchOf(
      underPauses('standard', 50, 140, 0),
      underPauses('standard', 80, 260, 0),
      underPauses('etcd', 50, 170, 0),
      underPauses('etcd', 80, 180, 0),
    ),
  );
  t.regex(text, /Fastest stable.*: etcd\b/u);
});

test('regression: the confirming command rests for four of its longest timeouts', (t) => {
  const contention = 'hog:~300/~5000@all';
  const cells = [
    caseOf('standard', 240, 9, { contention, electionTimeoutMs: 250 }),
    caseOf('standard', 990, 0, { contention, electionTimeoutMs: 1000 }),
  ];
  t.regex(
    textOf(benchOf(...cells)),
    /stress --contention hog:300\/5000@current-leader --election-timeout 250,1000 /u,
  );
});
