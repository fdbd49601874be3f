/** The latencies of a case in which a fault without a leader counts as infinitely slow. No side effects. */
import { isFaultInduced, type Election } from './election.js';
import { recoveryTest } from './false-elections.js';
import type { CellResult } from './result.js';
import { summarize, type Summary } from './statistics.js';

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
