/**
 * The `stress` report: false elections under contention, their causes, and election latency after injected
 * faults.
 */
import type { BlameCause, Election } from '../../lab/result/election.js';
import { explain } from '../../lab/analysis/explain.js';
import type { Result, CellResult } from '../../lab/result/result.js';
import { describeRetries } from '../../lab/verdict/client-findings.js';
import { describeCoverage } from '../../lab/verdict/coverage.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { caseNoun } from '../../lab/verdict/words.js';
import { caseAlert } from '../findings/alerts.js';
import { aboutCases, onPage, say, type Block, type Report } from '../blocks.js';
import { severalLeadersWarnings, stoppedWarnings, untestedWarnings } from '../findings/load-warnings.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, describeFault, unelectedAlert } from '../setup/conditions.js';
import { pauseDescriptions } from '../setup/pauses.js';
import { renderText } from '../render/text.js';
import { timesTable } from '../shared.js';
import {
  areSystems,
  brieflyListed,
  describeCount,
  judge,
  withoutControls,
  worstFirst,
  type Contended,
} from './cases.js';
import { confirmation } from './confirmation.js';
import { gridChart, gridOf, timeoutOption } from './grid.js';
import { ladderCharts } from './ladder.js';
import {
  followersOnlyNote,
  leftLeaderNote,
  missedLeaderNote,
  missedLongestPauseNote,
  sharedPauseNotes,
  slowLeaderNote,
} from './loads.js';
import { runBlocks } from './runs.js';
import { figureTable } from './table.js';
import { timeoutAdvice } from './timeout-advice.js';
import { severalLeadersVerdict, verdictBlocks } from './verdict.js';
import { sweepGridOf } from '../sweep/grid.js';
import { latencyCharts } from '../sweep/latency-charts.js';
import { electionLatency, latencyHeadline, latencyTable } from '../sweep/latency-summary.js';
import { compareSweep } from '../sweep/pairs.js';
import { differencesTable } from '../sweep/tables.js';
import { causeWords, counted, outcomeWords, percent } from '../words.js';
import { inObservedTime } from '../../lab/result/observed-time.js';
import { jitterNote } from '../sweep/jitter-note.js';
import { listed } from '../../base/text/format.js';

/** The number of false elections, or of write errors, that the report explains in words. */
const maxExplained = 3;

/** A terminal gets the warnings, the verdict, the table and the setup. The page adds the details. */
export function stressReport(result: Result, planned: Result['cells']): Report {
  const cells = result.cells.map(judge);
  const measured = cells.filter(({ runs }) => runs.length > 0);
  // An injected fault replaces a leader before the load can, so only the other cases show how stable a cluster is.
  const undisturbed = cells.filter(({ of }) => of.cell.fault === null);
  const faulted = measured
    .filter(({ of }) => of.cell.fault !== null)
    .map(({ of, name }) => (of.cell.name === name ? of : { ...of, cell: { ...of.cell, name } }));
  const isAboutLatency = undisturbed.length === 0 && faulted.length > 0;
  const grid = measured.length === 0 ? null : gridOf(cells);
  const judgedGrid = undisturbed.length === cells.length ? grid : gridOf(undisturbed);
  const table = measured.length === 0 ? [] : [figureTable(measured, grid)];
  const { worst, others } = runBlocks(measured);
  const several = severalLeadersVerdict(cells);
  const plannedFaults = planned.filter(({ cell }) => cell.fault !== null);
  const sweep = compareSweep(faulted, sweepGridOf(plannedFaults), electionLatency);
  const fault = faulted.length === 0 ? [] : [say(describeFault(faulted), 'quiet')];
  const advice = timeoutAdvice(undisturbed, result.complete);
  const headline = isAboutLatency
    ? latencyHeadline(sweep)
    : verdictBlocks(undisturbed.length > 0 ? undisturbed : cells, judgedGrid, result, advice);
  const latency = [
    ...fault,
    ...latencyTable(sweep),
    ...onPage(...aboutCases(plannedFaults, latencyCharts(faulted, result.machine.cores))),
    ...differencesTable(sweep),
  ];
  const pauses = pauseDescriptions(measured.map(({ of }) => of));
  // A simulated verdict rests on nothing but its pauses, so it always shows them.
  const isSimulated = result.cells.every(({ cell }) => cell.engine === 'simulation');
  const reachWarnings = [...missedLongestPauseNote(measured, result.complete), ...leftLeaderNote(measured)];
  // The timeout to use follows from the length of a pause, whichever node that pause has hit.
  const namesTimeout = advice.some(({ recommended }) => recommended !== null);
  const answer = [
    ...(several === null ? headline : [several]),
    ...(isAboutLatency ? latency : [...table, ...latency]),
    ...(isSimulated ? pauses : []),
    ...missedLeaderNote(measured),
    ...reachWarnings.map((block) => ({ ...block, followsAnswer: namesTimeout })),
  ];
  const remarks = [
    ...jitterNote(result.cells),
    // The table of the election latency counts the false elections too.
    ...(isAboutLatency ? table : []),
    ...(judgedGrid?.option === timeoutOption ? followersOnlyNote(measured) : []),
    ...(areSystems(cells) ? [] : causeNote(measured)),
    ...slowLeaderNote(measured),
    ...retryNotes(faulted),
    ...(isSimulated ? [] : pauses),
  ];
  const withoutFaults = planned.filter(({ cell }) => cell.fault === null);
  return {
    title: isAboutLatency ? 'Election latency under contention' : 'Leader stability under contention',
    cells: result.cells,
    blocks: [
      ...severalLeadersWarnings(cells),
      ...unelectedAlert(result),
      ...withRemarks(answer, remarks, result),
      ...stoppedWarnings(measured),
      ...untestedWarnings(cells, result.complete),
      ...(result.complete ? missingFaultWarning(measured) : []),
      ...controlWarning(cells),
      ...recoveryWarning(cells),
      ...sharedPauseNotes(measured.filter((each) => undisturbed.includes(each))),
      ...onPage(
        ...failoverTables(measured),
        ...aboutCases(
          undisturbed.map(({ of }) => of),
          ladderCharts(undisturbed, result.machine.cores),
        ),
        ...(judgedGrid === null ? [] : aboutCases(withoutFaults, [gridChart(judgedGrid)])),
        ...worst,
        ...worstTable(measured),
        ...causesTable(measured),
        ...(measured.length === 0 ? [] : [{ type: 'heading', text: 'Each case in detail' } as const]),
      ),
      ...others,
      ...conditions(result),
      ...confirmation(result, advice),
    ],
  };
}

