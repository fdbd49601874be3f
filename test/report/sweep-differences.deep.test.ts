/** Tests that the headline and the tables of a sweep compare only cases that differ in one option. */
import test from 'ava';
import type { Result } from '../../src/lab/result/format/result.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { formatDifference } from '../../src/report/words.js';
import { cellOf, electionOf, needlessOf, resultOf, throughputOf, unwon } from './fixture.js';
import { electionsWith, pageTextOf, sweepOver, textOf, typicalElections } from './sweep-cases.js';

const contention = ['none', 'burners:4x'];
const electionTimeoutMs = [150, 300];
const profile = ['standard', 'vanilla'] as const;
const system = ['ours', 'etcd'];

const headlineOf = (result: Result): string =>
  /^(?:Election latency|Throughput): (.*)\.$/mu.exec(textOf(result))?.[1] ?? '';

const cost =
  'an election takes 30.0 ms to 60.0 ms longer with burners:4x than with no load, a ratio of 1.10 to 1.40';
const costOfTimeout =
  'an election takes 150 ms longer with election-timeout=300 ms than with election-timeout=150 ms, a ratio of 2.00';

for (const [what, lists, headline] of [
  ['load and timeout', { contention, electionTimeoutMs }, cost],
  [
    'timeout and load, with the idle case last',
    { electionTimeoutMs, contention: contention.toReversed() },
    cost,
  ],
  [
    'loads',
    { contention: [...contention, 'burners:1x'] },
    'an election takes 60.0 ms (CI) longer with burners:4x than with no load',
  ],
  [
    'loads without an idle case',
    { contention: ['burners:4x', 'burners:1x'] },
    'an election takes 45.0 ms (CI) longer with burners:4x than with burners:1x',
  ],
  ['three options', { nodes: [3, 5], contention, electionTimeoutMs }, cost],
  [
    'profiles',
    { profile },
    'an election takes 30.0 ms (CI) longer with profile=vanilla than with profile=standard',
  ],
  [
    'timeouts and profiles',
    { electionTimeoutMs, profile },
    'an election takes 30.0 ms to 60.0 ms longer with profile=vanilla than with profile=standard, a ratio of 1.20',
  ],
  [
    'timeouts and systems',
    { electionTimeoutMs, system },
    'an election takes 30.0 ms to 60.0 ms longer with etcd than with ours, a ratio of 1.20',
  ],
  [
    'systems and loads',
    { system, contention },
    'an election takes 60.0 ms longer with burners:4x than with no load, a ratio of 1.33 to 1.40',
  ],
  ['timeouts and sizes', { electionTimeoutMs, nodes: [3, 5] }, costOfTimeout],
  ['sizes and timeouts', { nodes: [3, 5], electionTimeoutMs }, costOfTimeout],
] as const)
  test(`regression: the headline of a sweep of ${what} compares like with like`, (t) => {
    const result = sweepOver(lists, typicalElections);
    t.is(headlineOf(result).replace(/CI [\d.]+ to [\d.]+/u, 'CI'), headline);
    t.regex(textOf(result, 80), /^.+(?:\n.+)?\nThe leader crashes/u);
  });

test('a sweep of systems under a load also compares the systems', (t) => {
  t.regex(
    textOf(sweepOver({ system, contention }, typicalElections)),
    /^By system: an election takes 30\.0 ms longer with etcd than with ours, a ratio of 1\.14 to 1\.20\.$/mu,
  );
});

test('cases that form no grid are compared with the first, and keep their names', (t) => {
  const { cells } = sweepOver({ contention, electionTimeoutMs }, typicalElections);
  for (const some of [cells.slice(1), [...cells, ...cells]])
    t.regex(
      textOf(resultOf('bench', some)),
      /^Election latency: .* longer with ".*" than with ".*^case +p50/msu,
    );
});

