/** Describes a measurement below the title of an exported chart, which is read without its report. */
import { intensityScales } from '../../lab/load/intensity.js';
import { measuredFaults } from '../../lab/result/figures/latency.js';
import { completedRuns, stressRunsOf } from '../../lab/result/figures/completed-runs.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { caseFindings, resultFindings } from '../../lab/verdict/findings.js';
import { caseNoun } from '../../lab/verdict/words.js';
import { counted, listed } from '../../base/text/format.js';
import { isMeasured } from './conditions.js';
import { areExternal } from './external.js';
import { describeMachine } from './machine.js';
import { modelCaveat } from './model-caveat.js';
import { settingOf } from './settings.js';
import { faults } from '../../lab/model/faults.js';
import { formatRunLengths, hasRate } from '../false-election-rate.js';

/** With more affected cases, a finding gives only their number. */
const maxNamedCases = 2;

/**
 * Says what was measured and how, and what speaks against the figures.
 * @param names The cases that the chart shows, if it does not show all.
 * @param showsRates Whether the chart shows the false elections, which then need no warning.
 */
export function subtitleOf(
  result: Result,
  names?: readonly string[],
  showsRates = false,
): { readonly setup: string; readonly findings: string } {
  const planned = result.cells.filter(({ cell }) => names?.includes(cell.name) ?? true);
  const cells = planned.filter(isMeasured);
  const setup = [
    `${describeSystems(cells, result.version)}, ${describeEngines(cells)}.`,
    `${describeFaults(cells)}; ${describeSamples(cells)}.`,
    ...describeLoads(cells, result.machine.cores),
    settingOf(cells, result.machine).replaceAll('`', ''),
    ...(cells.some(({ cell }) => cell.engine === 'threads') ? [describeMachine(result.machine)] : []),
  ];
  const findings = [
    ...new Set(
      resultFindings(result).flatMap(({ what, isSelfContained }) =>
        isSelfContained ? [] : `The run ${what}.`,
      ),
    ),
    ...describeFindings(planned, showsRates),
    ...modelCaveat(cells),
    ...resultFindings({ ...result, cells }).flatMap(({ isSelfContained, reason }) =>
      isSelfContained && reason !== null ? reason : [],
    ),
  ];
  return { setup: setup.join(' '), findings: findings.join(' ') };
}

/** Names each system, with its version if its description begins with one. */
function describeSystems(cells: readonly CellResult[], version: string): string {
  const systems = cells.flatMap(({ cell }) => cell.system ?? []);
  if (systems.length === 0) return `electorate ${version}`;
  const described = systems.map(({ name, about }) => name + (/^version( [^\s,]+)/u.exec(about)?.[1] ?? ''));
  return listed([...new Set(described)]);
}

function describeEngines(cells: readonly CellResult[]): string {
  const real = areExternal(cells) ? 'measured from outside in real time' : 'measured in real time';
  return listed([...new Set(cells.map(({ cell }) => (cell.engine === 'simulation' ? 'simulated' : real)))]);
}

function describeFaults(cells: readonly CellResult[]): string {
  const kinds = [...new Set(cells.map(({ cell }) => cell.fault))];
  const [fault = null] = kinds;
  if (kinds.length > 1) return `Faults: ${listed(kinds.map((kind) => kind ?? 'none'))}`;
  if (fault === null) return 'No injected fault';
  return faults[fault].leader === 'none' ? 'Cold start' : `Fault: the leader ${faults[fault].verb}`;
}

/** Names the only load, and says what the number of a load such as `burners:4x` counts. */
function describeLoads(cells: readonly CellResult[], cores: number): string[] {
  const loads = [...new Set(cells.map(({ cell }) => cell.contention ?? 'none'))];
  // The setup line names the load that all simulated cases share.
  if (loads.length === 1 && cells.every(hasRate)) return [];
  const units = loads
    .flatMap((load) => intensityScales(['none', load], cores))
    .map(({ pattern, unit }) => `In ${pattern}, N counts ${unit}.`);
  return [...(loads.length === 1 && loads[0] !== 'none' ? [`Load: ${loads[0]}.`] : []), ...new Set(units)];
}

/** Counts the elections of each case, and the runs of a case that lasts for a fixed time. */
function describeSamples(cells: readonly CellResult[]): string {
  // A simulation that takes its length from its load has no duration of its own.
  const timed = cells.filter((each) => each.cell.runs !== null && (each.cell.durationMs || !hasRate(each)));
  const faulted = cells.filter(({ cell }) => cell.fault !== null && cell.writes === null);
  const runs = timed.map((each) => completedRuns(stressRunsOf(each)).length + each.throughput.length);
  const durations = new Set(timed.map(({ cell }) => (cell.durationMs ?? 0) / 1000));
  const rated = cells.filter(hasRate);
  const counts = [
    ...(faulted.length > 0
      ? [
          countedRange(
            faulted.map((each) => measuredFaults(each).length),
            'election',
          ),
        ]
      : []),
    ...(timed.length > 0 ? [`${countedRange(runs, 'run')} of ${[...durations].join(' or ')} s`] : []),
    ...(rated.length > 0 ? [`${formatRunLengths(rated)} without a fault`] : []),
  ];
  return `${listed(counts)}${cells.length > 1 ? ' per case' : ''}`;
}

function countedRange(counts: readonly number[], noun: string): string {
  const min = Math.min(...counts);
  const max = Math.max(...counts);
  return `${min < max ? `${min.toLocaleString('en')} to ` : ''}${counted(max, noun)}`;
}

function describeFindings(cells: readonly CellResult[], showsRates: boolean): string[] {
  const affected = new Map<string, Set<CellResult>>();
  for (const each of cells)
    for (const { type, what } of caseFindings(each))
      if (type !== 'unstable' || !showsRates)
        affected.set(what, (affected.get(what) ?? new Set<CellResult>()).add(each));
  return [...affected].flatMap(([what, some]) =>
    some.size > maxNamedCases
      ? `Each of ${some.size} cases ${what}.`
      : [...some].map((each) => `The ${caseNoun(each)} ${what}.`),
  );
}
