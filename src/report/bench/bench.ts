/** The report for a single benchmark case: election latency and its breakdown by phase. */
import { describeSurvivorStalls } from '../../lab/analysis/election-delays.js';
import { firstPhaseName } from '../../lab/model/losses.js';
import {
  isFaultInduced,
  isWon,
  type Election,
  type Mark,
  type Phases,
  type TimedElection,
  type WonElection,
} from '../../lab/result/format/election.js';
import { summarizedFigures } from '../../lab/result/figures/election-figures.js';
import { explain } from '../../lab/analysis/explain.js';
import { idealCdf } from '../../lab/result/prediction/ideal.js';
import { campaignOf, campaignsOf, latencySummary, measuredFaults } from '../../lab/result/figures/latency.js';
import { disturbedFaults, expectsIdleMachine } from '../../lab/result/figures/machine-stalls.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { summarize, median } from '../../lab/result/statistics/statistics.js';
import { idealInput } from '../../lab/result/figures/summary.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { inMs } from '../../base/text/format.js';
import { onPage, say, type Block, type Line, type Report } from '../blocks.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, describeFault, titleOf, unelectedAlert } from '../setup/conditions.js';
import { loadWarnings } from '../findings/load-warnings.js';
import { pauseDescriptions } from '../setup/pauses.js';
import { judgeCase, withoutTrials } from '../../lab/verdict/case-verdict.js';
import { whyNoMargin } from '../../lab/verdict/outcome-words.js';
import { stressVerdictOf } from '../../lab/verdict/stress-verdict.js';
import { loadEvidence } from '../stress/runs.js';
import {
  timedInOrder,
  cellCurves,
  formatLatency,
  formatPercentiles,
  minSamplesForP90,
  percentilesOf,
  timesTable,
  describeFalseElections,
  formatMedianInterval,
  withoutLatency,
} from '../shared.js';
import { counted, digits, markWords, percent, phaseName, phaseWords } from '../words.js';
import { faults } from '../../lab/model/faults.js';
import {
  describeRate,
  hasRate,
  describeRecordedTime,
  describeShortRun,
  isTooShortForBound,
  isUntestedZero,
  type Watched,
} from '../false-election-rate.js';
import { replaysFile } from '../../lab/load/loads.js';
import { confirmation } from '../stress/confirmation.js';
import { describeTimeouts } from '../stress/timeout-advice.js';

const minHistogramSamples = 20;
/** A smaller delay than this share of an election's latency is not worth a sentence in the terminal. */
const notableShare = 0.05;

export function benchReport(result: Result, measured: CellResult): Report {
  const { cell, elections } = measured;
  const { system } = cell;
  const won = timedInOrder(elections);
  return {
    title: `${titleOf(cell.fault)}${system === undefined ? '' : `: ${system.name}`}`,
    cells: [measured],
    blocks: [
      ...unelectedAlert(result),
      say(headline(measured), 'answer'),
      say(describeFault([measured]), 'quiet'),
      ...onPage(...latencyParts(measured)),
      ...(hasRate(measured) ? [runWithoutFault(result, measured)] : []),
      ...pausesOfBenchmark([measured]),
      ...loadWarnings(result),
      ...caseDetails(measured, won, [
        ...(won.length < minHistogramSamples
          ? []
          : [{ type: 'histogram', timesMs: won.map(({ electedMs }) => electedMs) } as const]),
        ...(expectsIdleMachine(measured) ? excludingStalls(measured) : []),
        ...slowestElection(measured, won),
      ]),
      ...loadEvidence(measured),
      ...conditions(result),
      ...(hasRate(measured) ? stressCommand(result, measured) : []),
    ],
  };
}

