/** Tests what the report of a single case says about its slowest elections. */
import test from 'ava';
import type { Election } from '../../src/lab/result/format/election.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { asNodeId } from '../../src/raft/brands.js';
import { benchReport } from '../../src/report/bench/bench.js';
import { cellOf, electionOf, resultOf } from './fixture.js';

function textOf(options: CellOptions, ...later: Election[]): string {
  const measured = cellOf({ elections: 2, ...options }, [electionOf(140), ...later]);
  return JSON.stringify(benchReport(resultOf('bench', [measured]), measured).blocks);
}

test('regression: the number of the slowest election says that it counts false elections', (t) => {
  t.regex(textOf({}, electionOf(150)), /Slowest election \(no\. 2\)/u);
  t.regex(
    textOf({}, electionOf(5, { fault: null }), electionOf(150)),
    /no\. 3 of 3, counting false elections/u,
  );
});

const emptyTimeline = {
  heard: [],
  notices: [],
  takeovers: [],
  suspicions: [],
  rounds: [],
  writes: [],
  leaders: [],
  known: [],
};

for (const [contention, survivor, isNamed] of [
  ['stop:900/2000@n3', 900, true],
  ['hog:900/2000@n3', 900, true],
  ['stop:20/2000@n3', 20, false],
  ['none', 900, false],
] as const)
  test(`regression: the slowest election ${isNamed ? 'names a' : 'names no'} pause under ${contention}`, (t) => {
    const text = textOf(
      { contention },
      electionOf(950, {
        lateMs: { survivor: 5555 },
        timeline: { ...emptyTimeline, stalls: [{ node: asNodeId('n3'), count: 2, totalMs: survivor }] },
      }),
    );
    t.is(text.includes('n3 stalled 2 times during the election, for 900 ms in total'), isNamed);
    t.false(text.includes('5555 ms'), 'the sum over the whole trial');
  });

test('regression: the chart of a simulation does not blame a busy machine', (t) => {
  t.regex(textOf({}), /suggests a busy machine/u);
  t.notRegex(textOf({ engine: 'simulation' }), /busy machine/u);
});

function withElections(count: number): string {
  return textOf({}, ...Array.from({ length: count - 1 }, () => electionOf(150)));
}

test('a run without a p90 says how many elections that needs', (t) => {
  t.regex(withElections(29), /"note":"A p90 needs at least 30 elections\./u);
  t.notRegex(withElections(30), /A p90 needs/u);
});
