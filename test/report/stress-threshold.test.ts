import test from 'ava';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { hasPassed } from '../../src/lab/comparison/outcome.js';
import type { Result } from '../../src/lab/result/result.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { resultOf } from './fixture.js';
import { broke, caseOf, gap, idle, skipped, sweep, writes, type Sketch } from './stress-cases.js';
import { pageTextOf, textOf } from './sweep-cases.js';

function ladder(loads: Readonly<Record<string, Sketch>>): Result {
  return resultOf(
    'stress',
    Object.entries({ none: {}, ...loads }).map(([load, sketch]) => caseOf(load, sketch)),
  );
}

for (const [what, loads, headline] of [
  [
    'loads in any order',
    { 'disk:90': broke, 'disk:5': {}, 'disk:40': broke, 'disk:20': {} },
    /^The 150 ms timeout held up to disk:20, and failed under disk:40 \(1 false election in 20 s\)\./u,
  ],
  [
    'quotas',
    { 'quota:5@all': broke, 'quota:10@all': {}, 'quota:50@all': {} },
    /held up to quota:10@all, and failed under quota:5@all/u,
  ],
  [
    'periods',
    { 'main:90/100': broke, 'main:90/500': {} },
    /held up to main:90\/500, and failed under main:90\/100/u,
  ],
  [
    'failed writes',
    { 'disk:5': writes(9), 'disk:20': writes(9, 998) },
    /^The cluster held up to disk:5, and failed under disk:20 \(2 failed writes in 20 s\)/mu,
  ],
  [
    'untested loads',
    { 'disk:5': {}, 'disk:20': idle, 'disk:30': skipped, 'disk:40': broke },
    /up to disk:5, and failed under disk:40 .*\nNot fully tested: disk:20 and disk:30/u,
  ],
  [
    'no failure',
    { 'disk:5': {}, 'disk:20': {} },
    /^No false elections up to disk:20, the heaviest load tested\.\nA run of 20 s is too short/u,
  ],
  ['only failures', { 'disk:5': broke, 'disk:20': broke }, /failed even under disk:5, the lightest/u],
  [
    'outcomes out of order',
    { 'disk:5': broke, 'disk:20': {} },
    /^No threshold.* Held: disk:20\. Did not hold: disk:5\./u,
  ],
  [
    'a control that failed',
    { none: broke, 'disk:5': {}, 'disk:20': broke },
    /^No threshold.* Did not hold: the control and disk:20/mu,
  ],
  [
    'shared pauses',
    { 'stop:5/500': {}, 'stop:400/500': {} },
    /heaviest load tested, but all nodes paused together/u,
  ],
  [
    'failed writes in every case',
    { none: writes(9, 900), 'disk:5': writes(9, 900), 'disk:20': broke },
    /^The cluster failed even with no load injected \(100 failed writes in 20 s\)/mu,
  ],
  [
    'failed writes out of order',
    { 'disk:5': writes(9, 998), 'disk:20': {} },
    /Did not hold: disk:5 \(2 failed writes in 20 s\)/mu,
  ],
  [
    'false elections that failed writes',
    { 'disk:5': {}, 'disk:20': { ...broke, ...writes(9, 998) } },
    /^The 150 ms timeout held/mu,
  ],
  [
    'quotas in mixed units',
    { 'quota:100m@all': broke, 'quota:20@all': {}, 'quota:50%@all': {} },
    /^The 150 ms timeout held up to quota:20@all, and failed under quota:100m@all/u,
  ],
  ['two outcomes of one load', { 'burners:1': {}, 'burners:4': {}, 'burners:2x': broke }, /^No threshold/u],
  [
    'two kinds',
    { 'disk:5': {}, 'pool:20': broke },
    /^The cluster did not hold under pool:20: 1 false election in 20 s/u,
  ],
] as const)
  test(`regression: the threshold of a stress test with ${what}`, (t) => {
    t.regex(textOf(ladder(loads)), headline);
  });

for (const [what, loads, evidence] of [
  [
    'loads of different durations',
    { 'disk:1': {}, 'disk:5': { durationMs: 60_000 }, 'disk:20': broke },
    /no false election in 60 s under disk:5, the rate is below 3 per minute/u,
  ],
  [
    'a shared pause that held',
    { 'stop:5/500': {}, 'stop:400/500': broke },
    /20 s under stop:5\/500 rules out no rate .* paused all nodes together/u,
  ],
  [
    'a heavier load outside the ladder',
    { 'main:5/500': {}, 'main:9/500': {}, 'main:900/1000': broke },
    /below 9 per minute.*No false elections up to main:9\/500\./su,
  ],
] as const)
  test(`regression: the page has the evidence for the threshold of a stress test with ${what}`, (t) => {
    t.regex(pageTextOf(ladder(loads)), evidence);
  });