/** Gives the rate of false elections, and qualifies it as `stress` does. */
function runWithoutFault(result: Result, measured: Watched): Block {
  const run = { ...result, cells: [withoutTrials(measured)] };
  const judged = judgeCase(withoutTrials(measured));
  const isQuiet = measured.stability.falseElections === 0;
  const remarks = judged.outcome === 'noMargin' ? [`No margin: ${whyNoMargin(judged)}.`] : [];
  const advice = describeTimeouts(run, stressVerdictOf(run));
  remarks.push(...advice.answer, ...advice.remarks, ...describeRecordedTime([measured]));
  const pageText = [`Without a fault: ${describeRate(measured)}.`, ...remarks].join(' ');
  const hasBound = isQuiet && !isUntestedZero(measured) && !replaysFile(measured.cell);
  if (!hasBound || !isTooShortForBound(measured)) return say(pageText);
  const text = [describeShortRun(measured.stability.durationMs / 60_000), ...remarks].join(' ');
  return { ...say(text), pageText };
}

/** Returns the `stress` command that tests the timeout to use, if the run without a fault lost leaders. */
function stressCommand(result: Result, measured: Watched): Block[] {
  if (measured.stability.falseElections === 0) return [];
  const run = { ...result, cells: [withoutTrials(measured)] };
  return confirmation(run, stressVerdictOf(run).timeouts);
}

/** Words the pauses of benchmarks. A simulation counts false elections under them, so a terminal always gets its own. */
export function pausesOfBenchmark(cells: readonly CellResult[]): Block[] {
  const blocks = pauseDescriptions(cells);
  return cells.some(hasRate) ? blocks : onPage(...blocks);
}

/** Returns a sentence for the page, which a terminal also gets if it is notable. */
function remark(text: string, isNotable: boolean): Block[] {
  return [{ ...say(text), pageOnly: !isNotable }];
}

/** Says how much of the latency passes before the campaign, and how much the nodes need for the campaign itself. */
function latencyParts(measured: CellResult): Block[] {
  const { cell, summary } = measured;
  const campaignMs = summary.phases === null ? Infinity : medianCampaignMs(measured);
  if (summary.phases === null || campaignMs === Infinity) return [];
  const first = firstPhaseName(cell.fault);
  const subject = first === 'failure detection' ? 'Failure detection' : `The ${first}`;
  return [
    say(
      `${subject} takes ${inMs(summary.phases.detect.p50)} of that, and the campaign ${inMs(campaignMs)} (each a p50).`,
    ),
  ];
}

/** The p50 of the campaign over all faults, whereas the summary covers those with a leader. */
function medianCampaignMs(measured: CellResult): number {
  const { campaignMs, unelected } = measured.summary;
  return unelected === 0 && campaignMs ? campaignMs.p50 : median(campaignsOf(measured));
}

/** Explains the last of `won`, under the number that `explain --election` takes. */
function slowestElection(measured: CellResult, won: readonly TimedElection[]): Block[] {
  const { cell, elections } = measured;
  const fastest = won[0];
  const slowest = won.at(-1);
  if (fastest === undefined || slowest === undefined || won.length < 2) return [];
  const among = elections.every(isFaultInduced) ? '' : ` of ${elections.length}, counting false elections`;
  // The main cause of an explanation names no stalled voter.
  const [stall] = describeSurvivorStalls(slowest, (slowest.electedMs - fastest.electedMs) / 2);
  const pause =
    stall === undefined || (cell.contention ?? 'none') === 'none'
      ? ''
      : ` Under ${cell.contention}, ${stall}.`;
  const { sentence, findings } = explain(slowest, measured);
  const longerCampaignMs = (campaignOf(slowest) ?? 0) - medianCampaignMs(measured);
  const delayMs = Math.max(longerCampaignMs, ...findings.map(({ lostMs }) => lostMs ?? 0));
  return remark(
    `Slowest election (no. ${elections.indexOf(slowest) + 1}${among}): ${sentence}${pause}`,
    pause !== '' || delayMs > notableShare * slowest.electedMs,
  );
}

