/**
 * Computes the summary statistics of a cell, and the latency that the analytical model predicts for it. No
 * side effects.
 */
import { timeoutFor } from '../../../raft/extensions/gaps.js';
import { leewayMs } from '../../../raft/extensions/slots.js';
import {
  isStalled,
  isFaultInduced,
  isTimed,
  isWon,
  phaseNames,
  type Election,
  type Lateness,
  type Mark,
  type WonElection,
} from '../format/election.js';
import {
  summarizedFigures,
  valueInElection,
  type ElectionFigure,
  type SummarizedField,
} from './election-figures.js';
import { hasPlainLinks } from '../../model/network.js';
import { falseElectionsOf, recoveryTest, unforcedElections } from './false-elections.js';
import { idealElection, type IdealInput } from '../prediction/ideal.js';
import { campaignOf } from './latency.js';
import { isStressCase, type Cell } from '../../model/cell.js';
import type { Calls, CallsSummary, CellResult, CellSummary, Costs } from '../format/result.js';
import { medianOrZero, summarize, type Summary } from '../statistics/statistics.js';
import { faults } from '../../model/faults.js';
import { electsAtFirstTimeout } from '../cases/tolerance.js';

/** Summarises a cell. Elections after the end of a run's contention are counted separately, as recovery. */
export function summarizeCell({
  cell,
  elections,
  runs,
  throughput,
  costs,
  stability,
}: Omit<CellResult, 'summary'>): CellSummary {
  const isRecovered = recoveryTest({ runs });
  const afterFault = elections.filter(isFaultInduced);
  const faultInduced = afterFault.filter((election) => !isRecovered(election));
  const won = faultInduced.filter(isTimed);
  const phased = faultInduced.filter(isWon);
  const ifSeen = (count: number): number => (cell.system === undefined ? count : Number.NaN);
  const { underLoad, averted, inRecovery } = unforcedElections({ elections, runs });
  const stalled = new Set(faultInduced.filter(isStalled));
  const times = summariesOf(won, 'ms');
  return {
    ...times,
    recoveredMs: summaryOf(afterFault.filter(isRecovered).map((election) => election.electedMs)),
    phases: phased.length === 0 ? null : phaseSummariesOf(phased),
    campaignMs: summaryOf(phased.map(campaignOf)),
    ...summariesOf(won, 'count'),
    lateMs: latenessOf(faultInduced),
    quietMs:
      stalled.size === 0
        ? structuredClone(times.electedMs)
        : summaryOf(won.filter((election) => !stalled.has(election)).map((election) => election.electedMs)),
    stalled: stalled.size,
    marks: countMarks(faultInduced),
    splitVotes: ifSeen(faultInduced.reduce((sum, { splitVotes }) => sum + splitVotes, 0)),
    unelected: faultInduced.length - won.length,
    falseElections: ifSeen(falseElectionsOf({ cell, elections, runs, throughput, stability }).count),
    ...(cell.recovery && { recoveryFalseElections: inRecovery.length }),
    byHost: ifSeen(underLoad.filter(({ blame }) => blame?.byHost === true).length),
    saved: cell.engine === 'simulation' && isStressCase(cell) ? Number.NaN : ifSeen(averted.length),
    ideal: hasIdeal(cell) && phased.length > 0 ? idealElection(idealInput(cell, costs)) : null,
    writes: callsSummaryOf(throughput.map(({ writes }) => writes)),
    reads: callsSummaryOf(throughput.map(({ reads }) => reads)),
    situations: [],
  };
}

/** Summarises the times or the counts. Only both together have all the fields of the returned type. */
function summariesOf(
  won: readonly Election[],
  unit: ElectionFigure['unit'],
): Pick<CellSummary, SummarizedField> {
  const fields = summarizedFigures(unit).map(({ field }) => field);
  return summarizeEach(fields, won, valueInElection);
}

function phaseSummariesOf(won: readonly WonElection[]): CellSummary['phases'] {
  return summarizeEach(phaseNames, won, (name, { phases }) => phases[name]) as CellSummary['phases'];
}

/** Summarises several values in one pass, because fetching an election from memory takes longer than reading it. */
function summarizeEach<Name extends string, E extends Election>(
  names: readonly Name[],
  elections: readonly E[],
  valueOf: (name: Name, election: E) => number | null,
): Record<Name, Summary | null> {
  const columns = names.map((name) => ({ name, values: [] as number[] }));
  for (const election of elections)
    for (const { name, values } of columns) {
      const value = valueOf(name, election);
      if (value !== null) values.push(value);
    }
  return Object.fromEntries(
    columns.map(({ name, values }) => [name, values.length === 0 ? null : summarize(values)]),
  ) as Record<Name, Summary | null>;
}

