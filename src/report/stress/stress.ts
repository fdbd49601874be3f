/**
 * The `stress` report: false elections under contention, their causes, and election latency after injected
 * faults.
 */
import { inObservedTime } from '../../lab/result/figures/observed-time.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { describeRetries } from '../../lab/verdict/client-findings.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { describeCount } from '../../lab/verdict/outcome-words.js';
import { stressVerdictOf } from '../../lab/verdict/stress-verdict.js';
import { caseNoun } from '../../lab/verdict/words.js';
import { aboutCases, onPage, say, type Block, type Report } from '../blocks.js';
import { caseAlert } from '../findings/alerts.js';
import { severalLeadersWarnings, stoppedWarnings, untestedWarnings } from '../findings/load-warnings.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, describeFault, unelectedAlert } from '../setup/conditions.js';
import { pauseDescriptions } from '../setup/pauses.js';
import { timesTable } from '../shared.js';
import { sweepGridOf } from '../sweep/grid.js';
import { latencyCharts } from '../sweep/latency-charts.js';
import { electionLatency, latencyHeadline, latencyTable } from '../sweep/latency-summary.js';
import { compareSweep } from '../../lab/sweep/pairs.js';
import { differencesTable } from '../sweep/tables.js';
import { counted } from '../words.js';
import { areSystems, brieflyListed, judge, withoutControls, type Contended } from './cases.js';
import { causeNote, causesTable, worstTable } from './causes.js';
import { confirmation } from './confirmation.js';
import { gridChart, gridOf } from './grid.js';
import { ladderCharts } from './ladder.js';
import { reachNotes, slowLeaderNote } from './loads.js';
import { runBlocks } from './runs.js';
import { figureTable } from './table.js';
import { verdictBlocks } from './verdict.js';

/** The number of cases whose write errors the report gives. */
const maxRetryNotes = 3;

/** A terminal gets the verdict, the warnings, the table and the setup. The page adds the details. */
export function stressReport(result: Result, planned: Result['cells']): Report {
  const cases = result.cells.map(judge);
  const measured = cases.filter(({ runs }) => runs.length > 0);
  // An injected fault replaces a leader before the load can, so only the other cases show how stable a cluster is.
  const undisturbed = cases.filter(({ of }) => of.cell.fault === null);
  const faulted = measured.filter(({ of }) => of.cell.fault !== null);
  const isAboutLatency = undisturbed.length === 0 && faulted.length > 0;
  const whole = { ...result, cells: planned };
  const verdict = stressVerdictOf(whole);
  const latency = latencyBlocks(faulted, planned, result);
  const table = measured.length === 0 ? [] : [figureTable(measured, gridOf(cases))];
  const pauses = pauseDescriptions(measured.map(({ of }) => of));
  const { worst, others } = runBlocks(measured);

  const blocks = [...severalLeadersWarnings(cases), ...unelectedAlert(result)];
  blocks.push(...verdictBlocks(whole, verdict, latency.headline));
  blocks.push(...stabilityCharts(undisturbed, planned, result));
  if (!isAboutLatency) blocks.push(...table);
  blocks.push(...latency.details);
  // A simulated verdict rests on nothing but its pauses, so it always shows them.
  const isSimulated = result.cells.every(({ cell }) => cell.engine === 'simulation');
  if (isSimulated) blocks.push(...pauses);
  const testing = measured.filter(({ of }) => of.cell.fault === null);
  blocks.push(...reachNotes(measured, testing, result.complete));
  // The table of the election latency counts the false elections too.
  if (isAboutLatency) blocks.push(...table);
  blocks.push(...causeNote(measured), ...slowLeaderNote(measured), ...retryNotes(faulted));
  if (!isSimulated) blocks.push(...onPage(...pauses));

  blocks.push(...stoppedWarnings(measured), ...untestedWarnings(cases, result.complete));
  if (result.complete) blocks.push(...missingFaultWarning(measured));
  blocks.push(...controlWarning(cases), ...recoveryWarning(cases));
  blocks.push(
    ...onPage(...failoverTables(measured), ...worst, ...worstTable(measured), ...causesTable(measured)),
  );
  if (measured.length > 0) blocks.push(...onPage({ type: 'heading', text: 'Each case in detail' }));
  blocks.push(...others, ...conditions(result), ...confirmation(whole, verdict.timeouts));
  const title = isAboutLatency ? 'Election latency under contention' : 'Leader stability under contention';
  return { title, cells: result.cells, blocks };
}

/** Returns the charts of the cases without a fault, which precede the table and its glossary. */
function stabilityCharts(
  cases: readonly Contended[],
  planned: Result['cells'],
  { machine }: Result,
): Block[] {
  const cells = cases.map(({ of }) => of);
  const charts = aboutCases(cells, ladderCharts(cases, machine.cores));
  const grid = cases.some(({ runs }) => runs.length > 0) ? gridOf(cases) : null;
  const withoutFaults = planned.filter(({ cell }) => cell.fault === null);
  if (grid !== null) charts.push(...aboutCases(withoutFaults, [gridChart(grid)]));
  return onPage(...charts);
}

