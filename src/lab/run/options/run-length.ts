/** The length of a run: its default in a simulation, its limits, and the clients that it allows. No side effects. */
import { maxBurdenMs } from '../../../base/limits.js';
import { refuseOption } from '../../../base/options/option-table.js';
import { hourMs, weekMs } from '../../../base/options/units.js';
import { formatDuration } from '../../../base/text/format.js';
import { pausesOf, type LoadedCase } from '../../load/loads.js';
import { meanPeriodMs, type Load } from '../../load/load.js';
import type { Cell } from '../../model/cell.js';

const defaultPeriods = 1000;
/** An hour would hold too few periods of over a minute, and a thousand of them would take too long. */
const defaultLongPeriods = 30;
/** Each write makes a simulation slower, so a run of over an hour is limited to this many. */
const maxLongRunWrites = 1_000_000;

/** Returns the length of a simulated run without a fault under these loads, or 0 if there are none. */
export function defaultRunMs(loaded: LoadedCase): number {
  const lengthsMs = pausesOf(loaded).map((load) => {
    if (load.file !== undefined) return load.file.durationMs;
    const periodMs = meanPeriodMs(load);
    return periodMs > maxBurdenMs
      ? Math.min(weekMs, defaultLongPeriods * periodMs)
      : Math.min(hourMs, defaultPeriods * periodMs);
  });
  return Math.max(0, ...lengthsMs);
}

/** Whether a simulated run without a fault lasts over an hour, which limits its clients. */
export function exceedsHour(
  loaded: LoadedCase & { readonly durationMs?: number | null | undefined },
): boolean {
  return (loaded.durationMs ?? defaultRunMs(loaded)) > hourMs;
}

/** Returns the load that acts only if clients write, if there is one. The stalls of a file bring their own writes. */
export function loadNeedingClients(loaded: LoadedCase): Load | undefined {
  return pausesOf(loaded).find(({ kind, file }) => kind === 'disk' && file === undefined);
}

/** Returns the shortest interval at which these clients may write in a simulated run, or 0 if there is no limit. */
export function minClientIntervalMs(clients: number, runMs: number): number {
  return runMs > hourMs ? (clients * runMs) / maxLongRunWrites : 0;
}

/** @throws {ElectorateError} `invalidOption` if a simulated case has too many writes, or none for its disk load. */
export function checkSimulatedClients(cell: Cell): void {
  const { clients } = cell;
  if (clients === null) {
    const load = loadNeedingClients(cell);
    const rule =
      'to come with `clients` of at least 1 in a simulation, because a disk stall delays only writes';
    return load && refuseOption('contention', load.text, rule);
  }
  const runMs = cell.durationMs ?? defaultRunMs(cell);
  const minIntervalMs = minClientIntervalMs(clients.count, runMs);
  if (clients.intervalMs < minIntervalMs)
    refuseOption(
      'clientIntervalMs',
      clients.intervalMs,
      `to be at least ${Math.ceil(minIntervalMs)} in a run of ${formatDuration(runMs / 60_000)}, because above an hour the clients may write at most a million times (or lower \`clients\` or \`durationMs\`)`,
    );
}
