/** Says what the samples of a case leave open about a limit. No side effects. */
import { counted, formatDuration, formatRate, inMs } from '../../base/text/format.js';
import { replaysFile } from '../load/loads.js';
import { isSimulatedControl } from '../model/cell.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import type { RateUnit } from '../result/figures/observed-time.js';
import { latenciesOf } from '../result/figures/latency.js';
import { stressRunsOf } from '../result/figures/completed-runs.js';
import type { CellResult } from '../result/format/result.js';
import { countBound, shareBound, summarize } from '../result/statistics/statistics.js';
import { limitedTimes } from './limited-values.js';
import type { Limit } from './limits.js';
import { faultsHide, lossNoun } from './words.js';

/** What a case that is within a limit leaves open. The verdict names the case with the largest `doubt`. */
interface Reservation {
  readonly doubt: number;
  readonly text: string;
}

/**
 * Returns null if the samples show with 95 % confidence that further runs of the case would be within the limit too.
 * @param unit The unit of a rate, unless the limit has its own.
 */
export function reservationOf(measured: CellResult, limit: Limit, unit: RateUnit): Reservation | null {
  if (isSimulatedControl(measured.cell)) return null;
  const isOverTime = stressRunsOf(measured).length + measured.throughput.length > 0;
  switch (limit.figure) {
    case 'latency':
      return latencyReservation(limitedTimes(measured, limit), limit);
    case 'ofRuns':
      if (!isOverTime) return maximumReservation(latenciesOf(measured, 'outageMs').length);
      // One stall delays many writes, so they are not independent samples, and give no confidence bound.
      return limit.writeShare !== undefined && limit.writeShare < 1 ? null : waitReservation(measured, unit);
    case 'falseElections': {
      if (measured.stability !== undefined) return rateReservation(measured, limit, unit);
      if (measured.cell.fault !== null && measured.cell.contention !== null)
        return { doubt: Number.MAX_VALUE, text: `injected ${faultsHide(lossNoun([measured]))}` };
      const { count, counting } = falseElectionsOf(measured);
      if (counting === 'polled')
        return {
          doubt: Number.MAX_VALUE,
          text: 'it is only a lower bound, because polling can miss an interruption',
        };
      if (isOverTime) return rateReservation(measured, limit, unit);
      const faults = latenciesOf(measured).length;
      const bound = countBound(count) / faults;
      const text = `a run of ${counted(faults, 'fault')} shows only that the rate is below ${formatRate(100 * bound)} per 100 faults, with 95 % confidence`;
      return { doubt: bound, text };
    }
  }
}

/** A longer run only repeats a file of pauses, so it bounds no rate. */
const recordedTimeOnly: Reservation = {
  doubt: Number.MAX_VALUE,
  text: 'it covers only the recorded time, and longer pauses can follow',
};

function waitReservation(measured: CellResult, unit: RateUnit): Reservation {
  if (replaysFile(measured.cell)) return recordedTimeOnly;
  const minutes = falseElectionsOf(measured).observedMs / 60_000;
  const text = `${formatDuration(minutes)} of measurement shows only that longer waits occur fewer than ${formatRate((unit.minutes * countBound(0)) / minutes)} times per ${unit.name}, with 95 % confidence`;
  return { doubt: 1 / minutes, text };
}

function latencyReservation(
  latencies: readonly number[],
  { share, max }: Extract<Limit, { figure: 'latency' }>,
): Reservation | null {
  const { length } = latencies;
  if (share === 1) return maximumReservation(length);
  const basis = `it rests on ${counted(length, 'election')}`;
  if (share === null) {
    const [, high = Infinity] = summarize(latencies).meanCi95 ?? [];
    const why = `its 95 % confidence interval reaches ${inMs(high)}`;
    return high <= max ? null : { doubt: high, text: `${basis}, and ${why}` };
  }
  const bound = shareBound(latencies.filter((ms) => ms > max).length, length);
  return bound <= 1 - share ? null : { doubt: bound, text: `${basis}, ${describeShare(bound)}` };
}

/** No number of samples shows that a maximum will never be exceeded. */
function maximumReservation(count: number): Reservation {
  const bound = shareBound(0, count);
  return { doubt: bound, text: `it rests on ${counted(count, 'election')}, ${describeShare(bound)}` };
}

function describeShare(bound: number): string {
  return `so up to ${formatRate(100 * bound)} % of all faults may exceed the limit, with 95 % confidence`;
}

function rateReservation(
  measured: CellResult,
  { per, max }: Extract<Limit, { figure: 'falseElections' }>,
  unit: RateUnit,
): Reservation | null {
  if (replaysFile(measured.cell)) return recordedTimeOnly;
  const seen = falseElectionsOf(measured);
  const minutes = seen.observedMs / 60_000;
  const count = countBound(seen.count);
  const name = per ?? unit.name;
  const bound = count / minutes;
  if (per !== null && bound <= max) return null;
  const shown = `that the rate is below ${formatRate(name === 'minute' ? bound : 60 * bound)} per ${name}, with 95 % confidence`;
  const length = `${formatDuration(minutes)} of measurement`;
  const text =
    per === null || max === 0
      ? `${length} shows only ${shown}`
      : `${length} is too short to confirm that. It shows only ${shown}. To confirm the limit, a case must run for ${formatDuration(count / max)} without a further ${lossNoun([measured])}`;
  return { doubt: bound, text };
}
