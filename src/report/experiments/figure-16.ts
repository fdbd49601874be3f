/**
 * Reproduces Figure 16 of the Raft paper: compares ten election timeout ranges with the paper's own samples.
 */
import { listed } from '../../base/text/format.js';
import { raftFigure16 } from '../../lab/result/prediction/published.js';
import type { Cell } from '../../lab/model/cell.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { differenceOf } from '../../lab/result/statistics/difference.js';
import { kolmogorovSmirnov, summarize } from '../../lab/result/statistics/statistics.js';
import { figure16 } from '../../lab/core-simulator/figure-16.js';
import { aboutCases, onPage, say, type Block, type Line, type Report } from '../blocks.js';
import { caseAlert } from '../findings/alerts.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, unelectedAlert } from '../setup/conditions.js';
import { byTime, curveOf, curvesChart } from '../shared.js';
import { counted, digits } from '../words.js';
import { designOf } from '../../base/options/designs.js';

/**
 * The tolerances for matching the paper: the relative error of the mean, and the Kolmogorov–Smirnov distance.
 */
const bounds = { mean: 0.05, distance: 0.1 };

interface Row {
  readonly measured: CellResult;
  /** The election timeout range, e.g. `150–300`. */
  readonly range: string;
  /** Whether this range is expected to match the distribution in the paper. */
  readonly shouldMatch: boolean;
  readonly paper: readonly number[];
  readonly times: readonly number[];
  readonly verdict: 'as in the paper' | 'too few to tell' | 'differs, as expected' | 'DIFFERS';
}

export function figure16Report(result: Result): Report {
  const rows = result.cells.map(rowOf);
  const own = rows.filter(({ measured }) => designOf(measured.cell.cluster) === 'vanilla');
  const others = rows.filter((row) => !own.includes(row));
  // Without jitter, candidates are expected to split the vote forever. The table shows that, so it needs no
  // warning.
  const withJitter = result.cells.filter(({ cell }) => cell.cluster.electionJitterMs > 0);
  // The usual warning advises a larger jitter, but the paper sets it.
  const splitVotes =
    "In the paper's narrowest ranges, plain Raft splits the vote again and again, and may get no stable leader.";
  return {
    title: 'Reproduction of Figure 16 of the Raft paper',
    cells: result.cells,
    blocks: [
      ...unelectedAlert({ ...result, cells: withJitter }),
      ...onPage(...caseAlert(result.cells, ['unworkableTiming'], splitVotes)),
      say(headline(own), 'answer'),
      say('One of five servers crashes. Two survivors have a complete log and can win.', 'quiet'),
      ...noteOmittedFaults([paperTable(own, others)], result.cells),
      ...chartsOf(own, 'Plain Raft'),
      ...chartsOf(others, 'All electorate rules'),
      ...conditions(result),
    ],
  };
}

function rowOf(measured: CellResult): Row {
  const { electionTimeoutMs, electionJitterMs } = measured.cell.cluster;
  const key = `${electionTimeoutMs}-${electionTimeoutMs + electionJitterMs}`;
  const paper = raftFigure16().get(key) ?? [];
  const times = byTime(measured.elections).map(({ firstElectedMs }) => firstElectedMs);
  const shouldMatch = figure16.find((row) => row.range === key)?.departure === null;
  const verdict = verdictOf(shouldMatch, times, paper);
  return { measured, range: key.replace('-', '–'), shouldMatch, paper, times, verdict };
}

function verdictOf(shouldMatch: boolean, times: readonly number[], paper: readonly number[]): Row['verdict'] {
  const differs = shouldMatch ? 'DIFFERS' : 'differs, as expected';
  if (times.length === 0 || paper.length === 0) return differs;
  const { a, difference, interval } = differenceOf(paper, times, 'mean', 0.95);
  const distance = kolmogorovSmirnov(times, paper);
  if (Math.abs(difference / a) < bounds.mean && distance < bounds.distance) return 'as in the paper';
  // The Kolmogorov–Smirnov critical value at the 5 % significance level.
  const criticalDistance = 1.358 * Math.sqrt(1 / times.length + 1 / paper.length);
  const error = interval === null ? Number.POSITIVE_INFINITY : (interval[1] - interval[0]) / 2;
  const isNear =
    (Math.abs(difference) - error) / a < bounds.mean && distance - criticalDistance < bounds.distance;
  return isNear ? 'too few to tell' : differs;
}