/** Returns the election latency of the cases with injected faults. */
function latencyBlocks(
  faulted: readonly Contended[],
  planned: Result['cells'],
  { machine }: Result,
): { headline: string[]; details: Block[] } {
  if (faulted.length === 0) return { headline: [], details: [] };
  const cells = faulted.map(withNamedCell);
  const plannedFaults = planned.filter(({ cell }) => cell.fault !== null);
  const sweep = compareSweep(cells, sweepGridOf(plannedFaults), electionLatency);
  const lines = [...describeSafety(faulted), describeFault(cells)];
  const [first, ...others] = latencyHeadline(sweep);
  const details = [
    ...onPage(...others),
    say(lines.join('\n'), 'quiet'),
    ...onPage(...aboutCases(plannedFaults, latencyCharts(cells, machine.cores))),
    ...latencyTable(sweep),
    ...differencesTable(sweep),
  ];
  return { headline: first?.type === 'sentence' ? [first.text] : [], details };
}

function withNamedCell({ of: result, name }: Contended): CellResult {
  if (result.cell.name === name) return result;
  return { ...result, cell: { ...result.cell, name } };
}

/** Says what was checked during the faults, unless a case failed. Polls can see less of a system than a cluster's events. */
function describeSafety(faulted: readonly Contended[]): string[] {
  const hasFault = faulted.some(({ of }) => of.elections.some(({ fault }) => fault !== null));
  if (!hasFault) return [];
  if (faulted.some(({ outcome, reason }) => outcome === 'failed' && reason !== 'unstable')) return [];
  return areSystems(faulted)
    ? ['Safety held as far as polls show: no two members kept claiming to lead.']
    : ['Safety held: no term had two leaders. Stability is not tested with `--fault`.'];
}

/** Tabulates a system's client write outage, and the election latency after the load. */
function failoverTables(cells: readonly Contended[]): Block[] {
  const tables: Block[] = [];
  if (areSystems(cells)) tables.push(...failoverTable(cells, 'Client write outage, ms', 'outageMs'));
  tables.push(...failoverTable(cells, 'Election latency in the recovery, ms', 'recoveredMs'));
  return tables;
}

function failoverTable(cases: readonly Contended[], head: string, time: 'outageMs' | 'recoveredMs'): Block[] {
  const rows = cases.map(({ name, of }) => [name, of.summary[time]] as const);
  const results = cases.map(({ of }) => of);
  return noteOmittedFaults(timesTable(head, rows), results, time);
}

/** Gives the write errors of cases with injected faults, for which they are no finding. */
function retryNotes(faulted: readonly Contended[]): Block[] {
  const notes: Block[] = [];
  for (const result of faulted.map(withNamedCell)) {
    const retries = describeRetries(result);
    if (retries !== null) notes.push(say(`In the ${caseNoun(result)}, ${retries}`));
  }
  return notes.slice(0, maxRetryNotes);
}

/** Names the cases that ended before their first fault, and so look better than the others. */
function missingFaultWarning(cells: readonly Contended[]): Block[] {
  const missed = cells.filter(({ of }) => hasFinding(of, 'missedFault'));
  const names = missed.map(({ name }) => name);
  const wait = areSystems(cells)
    ? 'every member serves, and then for more than an election timeout'
    : 'the cluster has a leader';
  const isLoaded = missed.some(({ contention }) => contention !== 'none');
  const text = `No fault was injected in ${counted(names.length, 'case')} (${brieflyListed(names)}). A fault waits until ${wait}. Use a longer \`--duration\`${isLoaded ? ' or a lighter load' : ''}.`;
  return caseAlert(cells, ['missedFault'], text);
}

/** The first sentence may name a load, so an unstable control must be named too. */
function controlWarning(cells: readonly Contended[]): Block[] {
  const loaded = withoutControls(cells);
  const controls = cells.filter((each) => !loaded.includes(each));
  const [worst] = controls.toSorted((a, b) => b.falseElections - a.falseElections);
  if (worst === undefined) return [];
  const remedy =
    worst.of.cell.engine === 'simulation'
      ? 'Its links or disks need a longer'
      : 'Close other programs, or raise';
  const text = `The control had ${describeCount(worst.of)}, so the load alone does not explain these figures. ${remedy} \`--election-timeout\`.`;
  return caseAlert(controls, ['unstable'], text);
}

/** The counts and rates cover the time under load, so the false elections of a recovery must be named. */
function recoveryWarning(cells: readonly Contended[]): Block[] {
  const hit = cells
    .filter(({ inRecovery }) => inRecovery > 0)
    .toSorted((a, b) => b.inRecovery - a.inRecovery);
  const [worst] = hit;
  if (worst === undefined) return [];
  const count = `${counted(worst.inRecovery, 'false election')}${inObservedTime([worst.of], 'recovery')}`;
  const place = hit.length === 1 ? brieflyListed([worst.name]) : `the worst of ${hit.length} cases`;
  const text = `The recovery after the load had ${count} (${place}). \`electorate explain\` gives the cause.`;
  return caseAlert(hit, ['unstableRecovery'], text);
}
