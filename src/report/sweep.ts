/** The report for a parameter sweep: compares election latency across several benchmark cases. */
import { latenciesOf, latencySummary } from '../lab/result/latency.js';
import type { CellResult, Result } from '../lab/result/result.js';
import { minSamplesForP99 } from '../lab/result/statistics.js';
import { caseFindings, type MatchedRule } from '../lab/verdict/findings.js';
import { lossNoun } from '../lab/verdict/words.js';
import { latencyInMs, listed } from '../text/format.js';
import { caseDetails } from './bench.js';
import { isChart, onPage, say, type Block, type Report } from './blocks.js';
import { noteOmittedFaults } from './omitted-faults.js';
import { describeFault, conditions, describeExitNotice, titleOf, warnings } from './setup/conditions.js';
import { loadWarnings } from './load-warnings.js';
import { campaignDrift } from './setup/drift.js';
import { formatRatio, missingQuality, rankingHeadline } from './ranking.js';
import {
  cellCurves,
  formatLatency,
  rangesChart,
  timesTable,
  unstableCases,
  formatMedianInterval,
  headlineBlocks,
  withoutLatency,
} from './shared.js';
import { loadEvidence } from './stress-runs.js';
import { trendCharts } from './trends.js';
import { counted } from './words.js';

/** With more cases, each gets only its tables and timelines, because drawing their charts would take minutes. */
const maxChartedCases = 60;

export function sweepReport(result: Result): Report {
  const { cells } = result;
  const faults = new Set(cells.map(({ cell }) => cell.fault));
  const [fault = null] = faults.size === 1 ? faults : [];
  // An unstable setting must not win. A load is no choice, though, and the heaviest would be missing from the headline.
  const variesOnlyLoad = cells.every(({ cell }) => Object.keys(cell.varied ?? {}).join() === 'contention');
  const exclusionsOf: Exclusions = variesOnlyLoad
    ? exceptInstability
    : (each) => caseFindings(each, 'ranking');
  const rows = cells.map((of) => ({ of, latency: latencySummary(of) }));
  return {
    title: `${titleOf(fault)} (${counted(cells.length, 'benchmark case')})`,
    cells,
    blocks: [
      ...warnings(result),
      ...latencyHeadline(cells, exclusionsOf),
      ...loadWarnings(result),
      ...unstableCases(cells),
      ...casesWithoutLeader(cells),
      ...longestTail(cells),
      ...campaignDrift(cells),
      say(
        fault === null
          ? `${faults.size} kinds of fault are injected. ${describeExitNotice(cells)}`.trim()
          : describeFault(cells),
      ),
      ...latencyTrends(cells),
      ...latencyTable(cells, exclusionsOf),
      ...noteOmittedFaults(
        timesTable(
          'Client write outage, ms',
          cells.map(({ cell, summary }) => [cell.name, summary.outageMs]),
        ),
        cells,
        'outageMs',
      ),
      ...incidentsTable(cells),
      ...latencyRanges(cells),
      ...onPage(...cellCurves(cells), { type: 'heading', text: 'Each case' }),
      ...rows.map(({ of, latency }): Block => {
        const { name } = of.cell;
        return {
          type: 'fold',
          label: `${name}: ${latency === null ? 'no fault injected' : formatLatency(latency)}`,
          blocks: [...caseDetails(of), ...loadEvidence(of)].flatMap((block): Block[] => {
            if (!isChart(block)) return [block];
            // The scatter plot of all elections would multiply the size of the page.
            const isDrawn = cells.length <= maxChartedCases && block.type !== 'marks';
            return isDrawn ? [{ ...block, title: `${block.title}, ${name}` }] : [];
          }),
        };
      }),
      ...conditions(result),
    ],
  };
}

/** Returns the findings that keep a case out of the ranking. */
type Exclusions = (measured: CellResult) => MatchedRule[];

function exceptInstability(measured: CellResult): MatchedRule[] {
  return caseFindings(measured, 'ranking').filter(({ type }) => type !== 'unstable');
}

/** Returns the headline for the election latency of one or more cases. */
export function latencyHeadline(
  cells: readonly CellResult[],
  exclusionsOf: Exclusions = exceptInstability,
): Block[] {
  const elected = cells.filter(({ summary }) => summary.electedMs !== null);
  const [first] = elected;
  if (first === undefined) return [say(withoutLatency(cells), 'answer')];
  const only = elected.length === 1 ? latencySummary(first) : null;
  if (only !== null) {
    const findings = exclusionsOf(first);
    const figures = `${formatLatency(only)}${findings.length > 0 ? `, but un${missingQuality(findings)}` : ''}.`;
    return headlineBlocks(
      `Election latency with ${first.cell.name}: ${figures}`,
      `Election latency in one case: ${figures}`,
      `That case is ${first.cell.name}.`,
    );
  }
  const entries = elected.map((each) => ({
    name: each.cell.name,
    samples: latenciesOf(each),
    findings: exclusionsOf(each),
  }));
  return rankingHeadline(entries, {
    name: 'Election latency',
    better: 'lower',
    format: latencyInMs,
    label: 'p50',
  });
}

