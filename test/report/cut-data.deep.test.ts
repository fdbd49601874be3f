/**
 * No report draws conclusions from unmeasured data. Tests every experiment with none, one, half and nearly all of its
 * data. The other reports that are expensive to compute are here too.
 */
import test from 'ava';
import { advise } from '../../src/lab/result/prediction/advice.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import type { Election } from '../../src/lab/result/format/election.js';
import type { CellResult, Result, Throughput } from '../../src/lab/result/format/result.js';
import { partitionsReport } from '../../src/checks/report.js';
import { renderPage } from '../../src/report/render/page.js';
import { reportOf } from '../../src/report/report.js';
import { renderText } from '../../src/report/render/text.js';
import { judgeInParts } from '../../src/lab/core-simulator/verdicts.js';
import { cellOf, electionOf, needlessOf, resultOf, runOf, throughputOf } from './fixture.js';

const lost = (more = 0, count = 200): Election[] =>
  Array.from({ length: count }, (_, at) => electionOf(120 + more + (at % 40)));
const runs = [runOf(), runOf({ run: 2 })];
const writesOf = (times: number): Throughput[] =>
  [100, 110, 120, 130].map((rate) => throughputOf(rate * times));

const cells = (names: readonly string[], of: (name: string, at: number) => CellResult): CellResult[] =>
  names.map(of);
const simulated = (name: string, cluster: CellOptions['cluster'] = {}): CellOptions => {
  return { name, engine: 'simulation', cluster };
};

const wishes = { nodes: 5, profile: 'standard', falseElectionsPerHour: 1, toleratedStallMs: 0, lostHeartbeats: 3 } as const; // prettier-ignore
const advice = {
  ...advise({ delayMs: 1, writeMs: 2, stalls: null }, wishes),
  given: [],
  predicted: { meanMs: 47, p99Ms: 50, splitVotes: 0 },
  holds: true,
  meanError: 0.01,
  p99Error: 0,
  reasons: [],
};

/** Each result has four cases, except the first. */
const whole: Readonly<Record<string, Result>> = {
  bench: resultOf('bench', [cellOf({}, lost())]),
  sweep: resultOf(
    'bench',
    cells(['nodes 3', 'nodes 5', 'nodes 7', 'nodes 9'], (name, at) => cellOf({ name }, lost(10 * at))),
  ),
  writes: resultOf(
    'bench',
    cells(['clients 1', 'clients 8', 'clients 64', 'clients 512'], (name, at) =>
      cellOf({ name, writes: true }, [], [], writesOf(at + 1)),
    ),
  ),
  stress: resultOf(
    'stress',
    cells(['none', 'burners:4x', 'hog:100/500@leader', 'disk:20'], (contention, at) =>
      cellOf({ contention }, at < 2 ? [] : [needlessOf('runQueue')], runs),
    ),
  ),
  ablate: resultOf(
    'ablate',
    cells(
      ['with all features', 'without pre-vote', 'without ranked successors', 'with exit notice'],
      (name, at) => cellOf({ ...simulated(name), elections: 200 }, lost(at < 2 ? 0 : 20 * at)),
    ),
  ),
  'figure-16': resultOf(
    'figure-16',
    [150, 50, 25, 5].map((electionJitterMs) => {
      const electionTimeoutMs = 150;
      const name = `150-${150 + electionJitterMs} vanilla`;
      return cellOf(
        {
          ...simulated(name, { profile: 'vanilla', electionTimeoutMs, electionJitterMs }),
          logs: 'different',
        },
        lost(),
      );
    }),
  ),
  advise: resultOf(
    'advise',
    cells(['messages and writes', 'stalls', 'predicted', 'tried'], (name, at) =>
      at === 1 ? cellOf({ name, contention: 'none' }, [], [runOf()]) : cellOf({ name }, lost()),
    ),
    { advice },
  ),
};

/** Simulates an aborted run by truncating each case. */
function cut(result: Result, most: (at: number) => number): Result {
  const left = result.cells.map(({ cell, ...found }, at) => {
    const [elections, ran, wrote] = [found.elections, found.runs, found.throughput].map((all) => all.slice(0, most(at))); // prettier-ignore
    const { costs, summary } = cellOf({}, elections as Election[], ran as typeof runs, wrote as Throughput[]);
    return { cell, elections, runs: ran, throughput: wrote, costs, summary } as CellResult;
  });
  return { ...result, cells: left, advice: null, complete: false };
}

const cuts: Readonly<Record<string, (result: Result) => Result>> = {
  none: (result) => cut(result, () => 0),
  one: (result) => cut(result, (at) => (at === 0 ? 1 : 0)),
  half: (result) => cut(result, (at) => (at < result.cells.length / 2 ? 100 : 0)),
  most: (result) => cut(result, (at) => (at < result.cells.length - 1 ? 200 : 36)),
};

