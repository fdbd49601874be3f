/** Finds the elections that no injected fault caused. Every count of false elections comes from here. No side effects. */
import { isFalseElection, isFaultInduced, type Election } from './election.js';
import type { CellResult } from './result.js';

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

/** Returns a test of whether an election of the case began after the load of its run had ended. */
export function recoveryTest({ runs }: Pick<CellResult, 'runs'>): (election: Election) => boolean {
  const relievedMs = new Map(runs.map((run) => [run.run, run.relievedMs]));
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
