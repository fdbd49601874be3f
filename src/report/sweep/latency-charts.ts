/** Builds the charts that compare the election latency of several cases. */
import { campaignPhases, latenciesOf, latencySummary } from '../../lab/result/figures/latency.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { medianInterval } from '../../lab/result/statistics/statistics.js';
import type { Block } from '../blocks.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { cellCurves, formatLatency, percentilesOf, rangesChart, rangeTailOf } from '../shared.js';
import { counted, digits } from '../words.js';
import { fewestFaults } from './tail-figures.js';
import { caseColours, trendCharts } from './trends.js';
import { hasKeptLeader } from '../../lab/result/figures/kept-leader.js';

/** The phases that add up to the election latency. */
const latencyPhases = ['detect', ...campaignPhases] as const;

/** Returns the distributions, the ranges, the line charts and the phases. */
export function latencyCharts(cells: readonly CellResult[], cores: number): Block[] {
  return [
    ...cellCurves(cells, [], caseColours(cells, cores)),
    ...noteOmittedFaults(latencyRanges(cells), cells),
    ...latencyTrends(cells, cores),
    ...noteOmittedFaults(meanPhases(cells), cells),
  ];
}

/** Charts the election latency and, with clients, the write outage against each swept number. */
function latencyTrends(cells: readonly CellResult[], cores: number): Block[] {
  const unelected = cells.reduce((sum, { summary }) => sum + summary.unelected, 0);
  const lost =
    unelected === 0
      ? ''
      : ` ∞ marks faults without a ${cells.some(hasKeptLeader) ? 'new ' : ''}leader. The cases had ${counted(unelected, 'such fault')}.`;
  const chartsOf = (
    name: string,
    summaryOf: typeof latencySummary,
    samplesOf: (measured: CellResult) => readonly number[],
    note: string,
  ): Block[] => {
    const hasP99 = cells.every(
      (each) => hasKeptLeader(each) || percentilesOf(summaryOf(each)?.count ?? Infinity).includes('p99'),
    );
    return trendCharts(cells, cores, {
      name,
      unit: 'ms',
      centre: 'p50',
      tail: hasP99 ? 'p99' : 'maximum',
      note,
      pointOf: (measured) => {
        const summary = summaryOf(measured);
        if (summary === null) return null;
        const interval = medianInterval(samplesOf(measured));
        const text = formatLatency(summary, interval?.map(digits).join('–'));
        return { y: summary.p50, interval, tail: hasP99 ? summary.p99 : summary.max, text };
      },
    });
  };
  const outages = chartsOf(
    'Client write outage',
    ({ summary }) => summary.outageMs,
    (measured) => latenciesOf(measured, 'outageMs').filter(Number.isFinite),
    'Time from the fault until a write succeeds.',
  );
  return [
    ...chartsOf(
      'Election latency',
      latencySummary,
      latenciesOf,
      `Time until a new leader is elected.${lost}`,
    ),
    ...noteOmittedFaults(outages, cells, 'outageMs'),
  ];
}

/** Stacks the means of the phases, because medians do not add up. */
function meanPhases(cells: readonly CellResult[]): Block[] {
  const bars = cells.flatMap(({ cell, summary: { phases } }) =>
    phases === null
      ? []
      : [{ label: cell.name, fault: cell.fault, sizes: latencyPhases.map((phase) => phases[phase].mean) }],
  );
  if (bars.length < 2) return [];
  return [
    {
      type: 'bars',
      title: 'Mean election latency by phase',
      note: 'The left panel has the whole election of each case. The right panel enlarges the campaign.',
      x: 'ms',
      parts: latencyPhases,
      enlarged: 'campaign',
      bars,
    },
  ];
}

function latencyRanges(cells: readonly CellResult[]): Block[] {
  return rangesChart({
    title: 'Election latency range',
    note: 'One row per benchmark case. A fault after which no leader was elected is left out.',
    x: 'ms',
    tail: rangeTailOf(fewestFaults(cells)),
    rows: cells.flatMap(({ cell, summary: { electedMs, ideal } }) =>
      electedMs === null ? [] : [{ label: cell.name, summary: electedMs, expected: ideal?.meanMs }],
    ),
  });
}