/** The expected opening of each report with none, one, half and nearly all of its data. */
const answers: Readonly<Record<string, readonly string[]>> = {
  bench: [
    'Nothing was measured.',
    'Election latency: 120 ms',
    'Election latency: p50 136 ms (95 % CI 133–140), p90 154 ms, max 159 ms',
    'Election latency: p50 137 ms (95 % CI 131–144), p90 152 ms, max 155 ms',
  ],
  sweep: [
    'Nothing was measured.',
    'Election latency: 120 ms (1 election) in the case "nodes 3".',
    'Election latency: an election takes 10.0 ms (CI 4 to 16) longer with "nodes 5" than with "nodes 3".',
    'Election latency: an election takes 28.0 ms (CI 18 to 38) longer with "nodes 9" than with "nodes 3".',
  ],
  writes: [
    'Nothing was measured.',
    'Throughput: 100 writes/s, 200 reads/s, write latency p50 640 ms.',
    'Throughput: the cluster completes 110 writes/s (CI 70 to 160) more with "clients 8" than with "clients 1".',
    'Throughput: the cluster completes 330 writes/s (CI 213 to 489) more with "clients 512" than with "clients 1".',
  ],
  stress: [
    'Nothing was measured.',
    'Not tested: the run ended early.',
    'Not tested: the run ended early.',
    'Failed: at a timeout of 150 ms, the cluster did not hold under hog:100/500@leader (1 false election in 40 s). Use a timeout of at least 250 ms for pauses of up to 100 ms. A failover then takes about 250 ms, and writes wait out each pause.',
  ],
  ablate: [
    'Nothing was measured.',
    'Ended before any feature was fully measured.',
    'Ended before any feature was fully measured.',
    'Mean election latency is 40.0 ms higher without ranked successors.',
  ],
  'figure-16': [
    'Nothing was measured.',
    'There are too few elections to compare with the paper.',
    '0 of 2 timeout ranges match the paper; 2 differ unexpectedly.',
    '0 of 4 timeout ranges match the paper; 2 differ unexpectedly; 2 differ as expected.',
  ],
  advise: [
    'Nothing was measured.',
    'Ended before a recommendation was ready.',
    'Ended before a recommendation was ready.',
    'Ended before a recommendation was ready.',
  ],
};

test('with partial data, each report states only what was measured and marks the rest as not measured', async (t) => {
  const told: Record<string, (string | undefined)[]> = {};
  const unmeasured: string[] = [];
  for (const [experiment, result] of Object.entries(whole)) {
    for (const [share, shorten] of Object.entries(cuts)) {
      const less = shorten(result);
      const report = reportOf(less);
      const answer = report.blocks.find((block) => block.type === 'sentence' && block.tone === 'answer');
      (told[experiment] ??= []).push(answer?.type === 'sentence' ? answer.text : undefined);
      const missing = less.cells
        .filter(({ elections, runs: ran, throughput }) => [...elections, ...ran, ...throughput].length === 0)
        .map(({ cell }) => cell.name);
      const page = (await renderPage(report)).replaceAll(/<(script|head)[\s\S]*?<\/\1>|<[^>]*>/gu, ' ');
      for (const text of [renderText(report, { columns: 10_000 }), page]) {
        const rest = text.replaceAll(/Not measured: [^.]*\./gu, '');
        const found = /NaN|Infinity|undefined|\bnull\b|\b0 (?:times|elections?)\b.*/u.exec(rest)?.[0];
        for (const name of [found, ...missing])
          if (name && rest.includes(name)) unmeasured.push(`${experiment}, ${share}: ${name}`);
      }
    }
  }
  t.deepEqual(told, answers);
  t.deepEqual(unmeasured, []);
});

test('an aborted ablation lists what is missing, and does not warn of a busy machine for figures that it omits', (t) => {
  const busy = { ...resultOf('advise', []).machine, busy: 0.6 };
  const textOf = (share: string, experiment = 'ablate'): string =>
    renderText(reportOf({ ...(cuts[share]?.(whole[experiment] as Result) as Result), machine: busy }), {
      columns: 10_000,
    });
  t.regex(textOf('most'), /Incomplete: with exit notice\./u);
  for (const share of ['one', 'half', 'most']) t.regex(textOf(share), /in the failure scenarios/u);
  for (const experiment of ['ablate', 'advise']) t.notRegex(textOf('half', experiment), /busy/u);
});

const judged = [...judgeInParts({ seed: 1, seeds: 1 })].filter((each) => each !== null);

test('partial partitions that were not checked do not count as passed', (t) => {
  const answerOf = (some: typeof judged): string => renderText(partitionsReport(some)).split('\n')[0] ?? '';
  t.regex(answerOf(judged), /^In \d+ cases, the simulation found/u);
  t.regex(answerOf(judged.slice(0, 1)), /^Ended early: in 1 of \d+ cases/u);
});

test('the headline of the partial partitions counts the deadlocks and livelocks in its table', (t) => {
  t.regex(
    renderText(partitionsReport(judged)),
    /^In 48 cases, the simulation found 8 deadlocks and 4 livelocks\.\n\nThe standard profile recovers from 12 of 12 /u,
  );
});

test('a table may have any number of rows', (t) => {
  const rows = Array.from({ length: 150_000 }, (_, row) => [String(row)]);
  t.is(renderText({ blocks: [{ type: 'table', head: ['row'], rows }] }).split('\n').length, rows.length + 2);
});