test('a reference without data is not replaced by another case', (t) => {
  const result = sweepOver({ contention, electionTimeoutMs }, (values) =>
    values.contention === 'none' && values.electionTimeoutMs === 150 ? [] : typicalElections(values),
  );
  t.regex(headlineOf(result), /takes 30\.0 ms .* given election-timeout=300 ms/u);
  t.regex(textOf(result), /^burners:4x +150 +210 +\d+–\d+ +212 /mu);
});

const unstable: typeof typicalElections = (values) => [...typicalElections(values), needlessOf('link')];

test('unstable cases show the cost of a load or a profile, with their false elections', (t) => {
  for (const lists of [{ contention }, { profile }])
    t.regex(
      headlineOf(sweepOver({ ...lists, electionTimeoutMs }, unstable)),
      /takes 30\.0 ms to 60\.0 ms longer .*; 1 false election in [\d.]+ s per case$/u,
    );
});

test('regression: equal medians of few samples are no tie', (t) => {
  for (const lists of [{ nodes: [3, 5] }, { contention }, { profile, electionTimeoutMs }]) {
    for (const count of [2, 3, 7])
      t.regex(headlineOf(sweepOver(lists, () => electionsWith({}, count, 15))), /too few samples/u);
    t.regex(headlineOf(sweepOver(lists, () => electionsWith({}, 101, 15))), /\btied?\b/u);
  }
});

test('faults without a leader give a difference without an undefined figure', (t) => {
  const lost = Array.from({ length: 60 }, () => electionOf(0, { ...unwon, outcome: 'nobody' }));
  for (const losing of [
    ['none', 'standard'],
    ['burners:4x', 'vanilla'],
    [...contention, ...profile],
  ])
    for (const lists of [{ contention }, { profile, electionTimeoutMs }]) {
      const text = textOf(
        sweepOver(lists, (values) => [
          ...typicalElections(values),
          ...(losing.includes(values.contention ?? values.profile ?? '') ? lost : []),
        ]),
      );
      t.regex(text, losing.length === 2 ? /^Election latency: most faults get no leader with /mu : /∞/u);
      t.notRegex(text, /NaN|Infinity|undefined|\btied?\b/u);
    }
});

test('regression: each swept option has a column, and each case one line with the ratio to its reference', async (t) => {
  const result = sweepOver({ contention, electionTimeoutMs }, typicalElections);
  const text = pageTextOf(result);
  t.regex(text, /^Election latency, ms\ncontention +election/mu);
  t.regex(
    text,
    /─\nnone +150 .* 1\.00 .*\nnone +300 .* 1\.00 .*\nburners:4x +150 .* 1\.40 .*\nburners:4x +300 .* 1\.10 .*\n/u,
  );
  t.regex(text, /^burners:4x +300 +\+30 \(\+2\S* to \+3\S+\) +\+30 \(.*\)$/mu);
  t.regex(
    pageTextOf(result, 44),
    /^burners:4x +300 +330 +1\.10$/mu,
    'a table that is split repeats all options',
  );
  const page = await renderPage(reportOf(result));
  t.regex(page, /<span class="interval">149–151<\/span>/u);
  t.regex(page, /<span class="interval">\(\+2[^<]* to [^<]*\)<\/span>/u);
});

test("the table of a sweep keeps a script's own names beside the options", (t) => {
  const { cells } = sweepOver({ profile, electionTimeoutMs }, typicalElections);
  const named = cells.map((each, at) => ({ ...each, cell: { ...each.cell, name: `trial-${at}` } }));
  t.regex(textOf(resultOf('bench', named)), /^trial-3 +vanilla +300 +360 /mu);
});

test('regression: a sweep of throughput compares like with like', (t) => {
  const cells = [3, 5].flatMap((nodes) =>
    [1, 64].map((clients) => {
      const runs = [0.99, 1, 1.01].map((share) => throughputOf((share * 1500 * clients) / nodes));
      const measured = cellOf({ writes: true }, [], [], runs);
      return { ...measured, cell: { ...measured.cell, varied: { clients, nodes } } };
    }),
  );
  t.is(
    headlineOf(resultOf('bench', cells)),
    'the cluster completes 200 writes/s to 12,800 writes/s more with nodes=3 than with nodes=5, a ratio of 1.67',
  );
  t.regex(textOf(resultOf('bench', cells)), / 5 +64 +19,200 /mu);
});

