import test from 'ava';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { hasPassed } from '../../src/lab/comparison/outcome.js';
import type { Result } from '../../src/lab/result/format/result.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { resultOf } from './fixture.js';
import { broke, caseOf, gap, sweep, writes, type Sketch } from './stress-cases.js';
import { pageTextOf, textOf } from './sweep-cases.js';

function ladder(loads: Readonly<Record<string, Sketch>>): Result {
  return resultOf(
    'stress',
    Object.entries({ none: {}, ...loads }).map(([load, sketch]) => caseOf(load, sketch)),
  );
}

for (const [loads, sentence] of [
  [{ 'disk:5': {}, 'disk:20': broke }, 'held up to disk:5, and failed under disk:20'],
  [{ 'disk:5': {}, 'disk:20': {} }, 'not reached, held up to disk:20'],
  [{ 'disk:5': broke, 'disk:20': broke }, 'failed even under disk:5'],
  [{ 'disk:5': broke, 'disk:20': {} }, 'none, because it failed under disk:5 but held under disk:20'],
] as const)
  test(`a report words the threshold: ${sentence}`, (t) => {
    t.true(textOf(ladder(loads)).includes(`\nThreshold: ${sentence}.\n`));
  });

test('regression: a multiple of the CPUs takes its place in the ladder and the chart by the recorded CPUs', (t) => {
  const given = ladder({ 'burners:1': {}, 'burners:4': {}, 'burners:3x': {} });
  for (const [cores, heaviest, positions] of [
    [1, 'burners:4', [0, 1, 3, 4]],
    [64, 'burners:3x', [0, 1, 4, 192]],
  ] as const) {
    const result = { ...given, machine: { ...given.machine, cores } };
    t.true(textOf(result).includes(`held up to ${heaviest}.`));
    const chart = reportOf(result).blocks.find((block) => block.type === 'panels');
    t.deepEqual(
      chart?.panels[0]?.lines[0]?.points.map(({ x }) => x),
      [...positions],
    );
  }
});

test('regression: a stable timeout has its evidence although a shorter one failed', (t) => {
  t.regex(
    pageTextOf(resultOf('stress', sweep({ 'disk:5': [broke, { durationMs: 60_000 }] }))),
    /at a timeout of 200 ms.*in 60 s, the rate is below 3 per minute/su,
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
  t.regex(textOf(result), /^Failed: .*it had diverging state machines/mu);
  t.notRegex(textOf(result), /Use a timeout/u);
  const grid = reportOf(result).blocks.find((block) => block.type === 'grid');
  t.like(grid?.rows[0]?.tiles[0], {
    text: 'failed',
    about: 'disk:5: failed, had diverging state machines; 1 false election in 20 s',
  });
});

test('each timeout of a sweep gets its own threshold', (t) => {
  const text = textOf(resultOf('stress', sweep({ 'disk:5': [{}, {}], 'disk:20': [broke, {}] })));
  t.regex(text, /timeout=100: .*failed under disk:20\.\n.*timeout=200: not reached/u);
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

test('regression: diverging state machines fail a test without false elections', (t) => {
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
      /^Failed: .*it had diverging state machines/mu,
    );
});
