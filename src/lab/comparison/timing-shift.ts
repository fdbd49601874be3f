/**
 * Allows for a result of an earlier release, whose faults could avoid the pauses of a periodic load. No side effects.
 */
import { pauseLengthsMs } from '../contention/contentions.js';
import { faultTimingOf } from '../faults/fault-moments.js';
import type { CellResult } from '../result/result.js';
import type { Figure } from './figure-samples.js';
import { specOf } from './figures.js';

/** Returns a measurement that has the earlier timing of faults, if another of the compared ones has the present one. */
export function earlierTimingIn(measured: readonly CellResult[]): CellResult | undefined {
  if (measured.every(({ faultTiming }) => faultTiming === undefined)) return undefined;
  return measured.find(({ cell, faultTiming }) => faultTiming !== faultTimingOf(cell));
}

/** Returns by how much the timing of the faults alone can worsen a figure. Infinity means that no bound is known. */
export function shiftByTiming(measured: readonly CellResult[], figure: Figure): number {
  const cell = earlierTimingIn(measured)?.cell;
  if (cell === undefined || ['unelected', 'unanswered', 'recovered'].includes(figure)) return 0;
  // The waits give the load more time per fault, which changes every count and total.
  if (specOf(figure).isFailoverTime !== true) return Infinity;
  if (faultTimingOf(cell) !== 'spread') return 0;
  return pauseLengthsMs(cell.contention ?? 'none').reduce((sum, ms) => sum + ms, 0);
}