/** Appends the remarks, most important first. Those that would push the answer off the screen stay on the page. */
function withRemarks(answer: readonly Block[], remarks: readonly Block[], result: Result): Block[] {
  const { cells } = result;
  const screenLines = cells.some(({ cell }) => cell.fault !== null || cell.system !== undefined) ? 32 : 24;
  // The paths and the blank line before the setup take five lines.
  const setupLines = Math.max(2, renderText({ blocks: conditions(result) }).split('\n').length);
  const maxLines = screenLines - 5 - setupLines + 2 * Math.max(0, cells.length - 3);
  const coverage = describeCoverage(result).map((text) => say(text));
  const blocks = [...answer];
  for (const remark of remarks) {
    const lines = renderText({ blocks: [...blocks, remark, ...coverage] }).split('\n');
    blocks.push({ ...remark, pageOnly: remark.pageOnly === true || lines.length > maxLines });
  }
  return blocks;
}

/** Tabulates a system's client write outage, and the election latency after the load. */
function failoverTables(cells: readonly Contended[]): Block[] {
  const tableOf = (head: string, time: 'outageMs' | 'recoveredMs'): Block[] => {
    const rows = cells.map(({ name, of }) => [name, of.summary[time]] as const);
    const measured = cells.map(({ of }) => of);
    return noteOmittedFaults(timesTable(head, rows), measured, time);
  };
  return [
    ...(areSystems(cells) ? tableOf('Client write outage, ms', 'outageMs') : []),
    ...tableOf('Election latency in the recovery, ms', 'recoveredMs'),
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
  const isLoaded = cells.some(({ of, contention }) => contention !== 'none' && hasFinding(of, 'missedFault'));
  const text = `No fault was injected in ${counted(names.length, 'case')} (${brieflyListed(names)}). A fault waits until ${wait}. Use a longer \`--duration\`${isLoaded ? ' or a lighter load' : ''}.`;
  return caseAlert(cells, ['missedFault'], text);
}

/** The verdict of a sweep covers only the loads, so an unstable control must be named. */
function controlWarning(cells: readonly Contended[]): Block[] {
  const judged = withoutControls(cells);
  const controls = cells.filter((each) => !judged.includes(each));
  const text = `The control had ${describeCount(controls)}, so the load alone does not explain these figures. Close other programs, or raise \`--election-timeout\`.`;
  return caseAlert(controls, ['unstable'], text);
}

/** The counts and rates cover the time under load, so the false elections of a recovery must be named. */
function recoveryWarning(cells: readonly Contended[]): Block[] {
  const hit = cells.filter(({ inRecovery }) => inRecovery > 0);
  const count = hit.reduce((sum, { inRecovery }) => sum + inRecovery, 0);
  const time = inObservedTime(
    hit.map(({ of }) => of),
    'recovery',
  );
  const text = `The recovery after the load had ${counted(count, 'false election')}${time} (${brieflyListed(hit.map(({ name }) => name))}). \`electorate explain\` gives the cause.`;
  return caseAlert(hit, ['unstableRecovery'], text);
}

/** Names the main cause of the false elections, and says how many the machine caused. */
function causeNote(cells: readonly Contended[]): Block[] {
  const elections = cells
    .flatMap(({ suspicions }) => suspicions)
    .filter(({ outcome }) => outcome !== 'saved');
  const [cause] = causesOf(elections);
  const countOf = (wanted: BlameCause): number =>
    elections.filter(({ blame }) => blame?.cause === wanted).length;
  const byHost = cells.reduce((sum, { of }) => sum + of.summary.byHost, 0);
  if (cause === undefined) return [];
  const equals = causesOf(elections).filter(
    (each) => each === cause || (each !== 'unknown' && countOf(each) === countOf(cause)),
  );
  const [noun, each] = equals.length === 1 ? ['cause', ''] : ['causes', ' each'];
  const main = `Main ${noun} of the false elections: ${listed(equals.map((one) => causeWords[one][1]))} (${countOf(cause)} of ${elections.length}${each}).`;
  return [say(byHost === 0 ? main : `${main} Machine stalls caused ${byHost} of ${elections.length}.`)];
}

/** Counts the causes of the false elections, unless they are so few that `worstTable` explains them all. */
function causesTable(cells: readonly Contended[]): Block[] {
  const elections = cells.flatMap(({ suspicions }) => suspicions);
  const outcomes = Object.entries(outcomeWords).filter(([outcome]) =>
    elections.some((each) => each.outcome === outcome),
  );
  if (elections.length <= maxExplained || causesOf(elections).length === 0) return [];
  return [
    {
      type: 'table',
      note: `The leader was suspected ${elections.length} times.`,
      head: ['Why the leader was suspected', ...outcomes.map(([, words]) => words), 'share'],
      rows: causesOf(elections).map((cause) => {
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