const unstableIf = (isUnstable: boolean) => (isUnstable ? [needlessOf('link')] : []);

const misleading: Record<string, [...Parameters<typeof sweepOver>, RegExp]> = {
  'the heaviest load has few samples': [
    { contention: [...contention, 'burners:16x'] },
    (values) => typicalElections(values).slice(0, values.contention === 'burners:16x' ? 2 : 21),
    /with burners:4x .*; the effect of burners:16x is uncertain/u,
  ],
  'the first value is unstable': [
    { electionTimeoutMs: [20, 150, 300], nodes: [3, 5] },
    (values) => [...typicalElections(values), ...unstableIf(values.electionTimeoutMs === 20)],
    /280 ms longer .* than with election-timeout=20 ms.*; 1 false election in .* in the worst case/u,
  ],
  'the only value that differs is unstable': [
    { nodes: [3, 5, 7], profile },
    ({ nodes, profile: name }) => [
      ...electionsWith({ detect: nodes === 7 && name === 'vanilla' ? 900 : 136 }),
      ...unstableIf(nodes === 7),
    ],
    /764 ms .* given nodes=7.*; 1 false election in .* in the worst case/u,
  ],
  'the reference lies between two systems': [
    { system: [...system, 'slow'], nodes: [3, 5] },
    (values) => electionsWith({ detect: { etcd: 66, slow: 196 }[values.system ?? ''] ?? 96 }),
    /takes 130 ms longer with slow than with etcd/u,
  ],
  'only the reference is noisy': [
    { nodes: [3, 5, 9] },
    ({ nodes }) =>
      nodes === 3
        ? electionsWith({ detect: 150 }, 21, 140)
        : electionsWith({ detect: nodes === 5 ? 120 : 180 }),
    /60\.0 ms .* with nodes=9 than with nodes=5; the tail is longer with nodes=3/u,
  ],
  'the order depends on the setting': [
    { system, nodes: [3, 5] },
    (values) => electionsWith({ detect: values.system === 'ours' ? 100 : values.nodes === 3 ? 150 : 80 }),
    /takes 50\.0 ms .* with etcd .* given nodes=3.*reversed with nodes=5$/u,
  ],
  'one cluster of each case cannot show a slower campaign': [
    { nodes: [3, 9] },
    ({ nodes }) => electionsWith({ vote: nodes === 9 ? 22 : 19 }, 100, 15),
    /too few samples/u,
  ],
  'three samples happen to be close': [{ contention }, () => electionsWith({}, 3), /too few samples/u],
};

for (const [what, [lists, electionsOf, headline]] of Object.entries(misleading))
  test(`regression: the headline of a sweep does not mislead if ${what}`, (t) => {
    t.regex(headlineOf(sweepOver(lists, electionsOf)), headline);
  });

test('regression: a sweep states the effect of each option but the seed', (t) => {
  const text = textOf(sweepOver({ seed: [1, 2], nodes: [3, 5], electionTimeoutMs }, typicalElections));
  t.regex(
    text,
    /^Election latency: .* with election-timeout=.*\n.*\n\nBy nodes: .* a tie .*\n\nElection latency, ms/u,
  );
});

test('regression: the rounding errors of virtual time are no difference', (t) => {
  t.is(formatDifference({ a: 1, b: 1, difference: 1e-13, interval: [-2e-12, 0.004] }), '0 (0 to +<0.01)');
});

test('regression: a narrow table wraps its text before it splits an interval', (t) => {
  const interval = '+57.4 (+47.9 to +76.4)';
  const table = {
    type: 'table',
    head: ['contention', 'p50 (CI)', 'campaign p50 (CI)', 'phase'],
    rows: [['burners:16x', interval, interval, 'vote or failure detection']],
  } as const;
  const text = renderText({ ...reportOf(resultOf('bench', [cellOf({}, [])])), blocks: [table] });
  t.true(text.includes(`${interval}  ${interval}`), text);
});
