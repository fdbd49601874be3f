/** Tests what a sweep says about cases whose slowest elections differ. */
import test from 'ava';
import type { Election, Phases } from '../../src/lab/result/format/election.js';
import type { Result } from '../../src/lab/result/format/result.js';
import { isChart } from '../../src/report/blocks.js';
import { renderMarkdown } from '../../src/report/render/markdown.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, resultOf, unwon } from './fixture.js';
import { electionsWith, sweepOver, textOf } from './sweep-cases.js';

interface Sketch extends Partial<Phases> {
  readonly count?: number;
  readonly turns?: number;
  /** Chooses the elections that lose 300 ms in failed rounds. */
  readonly isSlow?: (at: number) => boolean;
}

function electionsOf({ count = 60, turns = 5, isSlow, ...phases }: Sketch): Election[] {
  const slow = electionsWith({ ...phases, lostRounds: 300 }, count);
  return electionsWith(phases, count).map((fast, at) => ({
    ...(isSlow?.(at) ? (slow[at] as Election) : fast),
    run: 1 + Math.floor((at * turns) / count),
  }));
}

function named(...sketches: Sketch[]): Result {
  return resultOf(
    'bench',
    sketches.map((sketch, at) => cellOf({ name: 'abc'.charAt(at) }, electionsOf(sketch))),
  );
}

const tailed: Sketch = { isSlow: (at) => at % 5 === 0 };
const rare: Sketch = { count: 200, isSlow: (at) => at % 20 === 0 };
const headlineOf = (result: Result): string => /^Election latency: (.*)/mu.exec(textOf(result))?.[1] ?? '';

// prettier-ignore
const rows: Record<string, [cases: Sketch[], headline: RegExp, lastColumn: string]> = {
  'equal medians': [[{}, tailed], /^p50 140 ms to 141 ms, but the tail is longer with "b" than with "a" \(p90 440 against 142 ms\)\.$/u, 'longer tail'],
  'a tail in the reference': [[tailed, {}], /tail is longer with "a" than with "b"/u, 'shorter tail'],
  'one cluster for each case': [[{ turns: 1 }, { ...tailed, turns: 1 }], /tail is longer with "b"/u, 'longer tail'],
  'a tail beyond the p90': [[{ count: 200 }, rare], /\(5 % against 0 % over 177 ms\)/u, 'longer tail'],
  'an opposite median': [[tailed, { detect: 156 }], /^the p50 is 19\.5 ms .*longer with "b" than with "a".*, but the tail is shorter \(p90 162 against 440 ms\)/u, 'p50 +19.5, shorter tail'],
  'a rare tail beyond a much higher median': [[rare, { count: 200, detect: 236 }], /longer with "b" .*, but the tail is shorter/u, 'p50 +99.9, shorter tail'],
  'a longer campaign': [[{}, { ...tailed, detect: 134, vote: 5 }], /^p50 .*, but the tail is longer with "b" than with "a"/u, 'campaign +2, longer tail'],
  'a median of one case and a tail of another': [[{}, { detect: 236 }, { ...tailed, detect: 136.1 }], /longer with "b" .*; the tail is longer with "c"/u, 'longer tail'],
  'a reference between two tails': [[{ isSlow: (at) => at % 10 === 0 }, {}, tailed], /tail is longer with "c" than with "b"/u, 'p50 tie'],
  'a plain shift': [[{}, { detect: 236 }], /^an election takes 100 ms (?!.*tail)/u, ')'],
  'a tail that grows more than the median': [[{}, { ...tailed, detect: 146 }], /^the p50 is 10\.\d ms .*longer with "b" than with "a", and the tail grows more \(p90 450 against 142 ms\)\.$/u, 'longer tail'],
  'a tail that grows with the median': [[tailed, { ...tailed, detect: 336 }], /^an election takes 200 ms (?!.*tail)/u, ')'],
  'a stalled turn beside a higher median': [[{}, { detect: 146, isSlow: (at) => at >= 48 }], /^an election takes (?!.*tail)/u, ')'],
  'a stalled turn': [[{}, { isSlow: (at) => at >= 48 }], /a tie of the medians/u, 'p50 tie'],
  'a stall in the only cluster': [[{ turns: 1 }, { turns: 1, isSlow: (at) => at >= 42 && at < 54 }], /a tie of the medians/u, 'p50 tie'],
  'two slow elections of twenty': [[{ count: 20 }, { count: 20, isSlow: (at) => at % 10 === 0 }], /a tie of the medians/u, 'p50 tie'],
  'equal cases without a p99': [[{}, {}], /a tie of the medians within 10 %\.$/u, 'p50 tie'],
  'equal cases with a p99': [[{ count: 300 }, { count: 300 }], /a tie within 10 %\.$/u, '  tie'],
  'an uncertain p99': [[{ count: 300 }, { count: 300, isSlow: (at) => at % 75 === 0 }], /a tie of the medians/u, 'p50 tie'],
};

