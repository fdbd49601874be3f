/** Builds the headline and the table that compare the election latency of several cases. */
import { latencyInMs } from '../../base/text/format.js';
import { firstPhaseName } from '../../lab/model/losses.js';
import { campaignsOf, latenciesOf, latencySummary } from '../../lab/result/figures/latency.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { median } from '../../lab/result/statistics/statistics.js';
import { say, type Block } from '../blocks.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { formatLatency, formatMedianInterval, percentilesOf, withoutLatency } from '../shared.js';
import { digits, formatRatio } from '../words.js';
import { isComparable } from '../../lab/sweep/exclusions.js';
import { describeDefects, sweepHeadline } from './headline.js';
import type { SweepFigure } from '../../lab/sweep/medians.js';
import type { Column } from './option-columns.js';
import { isOfCampaign, leadingEffectOf, type ComparedSweep } from '../../lab/sweep/pairs.js';
import { sweepTable } from './tables.js';
import { fewestFaults, tailStatisticOf } from './tail-figures.js';
import { countLeaderless } from '../../lab/result/figures/kept-leader.js';
import { describeRateRuns } from '../false-election-rate.js';

/** The figure of a sweep that injects faults. */
export const electionLatency: SweepFigure = {
  name: 'Election latency',
  unit: 'ms',
  excess: ['an election takes', 'longer'],
  format: latencyInMs,
  digits,
  label: 'p50',
  hasTail: true,
  samplesOf: latenciesOf,
};

/** Returns the headline for the election latency of one or more cases. */
export function latencyHeadline(sweep: ComparedSweep): Block[] {
  const { cells } = sweep;
  const elected = cells.filter(({ summary }) => summary.electedMs !== null);
  const [first] = elected;
  if (first === undefined) return [say(withoutLatency(cells), 'answer')];
  const only = elected.length === 1 ? latencySummary(first) : null;
  if (only === null) return sweepHeadline(sweep);
  const { name, contention } = first.cell;
  const load = ` with ${name === 'none' ? 'no load injected' : name}`;
  const scope = name === contention ? load : ` in the case "${name}"`;
  return [say(`Election latency: ${formatLatency(only)}${scope}${describeDefects(sweep)}.`, 'answer')];
}

/** Builds the main table, which keeps a column for the tail at any width. */
export function latencyTable(sweep: ComparedSweep): Block[] {
  const {
    cells,
    comparisons: [comparison],
  } = sweep;
  const latencies = new Map(cells.map((each) => [each, latencySummary(each)]));
  const fewest = fewestFaults(cells);
  if (comparison === undefined || fewest === Infinity) return [];
  const statistics = [...percentilesOf(fewest), 'max' as const, 'mean' as const].map((name): Column => [
    name,
    (each) => digits(latencies.get(each)?.[name]),
  ]);
  const p50Of = (each?: CellResult): number =>
    each && isComparable(each) ? (latencies.get(each)?.p50 ?? Infinity) : Infinity;
  const columns: Column[] = [
    ...statistics.toSpliced(1, 0, ['p50 CI', formatMedianInterval]),
    ['ratio', (each) => formatRatio(p50Of(each), p50Of(comparison.referenceOf(each)))],
    ['expected', ({ summary }) => digits(summary.ideal?.meanMs)],
    ['wait', ({ summary }) => digits(summary.phases?.detect.p50)],
    ['campaign', (each) => digits(each.summary.phases && median(campaignsOf(each)))],
    ['write outage', ({ summary }) => digits(summary.outageMs?.p50)],
    // The runs of a stress test hold as many elections as fit in their time.
    ['elections', (each) => (each.cell.runs === null ? '' : digits(latencies.get(each)?.count))],
    ['no leader', (each) => String(countLeaderless(each) || '')],
  ];
  const waits = cells.flatMap(({ cell, summary }) => (summary.phases ? firstPhaseName(cell.fault) : []));
  const wait = [...new Set(waits)].join(' or ');
  const tail = tailStatisticOf(cells);
  const largest = leadingEffectOf(comparison);
  const spare = ['max', 'p50 CI'].filter((head) => head !== tail);
  const expendable = largest && isOfCampaign(largest) ? [...spare, 'campaign'] : ['campaign', ...spare];
  const rateRuns = describeRateRuns(cells);
  const table = sweepTable(sweep, columns, expendable, {
    caption: 'Election latency, ms',
    minorColumns: spare,
    pageOnlyParts: ['ratio', 'p90', 'mean', 'expected', 'wait'].filter((head) => head !== tail),
    glossary:
      `CI: the 95 % confidence interval of the p50, from six elections on. Ratio: to the p50 with ${comparison.reference}.${wait && ` Wait: the ${wait} before the campaign (p50).`} ${rateRuns.pageOnly.join(' ')}`.trim(),
  });
  const hasCampaign = wait !== '' && !table.pageOnlyParts?.includes('campaign');
  const note = [
    ...(hasCampaign ? [`Campaign: the part of an election after the ${wait} (p50).`] : []),
    ...rateRuns.note,
  ].join(' ');
  return noteOmittedFaults([note === '' ? table : { ...table, note }], cells, 'outageMs');
}
