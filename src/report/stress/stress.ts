/**
 * The `stress` report: false elections under contention, their causes, and election latency after injected
 * faults.
 */
import type { BlameCause, Election } from '../../lab/result/election.js';
import { explain } from '../../lab/analysis/explain.js';
import type { Result, CellResult } from '../../lab/result/result.js';
import { describeRetries } from '../../lab/verdict/client-findings.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { caseNoun, faultsHide } from '../../lab/verdict/words.js';
import { caseAlert } from '../findings/alerts.js';
import { aboutCases, onPage, say, type Block, type Report } from '../blocks.js';
import { severalLeadersWarnings, stoppedWarnings, untestedWarnings } from '../findings/load-warnings.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, describeFault, unelectedAlert } from '../setup/conditions.js';
import { timesTable } from '../shared.js';
import {
  areSystems,
  describeCount,
  eventOf,
  judge,
  withoutControls,
  worstFirst,
  type Contended,
} from './cases.js';
import { gridChart, gridOf, timeoutOption } from './grid.js';
import { ladderCharts } from './ladder.js';
import { followersOnlyNote, leftLeaderNote, sharedPauseNotes, slowLeaderNote } from './loads.js';
import { runBlocks } from './runs.js';
import { figureTables } from './table.js';
import { severalLeadersVerdict, verdictBlocks } from './verdict.js';
import { sweepGridOf } from '../sweep/grid.js';
import { withOptionColumns } from '../sweep/option-columns.js';
import { latencyCharts } from '../sweep/latency-charts.js';
import { electionLatency, latencyHeadline, latencyTables } from '../sweep/latency-summary.js';
import { compareSweep } from '../sweep/pairs.js';
import { causeWords, counted, outcomeWords, percent } from '../words.js';

/** The number of false elections, or of write errors, that the report explains in words. */
const maxExplained = 3;

/** A terminal gets the verdict, the table, the warnings and the setup. The page adds the evidence. */
export function stressReport(result: Result, planned: Result['cells']): Report {
  const cells = result.cells.map(judge);
  const measured = cells.filter(({ runs }) => runs.length > 0);
  // An injected fault replaces a leader before the load can, so only the other cases show how stable a cluster is.
  const undisturbed = cells.filter(({ of }) => of.cell.fault === null);
  const faulted = measured
    .filter(({ of }) => of.cell.fault !== null)
    .map(({ of, name }) => ({ ...of, cell: { ...of.cell, name } }));
  const isAboutLatency = undisturbed.length === 0 && faulted.length > 0;
  const grid = measured.length === 0 ? null : gridOf(cells);
  const judgedGrid = undisturbed.length === cells.length ? grid : gridOf(undisturbed);
  const { main, details } = figureTables(measured, grid);
  const { worst, others } = runBlocks(measured);
  const several = severalLeadersVerdict(cells);
  const plannedFaults = planned.filter(({ cell }) => cell.fault !== null);
  const sweep = compareSweep(faulted, sweepGridOf(plannedFaults), electionLatency);
  const latency = [
    ...latencyTables(sweep),
    ...withOptionColumns(failoverTables(measured), result.cells, sweep),
  ];
  return {
    title: isAboutLatency ? 'Election latency under contention' : 'Leader stability under contention',
    cells: result.cells,
    blocks: [
      ...severalLeadersWarnings(cells),
      ...unelectedAlert(result),
      ...(several !== null
        ? [several, ...stoppedWarnings(measured)]
        : isAboutLatency
          ? [...stoppedWarnings(measured), ...latencyHeadline(sweep)]
          : [
              ...verdictBlocks(undisturbed.length > 0 ? undisturbed : cells, judgedGrid, result),
              ...stoppedWarnings(measured),
            ]),
      ...untestedWarnings(cells, result.complete),
      ...(result.complete ? missingFaultWarning(measured) : []),
      ...controlWarning(cells),
      ...recoveryWarning(cells),
      ...(faulted.length > 0 ? [say(describeFault(faulted))] : []),
      ...(isAboutLatency ? [...latency, ...main] : [...main, ...latency]),
      ...(faulted.length > 0 ? [say(`Injected ${faultsHide(eventOf(cells))}.`)] : []),
      ...retryNotes(faulted),
      ...sharedPauseNotes(measured.filter((each) => undisturbed.includes(each))),
      ...leftLeaderNote(measured),
      ...(judgedGrid?.option === timeoutOption ? followersOnlyNote(measured) : []),
      ...slowLeaderNote(measured),
      ...(areSystems(cells) ? [] : causeNote(measured)),
      ...onPage(
        ...aboutCases(
          undisturbed.map(({ of }) => of),
          ladderCharts(undisturbed, result.machine.cores),
        ),
        ...aboutCases(plannedFaults, latencyCharts(faulted, result.machine.cores)),
        ...(judgedGrid === null
          ? []
          : aboutCases(
              planned.filter(({ cell }) => cell.fault === null),
              [gridChart(judgedGrid)],
            )),
        ...worst,
        ...worstTable(measured),
        ...causesTable(measured),
        ...(measured.length === 0 ? [] : [{ type: 'heading', text: 'Each case in detail' } as const]),
      ),
      ...details,
      ...others,
      ...conditions(result),
    ],
  };
}

/** Tabulates a system's client write outage, and the election latency after the load. */
function failoverTables(cells: readonly Contended[]): Block[] {
  const measured = cells.map(({ of }) => of);
  return [
    ...noteOmittedFaults(
      timesTable(
        'Client write outage, ms',
        cells.map(({ name, of, system }) => [name, system === null ? null : of.summary.outageMs]),
      ),
      areSystems(cells) ? measured : [],
      'outageMs',
    ),
    ...noteOmittedFaults(
      timesTable(
        'Election latency in the recovery, ms',
        cells.map(({ name, of }) => [name, of.summary.recoveredMs]),
      ),
      measured,
      'recoveredMs',
    ),
  ];
}

