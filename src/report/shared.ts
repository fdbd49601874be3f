/** Tables and charts used by the reports of several experiments. */
import {
  isFaultInduced,
  isTimed,
  isWon,
  type Election,
  type WonElection,
  type TimedElection,
} from '../lab/result/format/election.js';
import type { CellResult } from '../lab/result/format/result.js';
import { medianInterval, minSamplesForP99, type Summary } from '../lab/result/statistics/statistics.js';
import { hasFinding } from '../lab/verdict/findings.js';
import { latencyInMs } from '../base/text/format.js';
import type { Block, Chart, Line } from './blocks.js';
import { noteOmittedFaults } from './findings/omitted-faults.js';
import { counted, digits } from './words.js';
import { falseElectionsOf } from '../lab/result/figures/false-elections.js';
import { latenciesOf } from '../lab/result/figures/latency.js';
import { inObservedTime } from '../lab/result/figures/observed-time.js';
import { hasKeptLeader } from '../lab/result/figures/kept-leader.js';
import { describeRate, hasRate, isWatched } from './false-election-rate.js';

/** The minimum number of elections for a comparison with a published figure. */
export const minSamplesToCompare = 30;

/**
 * Builds a table with one row per summary. Small samples omit p90 and p99, which would only repeat the
 * maximum. A row of zeros is omitted.
 */
export function timesTable(
  name: string,
  rows: readonly (readonly [name: string, summary: Summary | null, expected?: number | undefined])[],
  note?: string,
): Block[] {
  const known = rows.flatMap(([label, summary, expected]) =>
    summary === null || summary.max === 0 ? [] : [{ ...summary, label, expected }],
  );
  const count = Math.min(...known.map((row) => row.count));
  const columns = ([...percentilesOf(count), 'max', 'mean', 'expected'] as const).filter((key) =>
    known.some((row) => row[key] !== undefined),
  );
  if (known.length === 0) return [];
  return [
    {
      type: 'table',
      head: [name, ...columns],
      rows: known.map((row) => [row.label, ...columns.map((key) => digits(row[key]))]),
      ...(note === undefined ? {} : { note }),
    },
  ];
}

/** With fewer samples than this, the p90 says little more than the maximum. */
export const minSamplesForP90 = 30;

/** Returns the percentiles that a sample of this size supports. The others would be noise, or repeat the maximum. */
export function percentilesOf(count: number): ('p50' | 'p90' | 'p99')[] {
  if (count >= minSamplesForP99) return ['p50', 'p90', 'p99'];
  return count >= minSamplesForP90 ? ['p50', 'p90'] : ['p50'];
}

/**
 * Formats a latency summary, e.g. `p50 137 ms, p90 150 ms, max 152 ms`.
 * @param interval The result of {@link formatMedianInterval}.
 */
export function formatPercentiles(summary: Summary, interval = ''): string {
  if (summary.count === 1) return latencyInMs(summary.p50);
  return [...percentilesOf(summary.count), 'max' as const]
    .map(
      (key) =>
        `${key} ${latencyInMs(summary[key])}${key === 'p50' && interval ? ` (95 % CI ${interval})` : ''}`,
    )
    .join(', ');
}

/** Like {@link formatPercentiles}, with the number of elections. */
export function formatLatency(summary: Summary, interval = ''): string {
  return `${formatPercentiles(summary, interval)} (${counted(summary.count, 'election')})`;
}

/** Formats the 95 % confidence interval of a case's p50 latency. It is empty if the elections are too few. */
export function formatMedianInterval(measured: CellResult): string {
  const interval = medianInterval(latenciesOf(measured));
  return interval === null || interval[0] === Infinity ? '' : interval.map(digits).join('–');
}

/** Counts the false elections of a case, or the losses of a system, with the time observed. */
export function describeFalseElections(measured: CellResult): string {
  const { count, counting } = falseElectionsOf(measured);
  const text =
    counting === 'polled' ? `at least ${counted(count, 'lost leader')}` : counted(count, 'false election');
  return `${text}${inObservedTime([measured])}`;
}