function casesWithoutLeader(cells: readonly CellResult[]): Block[] {
  const names = cells
    .filter(({ summary }) => summary.electedMs === null && summary.unelected > 0)
    .map(({ cell }) => cell.name);
  return names.length === 0 || names.length === cells.length
    ? []
    : [say(`No leader was elected with ${listed(names)}.`, 'warning')];
}

/** Builds the main table, with the uncertainty of each p50 and its ratio to that of the best case. */
export function latencyTable(
  cells: readonly CellResult[],
  exclusionsOf: Exclusions = exceptInstability,
): Block[] {
  const shown = cells.flatMap((of) => {
    const latency = latencySummary(of);
    return latency === null || latency.max === 0 ? [] : [{ of, latency }];
  });
  const stable = shown.filter(({ of, latency }) => exclusionsOf(of).length === 0 && latency.p50 < Infinity);
  const baseMs = Math.min(...(stable.length > 0 ? stable : shown).map(({ latency }) => latency.p50));
  const findings = cells.flatMap(exclusionsOf);
  const base = missingQuality(findings) === 'stable' ? ` without ${lossNoun(cells)}s` : ' of a sound case';
  const [table] = timesTable(
    'Election latency, ms',
    shown.map(({ of, latency }) => [of.cell.name, latency, of.summary.ideal?.meanMs]),
    `CI: the 95 % confidence interval of the p50${shown.some(({ of }) => formatMedianInterval(of) === '') ? ', from six elections on' : ''}. Ratio: to the lowest p50${stable.length > 0 && findings.length > 0 ? base : ''}.`,
  );
  if (table?.type !== 'table') return [];
  // The runs of a stress test hold as many elections as fit in their time.
  const isTimed = cells.some(({ cell }) => cell.runs !== null);
  const rows = shown.map(({ of, latency }, at) => [
    ...(table.rows[at] ?? []),
    formatMedianInterval(of),
    formatRatio(latency.p50, baseMs),
    ...(isTimed ? [String(latency.count)] : []),
  ]);
  return [{ ...table, head: [...table.head, 'CI', 'ratio', ...(isTimed ? ['elections'] : [])], rows }];
}

/** Message loss and split votes lengthen the tail long before they move the median. */
const notableTailRatio = 2;

/** Names the case with the longest tail, if the medians do not already tell that story. */
function longestTail(cells: readonly CellResult[]): Block[] {
  const summaries = cells.flatMap((each) => {
    const summary = latencySummary(each);
    return summary === null || summary.count < minSamplesForP99 ? [] : [{ ...summary, name: each.cell.name }];
  });
  const [longest] = summaries.toSorted((a, b) => b.p99 - a.p99);
  if (cells.length < 2 || longest === undefined || longest.p99 <= notableTailRatio * longest.p50) return [];
  return [say(`The p99 reaches ${latencyInMs(longest.p99)} (${longest.name}).`)];
}

/** Returns the charts that compare the election latency of the cases. */
export function latencyCharts(cells: readonly CellResult[]): Block[] {
  return [...latencyTrends(cells), ...latencyRanges(cells)];
}

function latencyRanges(cells: readonly CellResult[]): Block[] {
  return noteOmittedFaults(
    rangesChart({
      title: 'Election latency range',
      note: 'One row per benchmark case, over the faults that a leader followed.',
      x: 'ms',
      rows: cells.flatMap(({ cell, summary: { electedMs, ideal } }) =>
        electedMs === null ? [] : [{ label: cell.name, summary: electedMs, expected: ideal?.meanMs }],
      ),
    }),
    cells,
  );
}

/** Charts the election latency and, with clients, the write outage against each swept number. */
function latencyTrends(cells: readonly CellResult[]): Block[] {
  const counts = cells.flatMap((each) => latencySummary(each)?.count ?? []);
  const tail = Math.min(...counts) >= minSamplesForP99 ? 'p99' : 'max';
  const unelected = cells.reduce((sum, { summary }) => sum + summary.unelected, 0);
  const note = `The line is the p50, and its band reaches up to the ${tail === 'max' ? 'maximum' : tail}.`;
  const lost =
    unelected === 0
      ? ''
      : ` ∞ marks faults without a leader. The cases had ${counted(unelected, 'such fault')}.`;
  const chartsOf = (name: string, summaryOf: typeof latencySummary, remark = ''): Block[] =>
    trendCharts(cells, {
      name,
      unit: 'ms',
      note: note + remark,
      pointOf: (measured) => {
        const summary = summaryOf(measured);
        return summary && { y: summary.p50, high: summary[tail], text: formatLatency(summary) };
      },
    });
  const outages = chartsOf('Client write outage', ({ summary }) => summary.outageMs);
  return [
    ...chartsOf('Election latency', latencySummary, lost),
    ...noteOmittedFaults(outages, cells, 'outageMs'),
  ];
}

/** Says in which cases a fault got no leader. */
function incidentsTable(cells: readonly CellResult[]): Block[] {
  const rows = cells
    .filter(({ summary }) => summary.unelected > 0)
    .map(({ cell, summary }) => [cell.name, String(summary.unelected)]);
  return rows.length === 0 ? [] : [{ type: 'table', head: ['Incidents', 'faults without a leader'], rows }];
}
