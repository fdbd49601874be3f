/** The report for a parameter sweep: compares election latency across several benchmark cases. */
import { latencySummary } from '../../lab/result/figures/latency.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { listed } from '../../base/text/format.js';
import { caseAlert } from '../findings/alerts.js';
import { caseDetails, pausesOfBenchmark } from '../bench/bench.js';
import { isChart, onPage, say, type Block, type Chart, type Report } from '../blocks.js';
import { loadWarnings } from '../findings/load-warnings.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, describeFault, titleOf, unelectedAlert } from '../setup/conditions.js';
import { formatLatency, timesTable, unstableCases, describeFalseElections } from '../shared.js';
import { loadEvidence } from '../stress/runs.js';
import { counted } from '../words.js';
import { sweepGridOf } from './grid.js';
import { withOptionColumns } from './option-columns.js';
import { latencyCharts } from './latency-charts.js';
import { electionLatency, latencyHeadline, latencyTable } from './latency-summary.js';
import { compareSweep } from '../../lab/sweep/pairs.js';
import { differencesTable } from './tables.js';
import { caseColours } from './trends.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { hasKeptLeader } from '../../lab/result/figures/kept-leader.js';
import { tradeCharts } from './trade-chart.js';
import { simulatedVerdict } from './simulated-verdict.js';
import { tradeHint } from './trade.js';

/** With more cases, each gets only its tables and timelines, because drawing their charts would take minutes. */
const maxChartedCases = 60;

/** @param planned The cases of the result, and those that have no data. */
export function sweepReport(result: Result, planned: readonly CellResult[]): Report {
  const { cells } = result;
  const faults = new Set(cells.map(({ cell }) => cell.fault));
  const [fault = null] = faults.size === 1 ? faults : [];
  const sweep = compareSweep(cells, sweepGridOf(planned), electionLatency);
  const table = latencyTable(sweep);
  const colours = caseColours(cells, result.machine.cores);
  const outages = timesTable(
    'Client write outage, ms',
    cells.map(({ cell, summary }) => [cell.name, summary.outageMs]),
  );
  const subtitle = say(describeFault(cells), 'quiet');
  const { opening, ending } = simulatedVerdict(sweep, result, latencyHeadline(sweep), subtitle);
  const rows = cells.map((of) => ({ of, latency: latencySummary(of) }));
  return {
    title: `${titleOf(fault)} (${counted(cells.length, 'benchmark case')})`,
    cells,
    blocks: [
      ...unelectedAlert(result),
      ...loadWarnings(result),
      ...casesWithoutLeader(cells),
      ...opening.toSpliced(2, 0, ...tradeCharts(sweep)),
      ...latencyCharts(cells, result.machine.cores),
      ...table,
      ...pausesOfBenchmark(cells),
      ...tradeHint(sweep),
      ...differencesTable(sweep),
      ...(table.length === 0 ? unstableCases(cells) : onPage(...unstableCases(cells))),
      ...onPage(...withOptionColumns(noteOmittedFaults(outages, cells, 'outageMs'), cells, sweep)),
      ...onPage({ type: 'heading', text: 'Each case' }),
      ...rows.map(({ of, latency }): Block => {
        const { name } = of.cell;
        const unstable = hasFinding(of, 'unstable') ? `; ${describeFalseElections(of)}` : '';
        return {
          type: 'fold',
          label: `${name}: ${latency === null ? 'no fault injected' : hasKeptLeader(of) ? 'kept its leader' : formatLatency(latency)}${unstable}`,
          blocks: [...caseDetails(of), ...loadEvidence(of)].flatMap((block): Block[] => {
            if (!isChart(block)) return [block];
            // The scatter plot of all elections would multiply the size of the page.
            const isDrawn = cells.length <= maxChartedCases && block.type !== 'marks';
            return isDrawn ? [chartOfCase(block, name, colours.get(of))] : [];
          }),
        };
      }),
      ...conditions(result),
      ...ending,
    ],
  };
}

/** Names the case in one of its own charts, and gives its curve the colour that the case has on the rest of the page. */
function chartOfCase(chart: Chart, name: string, colour: number | undefined): Chart {
  const named = { ...chart, title: `${chart.title}, ${name}`, cases: [name] };
  if (named.type !== 'lines') return named;
  return {
    ...named,
    lines: named.lines.map((line) => ({ ...line, colour: line.origin === 'measured' ? colour : null })),
  };
}

function casesWithoutLeader(cells: readonly CellResult[]): Block[] {
  const names = cells.filter((each) => hasFinding(each, 'noLeader')).map(({ cell }) => `"${cell.name}"`);
  return names.length === 0 || names.length === cells.length
    ? []
    : caseAlert(cells, ['noLeader'], `No leader was elected with ${listed(names)}.`);
}
