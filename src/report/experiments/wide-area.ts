/**
 * Reproduces the wide-area elections in Ongaro's dissertation and compares them with points from its plots.
 */
import { wideAreaPercentiles, wideAreaSettings } from '../../lab/result/prediction/published.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { summarize } from '../../lab/result/statistics/statistics.js';
import { aboutCases, onPage, say, type Block, type Line, type Report } from '../blocks.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, lostHeartbeats, unelectedAlert } from '../setup/conditions.js';
import { byTime, curveOf, curvesChart, minSamplesToCompare, percentilesOf } from '../shared.js';
import { digits } from '../words.js';
import { designOf, type Design } from '../../base/options/designs.js';

type Setting = (typeof wideAreaSettings)[number] & {
  readonly published: ReadonlyMap<number, number>;
  readonly cells: readonly CellResult[];
};

const ruleWords: Partial<Record<Design, string>> = { vanilla: 'plain Raft', standard: 'all rules' };
const head = ['Election latency, ms', 'source', 'p50', 'p90', 'p99', 'mean'];
const glossary =
  'Plain Raft and all rules are the vanilla and standard designs, measured here. The percentiles of the dissertation are read from ' +
  'its plots, and its means are the rounded values in its text.';
const method =
  'The dissertation simulates five servers, 30 to 40 ms one way, with timeouts of 300 to 600 ms, and starts all timers at 0. ' +
  'Here a leader crashes, and with a heartbeat every 70 ms the timers start at 0 on average, give or take 35 ms. ' +
  'Two failures among five servers are run as one among four: either way, all three survivors must agree. ' +
  'Candidates in electorate draw a new timeout when they see a higher term, which may make the slow elections slower.';

export function wideAreaReport(result: Result): Report {
  const settings = wideAreaSettings
    .map((setting): Setting => ({
      ...setting,
      published: wideAreaPercentiles(setting.failed, setting.logs),
      cells: result.cells.filter(
        ({ cell }) => cell.cluster.voters.length === setting.nodes && cell.logs === setting.logs,
      ),
    }))
    .filter(({ cells }) => cells.length > 0);
  return {
    title: "Reproduction of the wide-area elections in Ongaro's dissertation",
    cells: result.cells,
    blocks: [
      ...unelectedAlert(result),
      say(headline(settings), 'answer'),
      say('Source: Ongaro, Consensus: Bridging Theory and Practice (2014), §9.4 and §9.5.', 'quiet'),
      ...noteOmittedFaults([{ type: 'table', head, rows: settings.flatMap(rowsOf), glossary }], result.cells),
      ...onPage(say(method), ...lostHeartbeats(result)),
      ...settings.flatMap((each) => noteOmittedFaults(aboutCases(each.cells, [chartOf(each)]), each.cells)),
      ...conditions(result),
    ],
  };
}

function headline(settings: readonly Setting[]): string {
  const errors = settings.flatMap(({ cells, published }) =>
    cells
      .filter(({ cell }) => designOf(cell.cluster) === 'vanilla')
      .map(timesOf)
      .filter((times) => times.length >= minSamplesToCompare)
      .map(summarize)
      .map(({ p50, p90 }) => ({
        p50: p50 / (published.get(0.5) as number) - 1,
        p90: p90 / (published.get(0.9) as number) - 1,
      })),
  );
  if (errors.length === 0) return 'There are too few elections to compare with the dissertation.';
  const { length } = wideAreaSettings;
  const where =
    errors.length === length
      ? `the ${length} settings`
      : `${errors.length} of ${length} settings; the rest have too few elections`;
  const worst = (figure: 'p50' | 'p90'): number =>
    Math.ceil(100 * Math.max(...errors.map((error) => Math.abs(error[figure]))));
  return `With plain Raft, the median is within ${worst('p50')} % of the dissertation's, and the p90 within ${worst('p90')} %, in ${where}.`;
}

function timesOf({ elections }: CellResult): number[] {
  return byTime(elections).map(({ firstElectedMs }) => firstElectedMs);
}

function rowsOf({ name, published, meanMs, cells }: Setting): string[][] {
  return [
    [name, 'dissertation', ...[0.5, 0.9, 0.99].map((share) => digits(published.get(share))), digits(meanMs)],
    ...cells.map((measured) => ['', rulesOf(measured.cell), ...figures(timesOf(measured))]),
  ];
}

/** Formats p50, p90, p99 and the mean. Percentiles that the sample is too small for are left empty. */
function figures(times: readonly number[]): string[] {
  if (times.length === 0) return ['no leader', '', '', ''];
  const summary = summarize(times);
  const shown = percentilesOf(summary.count);
  const percentiles = (['p50', 'p90', 'p99'] as const).map((name) =>
    shown.includes(name) ? summary[name] : null,
  );
  return [...percentiles, summary.mean].map((ms) => digits(ms));
}

function chartOf({ name, published, cells }: Setting): Block {
  const lines = cells.map(({ cell, elections }, series) =>
    curveOf(
      elections.map((election) => ({ ...election, electedMs: election.firstElectedMs })),
      rulesOf(cell),
      series,
    ),
  );
  const points = [...published].map(([share, ms]) => [ms, 100 * share] as const);
  const theirs: Line = { label: 'dissertation', series: 2, origin: 'published', isSparse: true, points };
  return curvesChart(
    [...lines, theirs],
    name,
    "Dotted: nine points of the dissertation's curve, joined by straight lines.",
  );
}

function rulesOf({ cluster }: CellResult['cell']): string {
  return ruleWords[designOf(cluster)] ?? designOf(cluster);
}
