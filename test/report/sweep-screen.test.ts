/** Tests what the terminal shows of a sweep, and that it fits one screen. */
import test from 'ava';
import type { Result } from '../../src/lab/result/format/result.js';
import { summarize } from '../../src/lab/result/statistics/statistics.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { resolveCells } from '../../src/lab/run/options/cells.js';
import { isAlert } from '../../src/report/findings/findings.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, needlessOf, resultOf, throughputOf } from './fixture.js';
import { electionsWith, pageTextOf, sweepOver, textOf, typicalElections } from './sweep-cases.js';

const longNames = ['small', 'medium', 'large'].map(
  (size) => `the ${size} production cluster in Frankfurt, with slow disks`,
);

function withOutages(cases: readonly CellOptions[]): Result {
  const cells = resolveCells(cases).map((cell, at) => {
    const elections = electionsWith({ vote: 3 + 10.3 * at }).map((each) => ({
      ...each,
      fault: cell.fault,
      outageMs: 200,
    }));
    return { ...cellOf(cases[at] ?? {}, elections), cell };
  });
  return resultOf('bench', cells);
}

function written(names: readonly string[], options: CellOptions = {}): Result {
  const cells = names.map((name, at) => {
    const runs = [0.99, 1, 1.01].map((share) => {
      const run = throughputOf(share * 10_000 * (at + 1));
      return 'rate' in options
        ? { ...run, writes: { ...run.writes, offeredPerSecond: 40_000, refusedMs: summarize([2]) } }
        : run;
    });
    return cellOf({ name, writes: true, ...options }, [], [], runs);
  });
  return resultOf('bench', cells);
}

const sweeps: Record<string, () => Result> = {
  'sizes with a p99': () =>
    sweepOver({ nodes: [3, 5, 9] }, ({ nodes = 0 }) => electionsWith({ vote: nodes }, 300, 15)),
  loads: () =>
    sweepOver({ contention: ['none', 'burners:1x', 'burners:4x+disk:200/1000@leader'] }, typicalElections),
  'systems and loads': () =>
    sweepOver({ system: ['ours', 'etcd'], contention: ['none', 'burners:4x'] }, typicalElections),
  'three options': () =>
    sweepOver(
      { profile: ['standard', 'vanilla'], nodes: [3, 9], electionTimeoutMs: [150, 1000] },
      typicalElections,
    ),
  'long names': () =>
    resultOf(
      'bench',
      longNames.map((name, at) => cellOf({ name }, electionsWith({ vote: 3 + 20 * at }))),
    ),
  'long names, delays and clients': () =>
    withOutages(longNames.map((name, at) => ({ name, clients: 1, linkDelay: 1 + 2 * at }))),
  'faults with clients': () =>
    withOutages((['crash', 'transfer', 'cut-in'] as const).map((fault) => ({ fault, clients: 1 }))),
  regions: () =>
    withOutages(
      [5, 10, 20].map((regionDelay) => ({
        regions: { a: ['n1', 'n2'], b: ['n3', 'n4', 'n5'] },
        regionDelay,
        clients: 1,
      })),
    ),
  writes: () => written(['a', 'b', 'c']),
  'writes with long names and a fault': () => written(longNames, { fault: 'crash' }),
  'too many writes with a fault': () => written(['a', 'b', 'c'], { fault: 'crash', rate: 50_000 }),
  'one case of too many writes': () => written(['a'], { fault: 'crash', rate: 50_000 }),
};

for (const [what, measure] of Object.entries(sweeps))
  test(`a sweep of ${what} fits one screen, with one table`, (t) => {
    const result = measure();
    const text = renderText({ blocks: reportOf(result).blocks.filter((block) => !isAlert(block)) });
    t.true(text.split('\n').length <= 20 + 2 * Math.max(0, result.cells.length - 3), text);
    t.notRegex(text, /.{81}/u);
    t.is(text.match(/^─+$/gmu)?.length, 1);
  });

test('regression: a slower campaign does not hide a faster election', (t) => {
  for (const profile of [
    ['standard', 'vanilla'],
    ['vanilla', 'standard'],
  ] as const) {
    const withDetection = (detect: number): string =>
      textOf(
        sweepOver({ profile }, (values) =>
          electionsWith(values.profile === 'standard' ? { preVote: 5 } : { detect }, 21, 60),
        ),
      );
    t.regex(
      withDetection(160),
      /^.* 4\.0 ms .*longer with profile=standard .*, but the whole election seems 20\.0 ms shorter\./u,
    );
    t.regex(withDetection(160), /campaign (?:\+4, but p50 −|−4, but p50 \+)20$/mu);
    t.notRegex(withDetection(141), /\bbut\b/u);
  }
});

test('regression: false elections stand beside the difference, whichever case had them', (t) => {
  for (const unstable of [[3], [9], [3, 9]]) {
    const text = textOf(
      sweepOver({ nodes: [3, 9] }, ({ nodes = 0 }) => [
        ...electionsWith({ vote: nodes }),
        ...(unstable.includes(nodes) ? [needlessOf('link')] : []),
      ]),
    );
    t.regex(text, /^Election latency: .* 6\.0 ms .* with nodes=9 .*; 1 false election/mu);
    t.is(/^ +9 .* \+6 \(.*\) +1$/mu.test(text), unstable.includes(9), text);
  }
});

test('the page has the statistics and differences that the terminal omits', (t) => {
  const result = sweepOver({ contention: ['none', 'burners:4x'] }, typicalElections);
  for (const detail of [/ mean +ratio /u, /corrected for 2 comparisons/u]) {
    t.regex(pageTextOf(result), detail);
    t.notRegex(textOf(result), detail);
  }
});