test('regression: a multiple of the CPUs takes its place in the ladder and the chart by the recorded CPUs', (t) => {
  const given = ladder({ 'burners:1': {}, 'burners:4': {}, 'burners:3x': {} });
  for (const [cores, heaviest, positions] of [
    [1, 'burners:4', [0, 1, 3, 4]],
    [64, 'burners:3x', [0, 1, 4, 192]],
  ] as const) {
    const result = { ...given, machine: { ...given.machine, cores } };
    t.true(textOf(result).startsWith(`No false elections up to ${heaviest}, the heaviest`));
    const chart = reportOf(result).blocks.find((block) => block.type === 'panels');
    t.deepEqual(
      chart?.panels[0]?.lines[0]?.points.map(({ x }) => x),
      [...positions],
    );
  }
});

test('regression: a stable timeout has its evidence although a shorter one failed', (t) => {
  t.regex(
    pageTextOf(resultOf('stress', sweep({ 'disk:5': [broke, {}] }))),
    /in 20 s at 200 ms, the rate is below 9 per minute/u,
  );
});

test('regression: a sweep and its grid name a defect, and do not recommend a longer timeout for it', (t) => {
  const trouble = [
    { type: 'outcomesDiffer', class: 'divergence', node: 'n1', count: 1, message: 'Diverged' },
  ] as const;
  const result = resultOf(
    'stress',
    sweep({ 'disk:5': [broke, {}] }).map((each, at) => (at === 0 ? { ...each, trouble } : each)),
  );
  t.regex(textOf(result), /^1 of 2 cases had diverging state machines\.$/mu);
  t.notRegex(textOf(result), /stable timeout/u);
  const grid = reportOf(result).blocks.find((block) => block.type === 'grid');
  t.regex(grid?.note ?? '', /broke: the case had diverging state machines/u);
});

test('each timeout of a sweep gets its own threshold', (t) => {
  const text = textOf(resultOf('stress', sweep({ 'disk:5': [{}, {}], 'disk:20': [broke, {}] })));
  t.regex(
    text,
    /^The shortest stable timeout.*100 ms: .*failed under disk:20.*200 ms: No false elections up to disk:20/su,
  );
});

test('regression: one chart shows the gap, the false elections and the write p99 across the loads', async (t) => {
  const report = reportOf(
    ladder({ 'disk:20': { ...broke, ...gap(1.5), ...writes(300) }, 'disk:5': { ...gap(0.5), ...writes(9) } }),
  );
  const panels = report.blocks.flatMap((block) => (block.type === 'panels' ? block.panels : []));
  t.deepEqual(
    panels.map(({ lines }) => lines[0]?.points.map(({ y }) => y)),
    [
      [70, 50, 150],
      [0, 0, 1],
      [9, 300],
    ],
  );
  t.notRegex((await renderPictures(report)).get('stability-by-load') ?? 'NaN', /NaN/u);
});

test('regression: a comparison gives two counts of zero a Poisson interval, and shows the gap without judging it', (t) => {
  const [a, b] = [0.2, 0.7].map((share) => ladder({ none: { runs: [{}, {}, {}], ...gap(share) } })) as [
    Result,
    Result,
  ];
  const comparison = compareCases([a], [b], 0);
  const { figures = [], level = 0 } = comparison.cells[0] ?? {};
  const [from = 0, to = 0] = figures.find(({ figure }) => figure === 'needless')?.interval ?? [];
  // Each side ran for a minute, in which this rate would leave no event with half the risk.
  t.true(from === -to && Math.abs(Math.exp(-to) - (1 - level) / 2) < 1e-9);
  t.like(
    figures.find(({ figure }) => figure === 'heartbeatGap'),
    { a: 20, b: 70, shown: 'worse', decides: false },
  );
  t.true(hasPassed(comparison));
});

test('regression: diverging state machines get neither a threshold nor "No false elections"', (t) => {
  const trouble = [
    { type: 'outcomesDiffer', class: 'divergence', node: 'n1', count: 1, message: 'Diverged' },
  ] as const;
  for (const { cells } of [ladder({}), ladder({ 'disk:5': {}, 'disk:20': {} })])
    t.regex(
      textOf(
        resultOf(
          'stress',
          cells.map((each) => ({ ...each, trouble })),
        ),
      ),
      /^\d of \d cases? had diverging state machines\.$/mu,
    );
});
