/** Finds and counts the elections that no injected fault caused. Every such count comes from here. No side effects. */
import { learningMs } from '../../model/learning-time.js';
import { isLoadedBench } from '../../model/cell.js';
import { isFalseElection, isFaultInduced, type Election } from '../format/election.js';
import { completedRuns, stressRunsOf } from './completed-runs.js';
import type { CellResult } from '../format/result.js';
import { interruptionsOf } from './system-figures.js';

/** The false elections of a case. Of an external system, these are the interruptions of its leadership. */
export interface FalseElections {
  /** How many were seen, without those of a recovery. */
  readonly count: number;
  /** Whether the count is complete, may lack what happened between two polls, or lacks whole runs. */
  readonly counting: 'exact' | 'polled' | 'unknown';
  /** The time in which the case could see them, or 0 if that is unknown. */
  readonly observedMs: number;
  /** The longest heartbeat gap as a fraction of the election timeout. Null if the gaps are unknown. */
  readonly longestGapShare: number | null;
  /** How many more there were after the load had ended, in the period that `recovery` adds. */
  readonly inRecovery: number;
}

type Counted = Pick<
  CellResult,
  'cell' | 'elections' | 'runs' | 'throughput' | 'stability' | 'lostLeaders' | 'pauseMethod'
>;

/** Returns the false elections of a case of any kind. Headlines, tables, limits and comparisons all use this. */
export function falseElectionsOf(measured: Counted): FalseElections {
  const { cell, stability } = measured;
  if (cell.engine === 'simulation')
    return {
      count: stability?.falseElections ?? 0,
      counting: stability === undefined ? 'unknown' : 'exact',
      observedMs: stability?.durationMs ?? 0,
      longestGapShare: stability?.longestGapShare ?? null,
      inRecovery: 0,
    };
  const gaps = completedRuns(measured.runs).flatMap(({ heartbeatGaps }) => heartbeatGaps?.max ?? []);
  const { underLoad, inRecovery } = unforcedElections(measured);
  return {
    ...(cell.system === undefined
      ? { count: sumOf([underLoad.length, ...unplannedTerms(measured)]), counting: 'exact' }
      : countInterruptions(measured)),
    observedMs: sumOf(observedPeriodsMs(measured)),
    longestGapShare: gaps.length === 0 ? null : Math.max(...gaps),
    inRecovery: inRecovery.length,
  };
}

/** Counts the terms that neither the fault nor a handover explains, for each throughput run that has any. */
export function unplannedTerms({ cell, throughput }: Pick<CellResult, 'cell' | 'throughput'>): number[] {
  return throughput
    .map(({ newTerms = 0, handovers = 0 }) => newTerms - handovers - (cell.fault === null ? 0 : 1))
    .filter((terms) => terms > 0);
}

function countInterruptions(measured: Counted): Pick<FalseElections, 'count' | 'counting'> {
  if (measured.lostLeaders !== undefined) return { count: measured.lostLeaders, counting: 'polled' };
  const runs = completedRuns(stressRunsOf(measured));
  const all = interruptionsOf(runs);
  return {
    count: sumOf(runs.map(({ system }) => system?.interruptions?.count ?? 0)),
    counting: all === null ? 'unknown' : all.exact ? 'exact' : 'polled',
  };
}

function observedPeriodsMs({ cell, runs, throughput, elections, pauseMethod }: Counted): number[] {
  // A turn of a benchmark counts nothing while an adaptive timeout learns its load.
  const uncountedMs = isLoadedBench(cell) && !cell.writes && pauseMethod !== undefined ? learningMs(cell) : 0;
  if (runs.length > 0)
    return completedRuns(runs).map(({ durationMs }) => Math.max(0, durationMs - uncountedMs));
  if (throughput.length > 0)
    return throughput
      .flatMap(({ writes, reads }) => [writes, reads])
      .map(({ ms, perSecond }) => (perSecond > 0 ? (1000 * ms.count) / perSecond : 0));
  // A turn of a benchmark records no duration, but it ends with its last election.
  const endsMs = new Map<number, number>();
  for (const { run, atMs, electedMs } of elections)
    endsMs.set(run, Math.max(endsMs.get(run) ?? 0, atMs + (electedMs ?? 0)));
  return [...endsMs.values()];
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

/** The elections of a case that began without an injected fault. */
interface UnforcedElections {
  /** The false elections under the load. A case without a load has all of them here. */
  readonly underLoad: readonly Election[];
  /** The timeouts under the load after which pre-vote averted an election. */
  readonly averted: readonly Election[];
  /** The false elections after the load had ended, in the period that `recovery` adds. */
  readonly inRecovery: readonly Election[];
}

/** Whether a load or a duration asks a simulation for its false elections. Other simulations only check briefly. */
export function asksForStability({ cell }: Pick<CellResult, 'cell'>): boolean {
  const { engine, contention, durationMs } = cell;
  return engine === 'simulation' && ((contention ?? 'none') !== 'none' || typeof durationMs === 'number');
}

/** Returns a test of whether an election began after the load of its run had ended. A failed run has no such end. */
export function recoveryTest({ runs }: Pick<CellResult, 'runs'>): (election: Election) => boolean {
  const relievedMs = new Map(completedRuns(runs).map((run) => [run.run, run.relievedMs]));
  return ({ run, atMs }) => atMs >= (relievedMs.get(run) ?? Infinity);
}

export function unforcedElections(measured: Pick<CellResult, 'elections' | 'runs'>): UnforcedElections {
  const isInRecovery = recoveryTest(measured);
  const unforced = measured.elections.filter((election) => !isFaultInduced(election));
  const during = unforced.filter((election) => !isInRecovery(election));
  return {
    underLoad: during.filter(isFalseElection),
    averted: during.filter((election) => !isFalseElection(election)),
    inRecovery: unforced.filter(isInRecovery).filter(isFalseElection),
  };
}
