/** Tests that each headline is one sentence, also with long names and bad news. */
import test from 'ava';
import { exploreInParts } from '../../src/checks/exploration/explore.js';
import { judgeInParts } from '../../src/lab/core-simulator/verdicts.js';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { measureDynatune, measureWideArea } from '../../src/lab/experiments/long-links.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { headlineOf } from '../../src/report/live/browser/headline.js';
import { say, type Report } from '../../src/report/blocks.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { explanationReport } from '../../src/report/explain.js';
import { explorationReport, historiesReport, partitionsReport } from '../../src/checks/report.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, needlessOf, resultOf, throughputOf, unwon } from './fixture.js';

const nameOf = (size: number): string =>
  `nodes ${size}, election timeout 1500, heartbeat 300, fault disk-stall, link loss 10%`;

function electing(size: number, ...others: CellResult['elections']): CellResult {
  const elections = Array.from({ length: 300 }, (_, at) =>
    electionOf(10_000 * size + (at < 9 ? 90_000 : at)),
  );
  return cellOf({ name: nameOf(size) }, [...elections, ...others]);
}

function writing(size: number, name = nameOf(size)): CellResult {
  return cellOf(
    { name, writes: true },
    [],
    [],
    [0, 1, 2].map((at) => throughputOf(1e5 * size + at, 900 / size)),
  );
}

const bench = (...cells: CellResult[]): Result => resultOf('bench', cells);
const unstable = electing(1, needlessOf('link'));
const leaderless = cellOf({ name: nameOf(9) }, [electionOf(0, { ...unwon, outcome: 'nobody' })]);
type Reports = Pick<Report, 'blocks'>[];

const kinds: Record<string, () => Reports | Promise<Reports>> = {
  bench: () => [electing(1), unstable, leaderless].map((cell) => reportOf(bench(cell))),
  'a sweep': () =>
    [[leaderless], [unstable], [electing(2)], [electing(2), electing(3), leaderless]].map((others) =>
      reportOf(bench(unstable, ...others)),
    ),
  throughput: () => [bench(writing(1)), bench(writing(1), writing(2))].map(reportOf),
  ablate: () => [reportOf(resultOf('ablate', [electing(4), unstable, electing(2), electing(3)]))],
  'the published experiments': async () =>
    [
      resultOf('figure-16', [
        cellOf({ cluster: { profile: 'vanilla', electionJitterMs: 150 } }, electing(1).elections),
      ]),
      await measureDynatune({ elections: 30, seed: 1 }),
      await measureWideArea({ elections: 30, seed: 1 }),
    ].map(reportOf),
  compare: () =>
    [1, 3, 9].map((size) =>
      comparisonReport(compareCases([bench(writing(3))], [bench(writing(size, nameOf(3)))], 0.05), 0.05),
    ),
  explain: async () => {
    const cluster = { nodes: ['a', 'b', 'c'].map((id) => `billing-europe-central-${id}`), seed: 1 };
    const { cells } = await runExperiment('bench', [
      { engine: 'simulation', elections: 30, linkLoss: 0.2, cluster },
    ]);
    return cells.flatMap((cell) => cell.elections.map((election) => explanationReport(cell, election)));
  },
  simulate: () =>
    [0, 30].map((length) => {
      const counts = {
        threads: 1,
        elapsedMs: 1,
        seeds: 1e6,
        steps: 1,
        virtualMs: 1,
        faults: 1,
        committed: 1,
        operations: 1,
      };
      const options = { profile: 'mixed', nodes: [3], firstSeed: 0 } as const;
      const failedSeeds = Array.from({ length }, (_, at) => 4e9 + at);
      return historiesReport(
        { schema: 'electorate-histories/1', options, ...counts, failedSeeds, failures: [] },
        'The run was interrupted.',
      );
    }),
  explore: () => {
    const parts = exploreInParts({ maxStates: 10 });
    let part = parts.next(false);
    while (part.done !== true) part = parts.next(false);
    return [explorationReport(part.value, 1)];
  },
  scenarios: () => {
    const judged = [...judgeInParts({ seed: 1, seeds: 1 })].filter((each) => each !== null);
    return [judged, judged.map((each) => ({ ...each, outcome: 'deadlock' as const }))].map(partitionsReport);
  },
  'the live page': () =>
    [
      "Election latency 140 ms: n2 was elected 140 ms after the fault. The followers were not notified that n1's thread had exited.",
      `Failure: n1 exited unexpectedly: ${'a long reason '.repeat(40)}`,
    ].map((line) => ({ blocks: [say(headlineOf(line))] })),
};

for (const [kind, reportsOf] of Object.entries(kinds)) {
  test(`the headline of ${kind} is one sentence`, async (t) => {
    for (const { blocks } of await reportsOf()) {
      const sentences = blocks.filter((block) => block.type === 'sentence');
      const text = renderText({
        blocks: [sentences.find(({ tone }) => tone === 'answer') ?? sentences[0] ?? say('')],
      });
      t.regex(text, /^.{15}/u);
      t.notRegex(text, /\.\s/u);
    }
  });
}
