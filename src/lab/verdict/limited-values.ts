/** Computes the figure of a case that a limit applies to. No side effects. */
import { falseElectionsOf } from '../result/figures/false-elections.js';
import { campaignsOf, latenciesOf } from '../result/figures/latency.js';
import { stressRunsOf } from '../result/figures/completed-runs.js';
import type { CellResult } from '../result/format/result.js';
import { samplesOf, valueInRun } from '../result/figures/run-figures.js';
import { inOrder, nearestRank, rankOf } from '../result/statistics/statistics.js';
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
    case 'falseElections': {
      const { count, counting, observedMs, inRecovery } = falseElectionsOf(measured);
      if (counting === 'unknown') return Number.NaN;
      // A rate leaves out the recovery.
      return limit.per === null ? count + inRecovery : count / (observedMs / 60_000);
    }
  }
}

/** Returns the time of each fault that a limit on the latency or the campaign applies to. */
export function limitedTimes(
  measured: CellResult,
  { isCampaign }: Extract<Limit, { figure: 'latency' }>,
): number[] {
  return isCampaign ? campaignsOf(measured) : latenciesOf(measured);
}
