/** Tests what `compare` says beside its headline: new findings, the files, and the regression that a pass allows. */
import test from 'ava';
import { compare, compareCases } from '../../src/lab/comparison/compare.js';
import { hasPassed } from '../../src/lab/comparison/outcome.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import type { Run } from '../../src/lab/result/format/run.js';
import type { Trouble } from '../../src/lab/result/format/trouble.js';
import { comparisonReport, verdictOf } from '../../src/report/compare/compare.js';
import { renderMarkdown } from '../../src/report/render/markdown.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderText } from '../../src/report/render/text.js';
import { watchWarnings } from '../lab/warnings.js';
import { kinds, resultWith, withRuns } from '../lab/verdict/kinds.js';
import { cellOf, clientsOf, electionOf, throughputOf } from './fixture.js';

function comparisonOf(a: CellResult, b: CellResult, maxRegression = 0) {
  return compareCases([resultWith(a)], [resultWith(b)], maxRegression);
}

function textOf(a: CellResult, b: CellResult, maxRegression = 0): string {
  return renderText(comparisonReport(comparisonOf(a, b, maxRegression), maxRegression), { columns: 1000 });
}

function troubleOf(type: string, kind: Trouble['class']): Trouble {
  return { type, class: kind, node: 'n2', count: 1, message: `Planted ${type}` };
}

function around(ms: number, count = 20): CellResult {
  return cellOf(
    { engine: 'simulation' },
    Array.from({ length: count }, (_, at) => electionOf(ms + (at % 2 ? 30 : -30))),
  );
}

const rejectedWrites = { count: 42, applied: 48, firstError: 'no price' };
const { bench, loadedBench, stress, faultStress, throughput, systemStress } = kinds;
const clusters = [bench, loadedBench, stress, faultStress, throughput];
const clients = { ...clientsOf(5, 6), sent: 1000, acknowledged: 1000 };
const retried = { ...clients, failedAttempts: 3, commonestError: { count: 3, message: 'refused' } };

const defects: readonly [string, readonly CellResult[], (of: CellResult) => CellResult][] = [
  ['42 of 48 writes', clusters, (of) => ({ ...of, rejectedWrites })],
  ['Planted tailDropped', clusters, (of) => ({ ...of, trouble: [troubleOf('tailDropped', 'trouble')] })],
  [
    'Planted machineHalted',
    [bench, stress],
    (of) => ({ ...of, trouble: [troubleOf('machineHalted', 'halt')] }),
  ],
  ['had writes that failed', [stress], (of) => withRuns(of, { clients: { ...clients, acknowledged: 999 } })],
  ['most writes failed', [stress], (of) => withRuns(of, { clients: { ...clients, acknowledged: 1 } })],
  ['had write errors', [stress, systemStress], (of) => withRuns(of, { clients: retried })],
];

for (const [words, cases, plant] of defects)
  test(`a comparison says "${words}" only if the second result alone has that finding, which fails nothing`, (t) => {
    for (const sound of cases) {
      const flawed = plant(sound);
      t.true(textOf(sound, flawed).includes(words));
      // A stress test with two runs has too few samples to pass at all.
      t.is(hasPassed(comparisonOf(sound, flawed)), hasPassed(comparisonOf(sound, sound)));
      for (const second of [sound, flawed]) t.false(textOf(flawed, second).includes(words));
    }
  });

test("regression: the baseline's trouble hides no other kind, and a dropped trial is no defect of the nodes", (t) => {
  const before = { ...bench, trouble: [troubleOf('tailDropped', 'trouble')] };
  const trouble = [...before.trouble, troubleOf('restoreUntested', 'trouble')];
  t.deepEqual(textOf(before, { ...bench, trouble }).match(/Planted \w+/gu), ['Planted restoreUntested']);
  const { newFindings } = comparisonOf(loadedBench, { ...loadedBench, droppedTrials: 5, rejectedWrites });
  t.deepEqual(
    newFindings.map(({ type }) => type),
    ['rejectedWrites'],
  );
});

test('regression: results whose summaries were left out still compare', (t) => {
  for (const sound of Object.values(kinds)) {
    const trimmed = { ...sound, summary: {} as CellResult['summary'] };
    t.is(textOf(trimmed, trimmed), textOf(sound, sound));
  }
});

test('a finding that fails a comparison appears once, and hides no other', (t) => {
  const trouble = [troubleOf('outcomesDiffer', 'divergence'), troubleOf('nodeStuck', 'failure')];
  t.deepEqual(textOf(bench, { ...bench, trouble }).match(/Planted \w+/gu), [
    'Planted outcomesDiffer',
    'Planted nodeStuck',
  ]);
});

test.serial('an improvement with a new finding in any round is qualified, and warns no script', (t) => {
  const warnings = watchWarnings(t);
  const slow = resultWith(around(300));
  const flawed = resultWith({ ...around(100), rejectedWrites });
  t.like(verdictOf(compareCases([slow, slow], [resultWith(around(100)), flawed], 0), 0), {
    text: 'The second result is faster to elect a leader, but it had writes that its state machine rejected.',
    tone: 'warning',
  });
  compare(slow, flawed);
  t.deepEqual(warnings, []);
});

test('a comparison names the files of both sides as plain text', async (t) => {
  const files = { first: ['a.json', '`b`.json'], second: ['<b>*&lt;\u001B.json'] };
  const report = comparisonReport(comparisonOf(bench, bench), 0, [], files);
  t.true(renderText(report).includes('First (baseline): a.json, `b`.json. Second: <b>*&lt;␛.json.'));
  t.regex(await renderPage(report), /`b`\.json\. Second: &/u);
  t.true(renderMarkdown(report).includes(String.raw`Second: \<b\>\*\&lt;␛.json.`));
});

function withSeed(measured: CellResult, seed: number): CellResult {
  return { ...measured, cell: { ...measured.cell, cluster: { ...measured.cell.cluster, seed } } };
}

function thrice(measured: CellResult): CellResult {
  return { ...measured, runs: [1, 2, 3].map((run) => ({ ...(measured.runs[0] as Run), run })) };
}

const writing = { ...throughput, throughput: [900, 1000, 1100].map((rate) => throughputOf(rate)) };

for (const [title, a, b, maxRegression, expected] of [
  ['equal latencies', around(158), around(158), 0, /rule out 18 % higher election latency.*`--elections`/u],
  [
    'a tolerated slowdown',
    around(158),
    withSeed(around(199), 8),
    0.2,
    /rule out 44 % higher election latency.*`--elections`/u,
  ],
  ['throughput', writing, writing, 0, /rule out \d+ % lower throughput.*`--runs`/u],
  [
    'stress tests',
    thrice(stress),
    thrice(stress),
    0,
    /rule out [\d.]+ more false elections per minute.*`--duration`/u,
  ],
  ['stress tests with faults', faultStress, faultStress, 0, /higher election latency[^`]*`--runs`/u],
  [
    'systems',
    thrice(systemStress),
    thrice(systemStress),
    0,
    /rule out [\d.]+ more interruptions per minute/u,
  ],
] as const)
  test(`a pass of ${title} says which regression remains possible, and how to narrow that`, (t) => {
    t.regex(textOf(a, b, maxRegression), expected);
  });

test('a clear regression or improvement leaves no regression open', (t) => {
  for (const ms of [100, 400]) t.notRegex(textOf(around(200), around(ms)), /rule out/u);
});