/** Gives the write errors of cases with injected faults, for which they are no finding. */
function retryNotes(faulted: readonly CellResult[]): Block[] {
  return faulted
    .flatMap((each) => {
      const retries = describeRetries(each);
      return retries === null ? [] : say(`In the ${caseNoun(each)}, ${retries}`);
    })
    .slice(0, maxExplained);
}

/** Names the cases that ended before their first fault, and so look better than the others. */
function missingFaultWarning(cells: readonly Contended[]): Block[] {
  const names = cells.filter(({ of }) => hasFinding(of, 'missedFault')).map(({ name }) => name);
  const wait = areSystems(cells)
    ? 'every member serves, and then for more than an election timeout'
    : 'the cluster has a leader';
  const text = `No fault was injected (${names.join('; ')}). A fault waits until ${wait}. Use a longer \`--duration\` or a lighter load.`;
  return caseAlert(cells, ['missedFault'], text);
}

/** The verdict of a sweep covers only the loads, so an unstable control must be named. */
function controlWarning(cells: readonly Contended[]): Block[] {
  const judged = withoutControls(cells);
  const controls = cells.filter((each) => !judged.includes(each));
  const text = `The control without contention had ${describeCount(controls)}, so the load alone does not explain these figures.`;
  return caseAlert(controls, ['unstable'], text);
}

/** The counts and rates cover the time under load, so the false elections of a recovery must be named. */
function recoveryWarning(cells: readonly Contended[]): Block[] {
  const hit = cells.filter(({ inRecovery }) => inRecovery > 0);
  const count = hit.reduce((sum, { inRecovery }) => sum + inRecovery, 0);
  const text = `The recovery after the load had ${counted(count, 'false election')} (${hit.map(({ name }) => name).join('; ')}).`;
  return caseAlert(hit, ['unstableRecovery'], text);
}

/** Names the main cause of the false elections, and says how many the machine caused. */
function causeNote(cells: readonly Contended[]): Block[] {
  const elections = cells
    .flatMap(({ suspicions }) => suspicions)
    .filter(({ outcome }) => outcome !== 'saved');
  const [cause] = causesOf(elections);
  const count = elections.filter(({ blame }) => blame?.cause === cause).length;
  const byHost = cells.reduce((sum, { of }) => sum + of.summary.byHost, 0);
  const sentences = [
    ...(cause === undefined
      ? []
      : [`Main cause of the false elections: ${causeWords[cause][1]} (${count} of ${elections.length}).`]),
    ...(byHost === 0
      ? []
      : [`Machine stalls caused ${byHost} of ${counted(elections.length, 'false election')}.`]),
  ];
  return sentences.length === 0 ? [] : [say(sentences.join(' '))];
}

/** Counts the causes of the false elections, unless they are so few that `worstTable` explains them all. */
function causesTable(cells: readonly Contended[]): Block[] {
  const elections = cells.flatMap(({ suspicions }) => suspicions);
  const outcomes = Object.entries(outcomeWords).filter(([outcome]) =>
    elections.some((each) => each.outcome === outcome),
  );
  if (elections.length <= maxExplained) return [];
  const causes = causesOf(elections);
  const [only] = causes;
  const saved = elections.filter(({ outcome }) => outcome === 'saved').length;
  if (only !== undefined && causes.length === 1)
    return [
      say(
        `The leader was suspected ${elections.length} times, always for the same reason: ${causeWords[only][1]}.${saved === 0 ? '' : ` Pre-vote averted ${counted(saved, 'election')}.`}`,
      ),
    ];
  return [
    {
      type: 'table',
      head: ['Why the leader was suspected', ...outcomes.map(([, words]) => words), 'share'],
      rows: causes.map((cause) => {
        const own = elections.filter(({ blame }) => blame?.cause === cause);
        const counts = outcomes.map(([outcome]) =>
          String(own.filter((each) => each.outcome === outcome).length),
        );
        return [causeWords[cause][1], ...counts, percent(own.length / elections.length)];
      }),
    },
  ];
}

/** Returns the causes that occurred, most frequent first, with `unknown` last. */
function causesOf(elections: readonly Election[]): BlameCause[] {
  const count = (cause: BlameCause): number => elections.filter(({ blame }) => blame?.cause === cause).length;
  return (Object.keys(causeWords) as BlameCause[])
    .filter((cause) => count(cause) > 0)
    .toSorted((a, b) => Number(a === 'unknown') - Number(b === 'unknown') || count(b) - count(a));
}

/** Explains the worst false elections. Each row opens its timeline. */
function worstTable(cells: readonly Contended[]): Block[] {
  const worst = cells
    .flatMap(({ name, of, suspicions }) => suspicions.map((election) => ({ name, of, election })))
    .toSorted((a, b) => worstFirst(a.election, b.election))
    .slice(0, maxExplained);
  if (worst.length === 0) return [];
  const countsOthers = worst.some(({ of }) => of.elections.length > of.summary.falseElections);
  return [
    {
      type: 'table',
      head: ['Worst', 'what happened'],
      rows: worst.map(({ name, of, election }) => [
        `Election ${of.elections.indexOf(election) + 1}`,
        `${name}: ${explain(election, of).sentence}`,
      ]),
      ...(countsOthers && {
        note: 'The numbers count all elections of a case, including any that pre-vote averted, that followed a fault or that came after the load.',
      }),
      opens: worst.map(({ election }) => election),
    },
  ];
}