for (const [what, [cases, headline, lastColumn]] of Object.entries(rows))
  test(`the headline and the table of a sweep judge the tails, given ${what}`, (t) => {
    const result = named(...cases);
    t.regex(headlineOf(result), headline);
    t.true(textOf(result).includes(`${lastColumn}\nCampaign:`), textOf(result));
  });

test('faults without a leader belong to the tail', (t) => {
  const lossy = electionsOf({}).map((each, at) =>
    at % 5 === 0 ? electionOf(0, { ...unwon, outcome: 'nobody', run: each.run }) : each,
  );
  const result = sweepOver({ nodes: [3, 5] }, ({ nodes }) => (nodes === 5 ? lossy : electionsOf({})));
  t.regex(headlineOf(result), /tail is longer with nodes=5 than with nodes=3 \(20 % against 0 %/u);
});

test('the tails of systems and of loads are compared, also in Markdown', (t) => {
  for (const lists of [{ system: ['ours', 'etcd'] }, { contention: ['none', 'burners:4x'] }]) {
    const result = sweepOver(lists, ({ system, contention }) =>
      electionsOf(system === 'etcd' || contention === 'burners:4x' ? tailed : {}),
    );
    t.regex(
      renderMarkdown(reportOf(result)),
      /tail is longer with (?:etcd|burners:4x) than.*\| 20 % against 0 % over 177 ms \|/su,
    );
  }
});

function withTailsAt(...sizes: number[]): Result {
  return sweepOver({ nodes: [3, 5, 9], electionTimeoutMs: [150, 300] }, ({ nodes = 0, electionTimeoutMs }) =>
    electionsOf(electionTimeoutMs === 150 && sizes.includes(nodes) ? tailed : {}),
  );
}

test('a grid leads with the option that changes the tail, and says at which settings', (t) => {
  t.regex(
    headlineOf(withTailsAt(3, 5, 9)),
    /tail is longer with \S+=150 ms than with \S+=300 ms \(p90 440 against 142 ms given nodes=\d\)\.$/u,
  );
  t.regex(
    textOf(withTailsAt(5, 9)),
    /^By election timeout: .* tail is longer .* at 2 of 3 settings \(.*\)\.$/mu,
  );
  t.regex(headlineOf(withTailsAt(9)), /with nodes=9 than with nodes=3 given election-timeout=150 ms/u);
});

function withLongNames(length: number, ...sketches: Sketch[]): string {
  const cells = sketches.map((sketch, at) =>
    cellOf({ name: `${at} ${'cluster '.repeat(20)}`.slice(0, length).trim() }, electionsOf(sketch)),
  );
  return textOf(resultOf('bench', cells), 80);
}

test('a narrow table keeps a column for the tail, and drops the campaign first unless the headline rests on it', (t) => {
  for (const [count, column] of [
    [20, 'max'],
    [60, 'p90'],
    [300, 'p99'],
  ] as const)
    t.regex(
      withLongNames(60, { count }, { count, detect: 156 }),
      new RegExp(`^case +p50 +${column} +diff`, 'mu'),
    );
  t.regex(withLongNames(30, {}, { detect: 156 }), /^case +p50 +p50 CI +p90 +max +diff/mu);
  t.regex(withLongNames(30, {}, { detect: 134, vote: 5 }), /^case .* p90 +campaign /mu);
});

test('on the page of a sweep, the distributions precede the first table and its glossary', (t) => {
  const { blocks } = reportOf(sweepOver({ nodes: [3, 5] }, () => electionsOf({})));
  const titles = blocks.flatMap((block) => {
    if (isChart(block)) return block.title;
    return block.type === 'table' ? block.caption : [];
  });
  t.is(titles[0], 'Election latency distribution');
  t.true(titles.includes('Election latency, ms'));
  t.true(titles.includes('Difference, ms'));
});
