/** Tests how rankings and comparisons treat cases with false elections. */
import test from 'ava';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { parseResult } from '../../src/lab/result/files/read.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import { summarizeCell } from '../../src/lab/result/figures/summary.js';
import { verdictOf } from '../../src/report/compare/compare.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, needlessOf, resultOf, throughputOf } from './fixture.js';

const around = (ms: number): CellResult['elections'] =>
  Array.from({ length: 30 }, (_, at) => electionOf(ms - 1 + (at % 3)));

function simulated(name: string, ms: number, falseElections?: number): CellResult {
  const stability = falseElections === undefined ? undefined : { durationMs: 60_000, falseElections };
  const found = { ...cellOf({ name, engine: 'simulation' }, around(ms)), stability };
  return { ...found, summary: summarizeCell(found) };
}

const kinds: Record<string, (name: string, ms: number, lost: number) => CellResult> = {
  simulated,
  threaded: (name, ms, lost) =>
    cellOf({ name }, [...around(ms), ...Array.from({ length: lost }, () => needlessOf('link'))]),
  throughput: (name, ms, newTerms) =>
    cellOf(
      { name, writes: true },
      [],
      [],
      [-1, 0, 1].map((more) => ({ ...throughputOf(1e6 / ms + more), newTerms: more === 0 ? newTerms : 0 })),
    ),
};

for (const [kind, caseOf] of Object.entries(kinds)) {
  test(`regression: the headline names the false elections of the fastest ${kind} case`, (t) => {
    const textOf = (...others: CellResult[]): string =>
      renderText(reportOf(resultOf('bench', [caseOf('a', 50, 2), ...others])), { columns: 1000 });
    t.regex(textOf(caseOf('b', 100, 0), caseOf('c', 200, 0)), /with "a".*; 2 false elections in \d/u);
    t.regex(textOf(caseOf('b', 100, 0)), /with "b".*; 2 false elections/u);
    t.regex(textOf(caseOf('b', 100, 1)), /than with .*; 2 false elections .*in the worst case/u);
  });
}

test('an ablation marks a faster variant that is unstable', (t) => {
  const result = resultOf('ablate', [simulated('all', 100, 0), simulated('without leases', 50, 9)]);
  t.regex(renderText(reportOf(result)), /lower without leases \(unstable\).*9 false elections in 60 s/su);
});

const stored = (cell: CellResult): Result[] => [
  parseResult(JSON.stringify(resultOf('bench', [cell])), 'a.json'),
];

test('simulated false elections fail a comparison, and a few qualify an improvement', (t) => {
  const after = stored(simulated('a', 50, 20));
  const older = compareCases(stored(simulated('a', 100)), stored(simulated('a', 50, 2)), 0);
  t.deepEqual(older.problems, []);
  t.is(
    verdictOf(compareCases(stored(simulated('a', 100)), after, 0), 0).text,
    'The second result is less stable.',
  );
  t.like(verdictOf(older, 0), {
    text: 'The second result is faster to elect a leader, but it has false elections.',
    tone: 'warning',
  });
  t.like(verdictOf(compareCases(stored(simulated('a', 100, 0)), after, 0), 0), {
    text: 'The second result is less stable (a).',
    tone: 'bad',
  });
});
