/**
 * The samples that a limit needs, by the rule of three: a run without an event shows with 95 % confidence only that
 * fewer than three were to be expected. So a run must be long enough for the limit to allow three. No side effects.
 */
import { counted, formatDuration } from '../../base/text/format.js';
import { isSimulatedControl } from '../model/cell.js';
import { falseElectionsOf } from '../result/figures/false-elections.js';
import { latenciesOf } from '../result/figures/latency.js';
import type { CellResult } from '../result/format/result.js';
import type { Limit } from './limits.js';

/** The smallest sample of a case that can confirm a limit. */
export interface SampleSize {
  readonly unit: 'election' | 'write' | 'ms';
  readonly count: number;
  /** What the limit applies to, such as `p99` or `rate`. */
  readonly statistic: string;
}

const allowedEvents = 3;
/** The measured length of a run may fall short of its `durationMs` by this share, because timers can fire early. */
const timeTolerance = 0.001;

/** Returns the sample that a limit needs, or null for a count or a maximum. A rate of 0 is a count. */
export function neededSamples(limit: Limit): SampleSize | null {
  if (limit.figure === 'falseElections') {
    if (limit.per === null || limit.max === 0) return null;
    return { unit: 'ms', count: Math.round((60_000 * allowedEvents) / limit.max), statistic: 'rate' };
  }
  const share = limit.figure === 'latency' ? limit.share : (limit.writeShare ?? 1);
  if (share === 1) return null;
  // The confidence interval of a mean also begins at three samples.
  if (share === null) return { unit: 'election', count: allowedEvents, statistic: 'mean' };
  const count = Math.round(allowedEvents / (1 - share));
  return limit.figure === 'latency'
    ? { unit: 'election', count, statistic: limit.name }
    : { unit: 'write', count, statistic: `p${100 * share}` };
}

/** Words an amount of samples, such as `300 elections` or `3 hours`. */
export function describeSamples(unit: SampleSize['unit'], count: number): string {
  return unit === 'ms' ? formatDuration(count / 60_000) : counted(count, unit);
}

/** Returns a sentence if a case has too few samples to confirm a limit, or null. */
export function sampleShortage(measured: CellResult, limit: Limit): string | null {
  const needed = neededSamples(limit);
  if (needed === null || isSimulatedControl(measured.cell)) return null;
  const { unit, statistic } = needed;
  const count = countSamples(measured, unit);
  if (count >= needed.count * (unit === 'ms' ? 1 - timeTolerance : 1)) return null;
  return `It rests on ${describeSamples(unit, count)}, and a reliable ${statistic} needs ${describeSamples(unit, needed.count)}.`;
}

function countSamples(measured: CellResult, unit: SampleSize['unit']): number {
  switch (unit) {
    case 'election':
      return latenciesOf(measured).length;
    case 'write':
      return measured.runs.reduce((sum, { clients }) => sum + (clients?.sent ?? 0), 0);
    case 'ms':
      return falseElectionsOf(measured).observedMs;
  }
}