/** Lists the cases that had false elections, or all cases if their rates were asked for. */
export function unstableCases(cells: readonly CellResult[]): Block[] {
  if (cells.some(hasRate)) {
    const rates = cells.map((each) => [
      each.cell.name,
      isWatched(each)
        ? describeRate(each)
        : each.cell.engine === 'simulation'
          ? 'not measured'
          : describeFalseElections(each),
    ]);
    return [{ type: 'table', head: ['Case', 'without an injected fault'], rows: rates }];
  }
  const rows = cells
    .filter((each) => hasFinding(each, 'unstable'))
    .map((each) => [each.cell.name, describeFalseElections(each)]);
  return rows.length === 0 ? [] : [{ type: 'table', head: ['Unstable', 'without an injected fault'], rows }];
}

/** Returns the headline of cases in which no election has a latency. */
export function withoutLatency(cells: readonly CellResult[]): string {
  if (cells.length > 0 && cells.every(hasKeptLeader))
    return 'The leader stayed, so there is no election latency.';
  return cells.some(({ summary }) => summary.unelected > 0)
    ? 'No leader was elected.'
    : 'No election latency was measured.';
}

/** Returns the elections that followed an injected fault and had a winner, sorted by latency. */
export function timedInOrder(elections: readonly Election[]): TimedElection[] {
  const won = elections.filter(isFaultInduced).filter(isTimed);
  // Sort on a typed array, because its values are contiguous in memory and the election objects are not.
  const ms = new Float64Array(won.map(({ electedMs }) => electedMs));
  return [...won.keys()]
    .toSorted((a, b) => (ms[a] ?? 0) - (ms[b] ?? 0))
    .map((at) => won[at] as TimedElection);
}

/** Returns the elections that followed an injected fault and have phase timings, sorted by latency. */
export function byTime(elections: readonly Election[]): WonElection[] {
  return timedInOrder(elections).filter(isWon);
}

/** The approximate maximum number of points on a curve. More would not be visible. */
const maxPoints = 200;

/**
 * Returns the cumulative distribution of election latency, in per cent. Large samples are thinned, but keep
 * their slowest elections.
 */
export function curveOf(elections: readonly Election[], label: string, series = 0): Line {
  const sorted = timedInOrder(elections);
  // The curve stays below 100 % if some faults got no leader.
  const faults = elections.filter(isFaultInduced).length;
  const every = Math.ceil(sorted.length / maxPoints);
  const kept = sorted
    .map((election, rank) => ({ election, share: (100 * (rank + 1)) / faults }))
    .filter((_, rank) => rank % every === 0 || rank > sorted.length - 20);
  return {
    label,
    series,
    origin: 'measured',
    points: kept.map(({ election, share }) => [election.electedMs, share]),
    elections: kept.map(({ election }) => election),
  };
}

/** Builds a chart of cumulative latency distributions. */
export function curvesChart(
  lines: readonly Line[],
  title = 'Election latency distribution',
  note = 'Cumulative share of elections that finished within the given time.',
): Block {
  return { type: 'lines', title, note, x: 'ms since the leader was lost', y: '% of elections', lines };
}

/** With fewer elections, a curve is a coarse staircase that says less than a table. */
const minElections = 20;
/** More curves would be hard to tell apart. */
const maxCurves = 8;

/**
 * Builds one chart with a curve per benchmark case. Returns nothing if there are too many cases or too few
 * elections.
 */
export function cellCurves(
  cells: readonly CellResult[],
  others: readonly Line[] = [],
  colours?: ReadonlyMap<CellResult, number>,
): Block[] {
  const held = cells.filter(({ summary }) => (summary.electedMs?.count ?? 0) >= minElections);
  if (held.length === 0 || held.length > maxCurves) return [];
  const lines = held.map((each, series) => ({
    ...curveOf(each.elections, each.cell.name || 'measured', series),
    colour: colours?.get(each),
  }));
  return noteOmittedFaults([curvesChart([...lines, ...others])], cells);
}

/** Returns the end of the bars in a range chart whose smallest sample has this size. */
export function rangeTailOf(count: number): 'p90' | null {
  return percentilesOf(count).includes('p90') ? 'p90' : null;
}

/** Builds a range chart, or nothing if it has no rows. */
export function rangesChart(chart: Omit<Extract<Chart, { readonly type: 'ranges' }>, 'type'>): Block[] {
  return chart.rows.length === 0 ? [] : [{ type: 'ranges', ...chart }];
}
