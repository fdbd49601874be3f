/** The time in which a case could see false elections. Every count of them is shown with it. No side effects. */
import { formatDuration } from '../../../base/text/format.js';
import { falseElectionsOf } from './false-elections.js';
import { completedRuns } from './completed-runs.js';
import type { CellResult } from '../format/result.js';

/** The length of the period that the option `recovery` adds to each run. */
export const recoveryMs = 10_000;

/** Returns the total time of these cases as the end of a count, such as ` in 20 s`, or nothing if it is unknown. */
export function inObservedTime(
  cells: readonly CellResult[],
  period: 'withoutRecovery' | 'recovery' | 'all' = 'withoutRecovery',
): string {
  const recoveries = cells.flatMap(({ cell, runs }) => (cell.recovery ? completedRuns(runs) : []));
  const ms =
    (period === 'recovery' ? 0 : cells.reduce((sum, each) => sum + falseElectionsOf(each).observedMs, 0)) +
    (period === 'withoutRecovery' ? 0 : recoveries.length * recoveryMs);
  return ms > 0 ? ` in ${formatDuration(ms / 60_000)}` : '';
}

/** The unit of a rate. */
export interface RateUnit {
  readonly name: 'minute' | 'hour';
  readonly minutes: number;
}

/** Beyond this time, a count of 0 bounds the rate below one per minute. */
const maxMinutesPerMinute = 3;

/** Returns the one unit that all reports use for the rates of these cases: the hour for simulations and long runs. */
export function rateUnitOf(cells: readonly CellResult[]): RateUnit {
  return cells.some(isLong) ? { name: 'hour', minutes: 60 } : { name: 'minute', minutes: 1 };
}

function isLong(measured: CellResult): boolean {
  return (
    measured.cell.engine === 'simulation' ||
    falseElectionsOf(measured).observedMs > 60_000 * maxMinutesPerMinute
  );
}
