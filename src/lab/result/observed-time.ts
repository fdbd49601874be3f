/** The time in which a case could see false elections. Every count of them is shown with it. No side effects. */
import { formatDuration } from '../../base/text/format.js';
import { asksForStability } from './false-elections.js';
import { completedRuns } from './loads.js';
import type { CellResult } from './result.js';

/** The length of the period that the option `recovery` adds to each run. */
export const recoveryMs = 10_000;

/** Returns the total time of these cases as the end of a count, such as ` in 20 s`, or nothing if it is unknown. */
export function inObservedTime(
  cells: readonly CellResult[],
  period: 'withoutRecovery' | 'recovery' | 'all' = 'withoutRecovery',
): string {
  const recoveries = cells.flatMap(({ cell, runs }) => (cell.recovery ? completedRuns(runs) : []));
  const ms =
    (period === 'recovery' ? 0 : cells.flatMap(periodsMs).reduce((sum, each) => sum + each, 0)) +
    (period === 'withoutRecovery' ? 0 : recoveries.length * recoveryMs);
  return ms > 0 ? ` in ${formatDuration(ms / 60_000)}` : '';
}

function periodsMs({ cell, stability, runs, throughput, elections }: CellResult): number[] {
  if (stability !== undefined) return [stability.durationMs];
  if (asksForStability({ cell })) return [];
  if (runs.length > 0) return completedRuns(runs).map(({ durationMs }) => durationMs);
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