function callsSummaryOf(runs: readonly Calls[]): CallsSummary | null {
  if (runs.length === 0) return null;
  return {
    perSecond: summarize(runs.map(({ perSecond }) => perSecond)),
    p50Ms: summarize(runs.map(({ ms }) => ms.p50)),
    p99Ms: summarize(runs.map(({ ms }) => ms.p99)),
    longestGapMs: summarize(runs.map(({ longestGapMs }) => longestGapMs)),
  };
}

/** Summarises the non-null values, or returns null if there are none. */
function summaryOf(values: readonly (number | null)[]): Summary | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : summarize(known);
}

function latenessOf(elections: readonly Election[]): CellSummary['lateMs'] {
  const samples: Partial<Record<Lateness, number[]>> = {};
  for (const { lateMs } of elections) {
    for (const [what, ms] of Object.entries(lateMs) as [Lateness, number][]) (samples[what] ??= []).push(ms);
  }
  return Object.fromEntries(Object.entries(samples).map(([what, ms]) => [what, summarize(ms)]));
}

function countMarks(elections: readonly Election[]): Partial<Record<Mark, number>> {
  const marks: Partial<Record<Mark, number>> = {};
  for (const election of elections) for (const mark of election.marks) marks[mark] = (marks[mark] ?? 0) + 1;
  return marks;
}

/**
 * Whether the analytical model applies. It assumes a leader that stops sending, no contention, equal links that
 * lose nothing, no client writes, which would act as extra heartbeats, and an election at the shortest timeout.
 */
function hasIdeal(cell: Cell): boolean {
  const { fault, clients, contention } = cell;
  if (!hasPlainLinks(cell) || !electsAtFirstTimeout(cell)) return false;
  if (fault === null || clients !== null || (contention ?? 'none') !== 'none') return false;
  return faults[fault].leader === 'ended' || faults[fault].leader === 'silent';
}

/**
 * Builds the model's input from a cell and its measured costs. For an adaptive timeout it uses the value that
 * a leader reaches if no reply is ever late.
 */
export function idealInput({ engine, fault, linkDelay, logs, cluster }: Cell, costs: Costs): IdealInput {
  const { voters, rules, adaptiveTimeout, electionJitterMs, heartbeatMs, retryJitterMs, successorSlotMs } =
    cluster;
  const delayMs = medianOrZero(costs.message);
  const timeoutMs =
    adaptiveTimeout === null
      ? cluster.electionTimeoutMs
      : Math.min(
          adaptiveTimeout.maxMs,
          Math.max(adaptiveTimeout.minMs, timeoutFor(heartbeatMs + 2 * delayMs, heartbeatMs)),
        );
  const hasEnded = fault !== null && faults[fault].leader === 'ended';
  // When a real node exits, the heartbeats still queued on its delayed links are lost, so the gap starts one
  // link delay earlier.
  const heldMs = hasEnded && engine !== 'simulation' && linkDelay !== null ? delayMs : 0;
  const electionTimeoutMs = timeoutMs - heldMs;
  const isNoticed = rules.exitNotice && hasEnded;
  const detection = isNoticed
    ? // Detection starts with the exit notice, whose delay replaces that of the last heartbeat.
      {
        electionTimeoutMs: Math.max(0, medianOrZero(costs.notice) - delayMs),
        electionJitterMs: rules.rankedSuccessors ? 0 : retryJitterMs,
        heartbeatMs: 0,
      }
    : rules.rankedSuccessors
      ? // The first successor campaigns early in its slot and has no rival.
        {
          electionTimeoutMs: electionTimeoutMs + leewayMs(successorSlotMs),
          electionJitterMs: 0,
          heartbeatMs,
        }
      : { electionTimeoutMs, electionJitterMs, heartbeatMs };
  const alive = voters.length - 1;
  const voterWriteMs = medianOrZero(costs.voterWrite);
  const candidateWriteMs = medianOrZero(costs.candidateWrite);
  return {
    ...detection,
    voters: voters.length,
    alive,
    // If logs differ, only a node whose log is at least as recent as those of a quorum can win.
    electable: logs === 'equal' ? alive : alive - Math.floor(voters.length / 2),
    delayMs,
    candidateWriteMs: rules.askWhileWriting
      ? Math.max(0, candidateWriteMs - 2 * delayMs - voterWriteMs)
      : candidateWriteMs,
    voterWriteMs,
    logWriteMs: medianOrZero(costs.logWrite),
    preVote: rules.preVote,
    retryJitterMs: rules.retryWait ? retryJitterMs : null,
  };
}
