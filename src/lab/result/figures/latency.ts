/** The latencies of a case in which a fault without a leader counts as infinitely slow. No side effects. */
import { isFaultInduced, type Election, type Phases } from '../format/election.js';
import { recoveryTest } from './false-elections.js';
import type { CellResult } from '../format/result.js';
import { summarize, type Summary } from '../statistics/statistics.js';

/**
 * Returns one time per injected fault, in the order of the faults. Faults after the end of a contention are left out.
 * @param until The end of the time: the election, or the first acknowledged write.
 */
export function latenciesOf(
  measured: Pick<CellResult, 'elections' | 'runs'>,
  until: 'electedMs' | 'outageMs' = 'electedMs',
): number[] {
  return measuredFaults(measured).map((election) => election[until] ?? Infinity);
}

/** Returns the elections that the latency of a case covers: those after an injected fault, outside the recovery. */
export function measuredFaults(measured: Pick<CellResult, 'elections' | 'runs'>): Election[] {
  const isInRecovery = recoveryTest(measured);
  return measured.elections.filter((election) => isFaultInduced(election) && !isInRecovery(election));
}

/** Summarises the election latency over all faults, whereas `summary.electedMs` covers those with a leader. */
export function latencySummary(measured: CellResult): Summary | null {
  const { electedMs, unelected } = measured.summary;
  return unelected === 0
    ? electedMs
    : { ...summarize(latenciesOf(measured)), mean: Infinity, meanCi95: null };
}

/** The phases of the campaign, which is the election latency after failure detection. */
export const campaignPhases: readonly (keyof Phases)[] = ['lostRounds', 'preVote', 'vote'];

/** Returns the campaign of an election, or null if it has no winner or is of a system. */
export function campaignOf({ phases }: Election): number | null {
  return phases && phases.lostRounds + phases.preVote + phases.vote;
}

/** Like {@link latenciesOf}, for the campaign. */
export function campaignsOf(measured: Pick<CellResult, 'elections' | 'runs'>): number[] {
  return measuredFaults(measured).map((election) => campaignOf(election) ?? Infinity);
}
