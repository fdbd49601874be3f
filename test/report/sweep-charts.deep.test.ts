/** Tests the charts that compare the cases of a sweep, and the subtitles of exported charts. */
import test from 'ava';
import type { Result } from '../../src/lab/result/format/result.js';
import { unfolded } from '../../src/report/blocks.js';
import { renderPictures, renderSheet } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { kinds } from '../lab/verdict/kinds.js';
import { cellOf, needlessOf, resultOf, throughputOf } from './fixture.js';
import { electionsWith, sweepOver, typicalElections } from './sweep-cases.js';

const textIn = (svg = ''): string =>
  svg.replaceAll(/(?:<[^>]*>)+/gu, ' ').replaceAll(/&(?:quot|#34);/gu, '"');
const picturesOf = (result: Result): Promise<Map<string, string>> => renderPictures(reportOf(result));

test('one chart stacks the mean phases of all cases, and enlarges the time after detection', async (t) => {
  const result = sweepOver({ electionTimeoutMs: [150, 5000] }, ({ electionTimeoutMs: detect = 0 }) => [
    ...electionsWith({ detect }, 3),
    ...electionsWith({ detect, vote: 13 }, 2),
  ]);
  t.like(
    reportOf(result).blocks.find(({ type }) => type === 'bars'),
    { bars: [{ sizes: [150, 0, 1, 7] }, { sizes: [5000, 0, 1, 7] }] },
  );
  const svg = (await picturesOf(result)).get('mean-election-latency-by-phase') ?? '';
  const widths = [...svg.matchAll(/<rect[^>]* fill="url\(#phase-vote\)"[^>]*>/gu)].map(([tag]) =>
    Number(/width="([\d.]+)/u.exec(tag)?.[1]),
  );
  t.is(widths.filter((width) => width > 200).length, 2);
  t.false(
    reportOf(sweepOver({ system: ['ours', 'etcd'] }, typicalElections)).blocks.some(
      ({ type }) => type === 'bars',
    ),
  );
});

test('regression: a curve stays visible below another that coincides with it', async (t) => {
  const result = sweepOver({ nodes: [3, 5, 7] }, ({ nodes }) =>
    electionsWith({ vote: nodes === 5 ? 50 : 3 }),
  );
  const svg = (await picturesOf(result)).get('election-latency-distribution') ?? '';
  t.is(svg.match(/stroke-width="8"/gu)?.length, 1);
});

test('regression: a colour stands for the same cases in every chart of a page', (t) => {
  const result = sweepOver(
    { system: ['ours', 'etcd'], nodes: [3, 5, 7], electionTimeoutMs: [150, 300, 600] },
    typicalElections,
  );
  const lines = reportOf(result).blocks.flatMap((block) => (block.type === 'trend' ? block.lines : []));
  t.is(new Set(lines.map(({ colour }) => colour)).size, 12);
  const { blocks } = reportOf(sweepOver({ system: ['ours', 'etcd'], nodes: [3, 5] }, typicalElections));
  const meanings = unfolded(blocks).flatMap((block) =>
    block.type === 'trend' || block.type === 'lines'
      ? block.lines.flatMap(({ label, colour }) => (colour === null ? [] : `${colour} ${label.slice(0, 4)}`))
      : [],
  );
  t.is(meanings.length, 2 + 2 + 4 + 4);
  t.deepEqual([...new Set(meanings)], ['0 ours', '1 etcd']);
});

for (const [kind, measured, subtitle] of [
  [
    'a benchmark',
    kinds.bench,
    /electorate \d+\.\d+\.\d+, measured in real time\. Fault: the leader crashes; 6 elections\. Setup: 5 nodes, election timeout 150 ms.* 2 × Engine/u,
  ],
  ['a simulation', kinds.simulation, /electorate \d+\.\d+\.\d+, simulated\. /u],
  ['a system', kinds.systemBench, /service 1, measured from outside.* requested election timeout \d+ ms/u],
  [
    'a stress test',
    kinds.faultStress,
    /; 6 elections and 2 runs of 10 s\. Load: disk:5\. In disk:N, N counts ms/u,
  ],
  [
    'throughput',
    cellOf({ writes: true }, [], [], [throughputOf(9)]),
    /No injected fault; 1 run of .* 64 clients/u,
  ],
] as const)
  test(`regression: each exported chart of ${kind} says what was measured`, async (t) => {
    const result = resultOf('bench', [measured]);
    const pictures = [...(await picturesOf(result)).values(), await renderSheet(reportOf(result))];
    for (const svg of pictures) t.regex(textIn(svg), subtitle);
  });

test('an exported chart has the findings of its own cases, of the run and of the machine', async (t) => {
  const result = sweepOver({ nodes: [3, 5] }, ({ nodes }) => [
    ...electionsWith({}, nodes),
    ...(nodes === 5 ? [needlessOf('link')] : []),
  ]);
  const pictures = await picturesOf({
    ...result,
    complete: false,
    machine: { ...result.machine, busy: 0.5 },
  });
  t.regex(
    textIn(pictures.get('election-latency-by-nodes')),
    /3 to 5 elections per case.* ended early\. The case "nodes 5" lost a leader .* used 50 % of its CPU\./u,
  );
  t.regex(textIn(pictures.get('latency-by-phase-nodes-3')), /; 3 elections\. Setup: 3 nodes/u);
  t.notRegex(textIn(pictures.get('latency-by-phase-nodes-3')), /lost a leader/u);
});

test('regression: the axis that counts elections has no fractional tick', async (t) => {
  const svg =
    (await picturesOf(resultOf('bench', [cellOf({}, electionsWith({}, 3))]))).get('every-election') ?? '';
  t.is(textIn(/<g[^>]*"x-axis tick label".*?<\/g>/su.exec(svg)?.[0]).trim(), '0 1 2 3');
});
