/** Builds the headline and the tables that compare the election latency of several cases. */
import { latenciesOf, latencySummary } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { latencyInMs } from '../../base/text/format.js';
import { say, type Block } from '../blocks.js';
import {
  formatLatency,
  formatMedianInterval,
  headlineBlocks,
  timesTable,
  withoutLatency,
} from '../shared.js';
import { digits } from '../words.js';
import { differencesTable } from './differences-table.js';
import { isComparable, type SweepComparison } from './grid.js';
import { sweepHeadline } from './headline.js';
import { withOptionColumns } from './option-columns.js';
import { formatRatio, type SweepFigure } from './medians.js';
import { exclusionsOf, missingQuality } from './exclusions.js';
import type { ComparedSweep } from './pairs.js';

/** The figure of a sweep that injects faults. */
export const electionLatency: SweepFigure = {
  name: 'Election latency',
  unit: 'ms',
  excess: ['takes', 'longer'],
  format: latencyInMs,
  digits,
  label: 'p50',
  samplesOf: latenciesOf,
};

/** Returns the headline for the election latency of one or more cases. */
export function latencyHeadline(sweep: ComparedSweep): Block[] {
  const { cells, comparisons } = sweep;
  const elected = cells.filter(({ summary }) => summary.electedMs !== null);
  const [first] = elected;
  if (first === undefined) return [say(withoutLatency(cells), 'answer')];
  const only = elected.length === 1 ? latencySummary(first) : null;
  if (only !== null) {
    const findings = exclusionsOf(first, comparisons[0]?.isLoad === true);
    const figures = `${formatLatency(only)}${findings.length > 0 ? `, but un${missingQuality(findings)}` : ''}.`;
    return headlineBlocks(
      `Election latency with ${first.cell.name}: ${figures}`,
      `Election latency in one case: ${figures}`,
      `That case is ${first.cell.name}.`,
    );
  }
  return sweepHeadline(sweep);
}

/** Builds the table of the differences, and the main table with the uncertainty and the ratio of each p50. */
export function latencyTables(sweep: ComparedSweep): Block[] {
  const { cells, options } = sweep;
  const shown = cells.flatMap((of) => {
    const latency = latencySummary(of);
    return latency === null || latency.max === 0 ? [] : [{ of, latency, interval: formatMedianInterval(of) }];
  });
  const [comparison] = sweep.comparisons;
  if (comparison === undefined) return [];
  const [table] = timesTable(
    'Election latency, ms',
    shown.map(({ of, latency }) => [of.cell.name, latency, of.summary.ideal?.meanMs]),
    `CI: the 95 % confidence interval of the p50${shown.some(({ interval }) => interval === '') ? ', from six elections on' : ''}. Ratio: to the p50 of ${comparison.reference}${options.length > 1 ? ' at equal settings' : ''}.`,
  );
  if (table?.type !== 'table') return [];
  // The runs of a stress test hold as many elections as fit in their time.
  const isTimed = cells.some(({ cell }) => cell.runs !== null);
  const head = [...table.head.toSpliced(2, 0, 'CI', 'ratio'), ...(isTimed ? ['elections'] : [])];
  const rows = shown.map(({ of, latency, interval }, at) => [
    ...(table.rows[at] ?? []).toSpliced(
      2,
      0,
      interval,
      formatRatio(latency.p50, referenceMedian(of, comparison)),
    ),
    ...(isTimed ? [String(latency.count)] : []),
  ]);
  return [...differencesTable(sweep), ...withOptionColumns([{ ...table, head, rows }], cells, sweep)];
}

/** Returns what the p50 of a case is divided by. An infinite base gives no ratio. */
function referenceMedian(measured: CellResult, { referenceOf, isLoad }: SweepComparison): number {
  const base = referenceOf(measured);
  if (base === undefined || !isComparable(base, isLoad) || !isComparable(measured, isLoad)) return Infinity;
  return latencySummary(base)?.p50 ?? Infinity;
}