/** Returns the phases, the distribution and the slowest elections of one case. `remarks` follow the distribution. */
export function caseDetails(
  measured: CellResult,
  won: readonly TimedElection[] = timedInOrder(measured.elections),
  remarks: readonly Block[] = [],
): Block[] {
  const {
    cell: { system, engine, fault },
    elections,
    summary,
  } = measured;
  const { phases, ideal } = summary;
  if (won.length === 0) return [];
  const slowest = won.slice(-10).toReversed();
  const figures = summarizedFigures('ms');
  // The first total is the election latency, which ends with the vote.
  const totals = figures.map(
    ({ field, label, expected }) =>
      [`= ${label}`, summary[field] ?? null, expected && ideal?.[expected]] as const,
  );
  const times =
    system === undefined
      ? timesTable('Phase, ms', [
          [phaseName('detect', fault), phases?.detect ?? null],
          [phaseWords.lostRounds, phases?.lostRounds ?? null],
          [phaseWords.preVote, phases?.preVote ?? null],
          [phaseWords.vote, phases?.vote ?? null],
          ...totals.slice(0, 1),
          [phaseWords.establish, phases?.establish ?? null],
          [phaseWords.ready, phases?.ready ?? null],
          ...totals.slice(1),
        ])
      : timesTable(
          `${system.name}, ms`,
          figures
            .filter(({ needsPhases }) => !needsPhases)
            .map(({ field, label }) => [label, summary[field] ?? null]),
        );
  const singleElections = onPage(
    {
      type: 'marks',
      cell: measured.cell,
      title: 'Every election',
      note: `In chronological order.${engine === 'simulation' ? '' : ' A burst of slow elections suggests a busy machine.'}`,
      x: 'election',
      y: 'election latency, ms',
      marks: marksOf(elections),
    },
    ...(system === undefined ? [phasesChart(won.filter(isWon))] : []),
    {
      type: 'table',
      head: ['Slowest elections', 'ms', system === undefined ? 'explanation' : 'winner'],
      rows: slowest.map((election) => [
        `Election ${elections.indexOf(election) + 1}`,
        digits(election.electedMs),
        system === undefined ? explain(election, measured).sentence : String(election.winner),
      ]),
      opens: slowest,
    },
  );
  const pageOnlyParts = [
    'mean',
    'expected',
    phaseWords.establish,
    phaseWords.ready,
    '= until known to all nodes',
  ];
  const glossary =
    ideal === null
      ? ''
      : 'Expected: the theoretical mean without failed rounds, given the message and write latencies of this run.';
  const note = won.length < minSamplesForP90 && {
    note: `A p90 needs at least ${minSamplesForP90} elections.`,
  };
  const table = times.map((block) => ({ ...block, ...note, pageOnlyParts, glossary }));
  return [
    ...noteOmittedFaults(noteOmittedFaults(table, [measured]), [measured], 'outageMs'),
    // The curve sorts the elections, which takes little time if they are in order already.
    ...cellCurves(
      [{ ...measured, elections: [...won, ...elections.filter(({ electedMs }) => electedMs === null)] }],
      expectedCurve(measured),
    ),
    ...remarks,
    ...(system === undefined ? anomaliesOf(measured) : []),
    ...noteOmittedFaults(singleElections, [measured]),
  ];
}

/** Returns the first line of the report, with the election latency percentiles. */
function headline(measured: CellResult): string {
  const { cell, summary } = measured;
  const latency = latencySummary(measured);
  const losses = hasFinding(measured, 'unstable') ? describeFalseElections(measured) : null;
  if (latency === null || summary.electedMs === null)
    return `${withoutLatency([measured])}${losses === null ? '' : ` The leadership was unstable: ${losses}.`}`;
  const isNew = cell.fault !== null && faults[cell.fault].leader === 'none';
  const load = (cell.contention ?? 'none') === 'none' ? '' : ` under ${cell.contention}`;
  const subject = `Election latency${isNew ? ' at cold start' : ''}`;
  const unstable = losses === null ? '' : `, but unstable: ${losses}`;
  const ending = hasRate(measured) ? `; ${describeFalseElections(measured)}` : unstable;
  return `${subject}${load}: ${formatPercentiles(latency, formatMedianInterval(measured))}${ending}`;
}

