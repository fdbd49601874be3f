/** Builds the headline and the tables that compare the election latency of several cases. */
import { latenciesOf, latencySummary } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { lossNoun } from '../../lab/verdict/words.js';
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
import { differencesHeadline } from './differences-headline.js';
import { differencesTable } from './differences-table.js';
import { isComparable, type SweepComparison, type SweepGrid } from './grid.js';
import { withOptionColumns } from './option-columns.js';
import { formatRatio, type SweepFigure } from './medians.js';
import { exclusionsOf, missingQuality } from './exclusions.js';
import { rankingHeadline } from './ranking.js';

const electionLatency: SweepFigure = {
  name: 'Election latency',
  unit: 'ms',
  better: 'lower',
  format: latencyInMs,
  digits,
  label: 'p50',
  samplesOf: latenciesOf,
};

/** Returns the headline for the election latency of one or more cases. */
export function latencyHeadline(cells: readonly CellResult[], grid: SweepGrid): Block[] {
  const elected = cells.filter(({ summary }) => summary.electedMs !== null);
  const [first] = elected;
  if (first === undefined) return [say(withoutLatency(cells), 'answer')];
  const only = elected.length === 1 ? latencySummary(first) : null;
  if (only !== null) {
    const findings = exclusionsOf(first, isAboutLoad(grid));
    const figures = `${formatLatency(only)}${findings.length > 0 ? `, but un${missingQuality(findings)}` : ''}.`;
    return headlineBlocks(
      `Election latency with ${first.cell.name}: ${figures}`,
      `Election latency in one case: ${figures}`,
      `That case is ${first.cell.name}.`,
    );
  }
  return grid.comparisons.length > 0
    ? differencesHeadline(cells, grid, electionLatency)
    : rankingHeadline(elected, electionLatency, isAboutLoad(grid));
}

function isAboutLoad({ options }: SweepGrid): boolean {
  return options.map(({ name }) => name).join() === 'contention';
}

/** Builds the table of the differences, and the main table with the uncertainty and the ratio of each p50. */
export function latencyTables(cells: readonly CellResult[], grid: SweepGrid): Block[] {
  const shown = cells.flatMap((of) => {
    const latency = latencySummary(of);
    return latency === null || latency.max === 0 ? [] : [{ of, latency, interval: formatMedianInterval(of) }];
  });
  const [comparison] = grid.comparisons;
  const base =
    comparison === undefined
      ? lowestMedian(
          shown.map(({ of }) => of),
          isAboutLoad(grid),
        )
      : referenceMedian(comparison, grid);
  const [table] = timesTable(
    'Election latency, ms',
    shown.map(({ of, latency }) => [of.cell.name, latency, of.summary.ideal?.meanMs]),
    `CI: the 95 % confidence interval of the p50${shown.some(({ interval }) => interval === '') ? ', from six elections on' : ''}. Ratio: to ${base.words}.`,
  );
  if (table?.type !== 'table') return [];
  // The runs of a stress test hold as many elections as fit in their time.
  const isTimed = cells.some(({ cell }) => cell.runs !== null);
  const head = [...table.head.toSpliced(2, 0, 'CI', 'ratio'), ...(isTimed ? ['elections'] : [])];
  const rows = shown.map(({ of, latency, interval }, at) => [
    ...(table.rows[at] ?? []).toSpliced(2, 0, interval, formatRatio(latency.p50, base.msFor(of))),
    ...(isTimed ? [String(latency.count)] : []),
  ]);
  return [
    ...differencesTable(cells, grid, electionLatency),
    ...withOptionColumns([{ ...table, head, rows }], cells, grid),
  ];
}

/** What the p50 of each case is divided by. An infinite base gives no ratio. */
interface RatioBase {
  readonly words: string;
  readonly msFor: (measured: CellResult) => number;
}

function referenceMedian(
  { reference, referenceOf, isLoad }: SweepComparison,
  { options }: SweepGrid,
): RatioBase {
  return {
    words: `the p50 of ${reference}${options.length > 1 ? ' at equal settings' : ''}`,
    msFor: (measured) => {
      const base = referenceOf(measured);
      return base && isComparable(base, isLoad) && isComparable(measured, isLoad) ? medianOf(base) : Infinity;
    },
  };
}

function lowestMedian(cells: readonly CellResult[], isLoad: boolean): RatioBase {
  const ranked = cells.filter((each) => exclusionsOf(each, isLoad).length === 0 && medianOf(each) < Infinity);
  const lowestMs = Math.min(...(ranked.length > 0 ? ranked : cells).map(medianOf));
  const findings = cells.flatMap((each) => exclusionsOf(each, isLoad));
  const quality = missingQuality(findings) === 'stable' ? ` without ${lossNoun(cells)}s` : ' of a sound case';
  return {
    words: `the lowest p50${ranked.length > 0 && findings.length > 0 ? quality : ''}`,
    msFor: () => lowestMs,
  };
}

function medianOf(measured: CellResult): number {
  return latencySummary(measured)?.p50 ?? Infinity;
}