/** Counts the verdicts of the table. */
function headline(rows: readonly Row[]): string {
  const count = (verdict: Row['verdict']): number => rows.filter((row) => row.verdict === verdict).length;
  if (rows.length === 0) return 'Only plain Raft can be compared with the paper, and it was not measured.';
  // An expected difference says nothing about the reproduction, and 150–150 ms shows one in any run.
  const expected = rows.filter(({ shouldMatch }) => shouldMatch);
  if ((expected.length > 0 ? expected : rows).every(({ verdict }) => verdict === 'too few to tell'))
    return 'There are too few elections to compare with the paper.';
  const matching = count('as in the paper');
  const clause = (verdict: Row['verdict'], one: string, several: string): string[] =>
    count(verdict) === 0 ? [] : [`${count(verdict)} ${count(verdict) === 1 ? one : several}`];
  const clauses = [
    `${matching} of ${counted(rows.length, 'timeout range')} ${matching === 1 ? 'matches' : 'match'} the paper`,
    ...clause('DIFFERS', 'differs unexpectedly', 'differ unexpectedly'),
    ...clause('differs, as expected', 'differs as expected', 'differ as expected'),
    ...clause('too few to tell', 'has too few elections to tell', 'have too few elections to tell'),
  ];
  return `${clauses.join('; ')}.`;
}

function paperTable(rows: readonly Row[], others: readonly Row[]): Block {
  return {
    type: 'table',
    head: ['Range, ms', 'p50', 'mean', 'paper p50', 'paper mean', 'verdict', 'mean with all rules'],
    rows: rows.map(({ range, times, paper, verdict }) => [
      range,
      ...figures(times),
      ...figures(paper),
      verdict,
      figures(others.find((row) => row.range === range)?.times ?? [])[1],
    ]),
    glossary:
      `Not expected to match: ${rangesWith('testbedScatter')} ms, where disk and timer noise in the original testbed ` +
      `exceeds the timeout jitter, and ${rangesWith('candidateRearms')} ms, where votes often split and a candidate ` +
      'in the paper kept its old timer but electorate draws a new timeout.',
  };
}

function rangesWith(departure: (typeof figure16)[number]['departure']): string {
  return listed(
    figure16.filter((row) => row.departure === departure).map(({ range }) => range.replace('-', '–')),
  );
}

function figures(times: readonly number[]): [median: string, mean: string] {
  if (times.length === 0) return ['no leader', ''];
  const { p50, mean } = summarize(times);
  return [digits(p50), digits(mean)];
}

/**
 * Builds the paper's two plots: one varies only the jitter, the other varies the timeout and the jitter
 * together.
 */
function chartsOf(rows: readonly Row[], title: string): Block[] {
  const plots: readonly (readonly [string, (cluster: Cell['cluster']) => boolean])[] = [
    ['minimum timeout 150 ms', ({ electionTimeoutMs }) => electionTimeoutMs === 150],
    ['timeouts from T to 2T', (cluster) => cluster.electionTimeoutMs === cluster.electionJitterMs],
  ];
  return plots.flatMap(([which, isShown]) => {
    const shown = rows.filter(({ measured }) => isShown(measured.cell.cluster));
    const lines = shown.flatMap(({ measured, range, paper }, series): Line[] => [
      curveOf(
        measured.elections.map((election) => ({ ...election, electedMs: election.firstElectedMs })),
        `${range} ms`,
        series,
      ),
      {
        label: '',
        series,
        origin: 'published',
        points: paper
          .map((ms, at) => [ms, (100 * (at + 1)) / paper.length] as const)
          // Thin the curve to about 200 points, because more would not be visible.
          .filter((_, at) => (at + 1) % Math.ceil(paper.length / 200) === 0),
      },
    ]);
    const cells = shown.map(({ measured }) => measured);
    const chart = curvesChart(lines, `${title}, ${which}`, 'Dotted lines show the samples from the paper.');
    return lines.length === 0 ? [] : noteOmittedFaults(aboutCases(cells, [chart]), cells);
  });
}