/**
 * Reports the latency of the elections that no machine stall affected. This supplements the overall figures
 * and never replaces them.
 */
function excludingStalls(measured: CellResult): Block[] {
  const stalled = new Set(disturbedFaults(measured));
  if (stalled.size === 0) return [];
  const quietMs = measuredFaults(measured).flatMap((each) =>
    stalled.has(each) ? [] : (each.electedMs ?? []),
  );
  if (quietMs.length === 0) return remark('A machine stall affected every election.', false);
  const quiet = summarize(quietMs);
  const all = latencySummary(measured);
  const hasMoved = percentilesOf(quiet.count).some((key) => digits(quiet[key]) !== digits(all?.[key]));
  return remark(`Excluding machine stalls: ${formatLatency(quiet)}`, hasMoved);
}

/** Counts the elections that did not take the usual course. */
function anomaliesOf({ elections, summary }: CellResult): Block[] {
  const { splitVotes, marks, lateMs } = summary;
  const injected = elections.filter(isFaultInduced);
  // `rounds` would also count the rivals that campaigned in the winning term.
  const again = injected.filter(({ termSteps }) => termSteps > 1).length;
  const anomalies = (Object.keys(markWords) as Mark[]).flatMap((mark) =>
    marks[mark] === undefined ? [] : [`${markWords[mark]}: ${counted(marks[mark], 'time')}.`],
  );
  if (lateMs.clocks !== undefined)
    anomalies.push(`Times measured across two machines are accurate to ${inMs(lateMs.clocks.max)}.`);
  const terms = `${again} of ${counted(injected.length, 'election')} needed more than one term; ${counted(splitVotes, 'split vote')}.`;
  return remark([terms, ...anomalies].join(' '), again + splitVotes + anomalies.length > 0);
}

/**
 * Returns one chart point per election. Large samples are thinned to about 1,500 points, plus the slowest
 * elections, which have a timeline.
 */
function marksOf(elections: readonly Election[]): { x: number; y: number; election: Election }[] {
  const every = Math.ceil(elections.length / 1500);
  return elections
    .map((election, at) => ({ x: at + 1, y: election.electedMs ?? 0, election }))
    .filter(
      ({ election }, at) => election.electedMs !== null && (at % every === 0 || election.timeline !== null),
    );
}

/**
 * Returns the theoretical latency distribution without failed rounds, or nothing if no formula covers this
 * case.
 */
function expectedCurve({ cell, costs, summary: { ideal } }: CellResult): Line[] {
  if (ideal === null) return [];
  const input = idealInput(cell, costs);
  const points = Array.from({ length: 121 }, (_, i): [number, number] => {
    const ms = ideal.minMs + ((ideal.maxMs - ideal.minMs) * i) / 120;
    return [ms, 100 * idealCdf(input, ms)];
  });
  return [{ label: 'expected without failed rounds', series: 1, origin: 'computed', points }];
}

/**
 * Charts the phases of individual elections from fastest to slowest. Averaging several elections would hide
 * the slowest.
 */
function phasesChart(won: readonly WonElection[]): Block {
  const sorted = won.toSorted((a, b) => a.readyMs - b.readyMs);
  const shares = [0, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 1];
  const ranks = new Set(shares.map((share) => Math.round(share * (sorted.length - 1))));
  const shown = sorted.filter((_, rank) => ranks.has(rank));
  const parts = Object.keys(phaseWords) as (keyof Phases)[];
  return {
    type: 'bars',
    title: 'Latency by phase',
    note: 'Each bar is one election, up to the first commit of the new leader, from fastest to slowest.',
    x: 'ms',
    parts,
    bars: shown.map((election, at) => ({
      label:
        at === 0
          ? 'fastest'
          : at === shown.length - 1
            ? 'slowest'
            : `slower than ${percent(sorted.indexOf(election) / sorted.length)}`,
      sizes: parts.map((part) => election.phases[part]),
      election,
    })),
  };
}
