/** Computes the figure of a case that a limit applies to. No side effects. */
import { interruptionsOf } from '../result/system-figures.js';
import { unforcedElections } from '../result/false-elections.js';
import { campaignsOf, latenciesOf } from '../result/latency.js';
import { stressRunsOf } from '../result/loads.js';
import type { CellResult } from '../result/result.js';
import { samplesOf, valueInRun } from '../result/run-figures.js';
import { inOrder, nearestRank, rankOf } from '../result/statistics.js';
import type { Limit } from './limits.js';

/** Returns the value to compare with `limit.max`: NaN if it was not measured, and Infinity if it never ended. */
export function limitedValue(measured: CellResult, limit: Limit): number {
  const runs = stressRunsOf(measured);
  switch (limit.figure) {
    case 'latency': {
      const latencies = limitedTimes(measured, limit);
      // A stress run injects no fault while it has no leader.
      if (latencies.length === 0) return measured.cell.fault === null ? Number.NaN : Infinity;
      return limit.share === null
        ? latencies.reduce((sum, ms) => sum + ms, 0) / latencies.length
        : nearestRank(inOrder(latencies), limit.share);
    }
    case 'ofRuns': {
      const { of, writeShare } = limit;
      // A script may put a benchmark among stress cases. Of these figures, it has only the client wait.
      if (runs.length === 0 && limit.word !== 'client-wait') return Number.NaN;
      // A failed write is recorded at its deadline, but must not meet a limit above that.
      const isFailedWrite =
        writeShare !== undefined &&
        runs.some(
          ({ clients }) => clients !== null && clients.acknowledged < rankOf(writeShare, clients.sent),
        );
      const values =
        runs.length > 0
          ? samplesOf(measured).map((sample) => valueInRun(of, sample) ?? Number.NaN)
          : latenciesOf(measured, 'outageMs');
      return values.reduce((worst, ms) => Math.max(worst, ms), isFailedWrite ? Infinity : 0);
    }
    case 'falseElections':
      return lossCount(measured, limit.per) / (limit.per === null ? 1 : minutesOf(measured));
  }
}

/** Returns the time of each fault that a limit on the latency or the campaign applies to. */
export function limitedTimes(
  measured: CellResult,
  { isCampaign }: Extract<Limit, { figure: 'latency' }>,
): number[] {
  return isCampaign ? campaignsOf(measured) : latenciesOf(measured);
}

/**
 * Returns the false elections or, for an external system, the interruptions. NaN means that they are unknown.
 * @param per The unit of a rate, which leaves out the recovery, or null for a count.
 */
export function lossCount(measured: CellResult, per: string | null): number {
  if (measured.cell.system !== undefined) return interruptionsOf(measured.runs)?.count ?? Number.NaN;
  if (measured.cell.engine === 'simulation') return measured.stability?.falseElections ?? Number.NaN;
  const { underLoad, inRecovery } = unforcedElections(measured);
  return underLoad.length + (per === null ? inRecovery.length : 0);
}

/** Returns the total duration of the runs of a case, or that of a simulation's run without a fault. */
export function minutesOf({ runs, stability }: CellResult): number {
  return (stability?.durationMs ?? runs.reduce((sum, run) => sum + run.durationMs, 0)) / 60_000;
}
