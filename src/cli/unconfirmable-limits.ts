/** Refuses a limit that even a perfect run could not confirm, and names the flags that make the run long enough. */
import { ElectorateError } from '../base/errors.js';
import { hourMs, weekMs } from '../base/options/units.js';
import { isSimulatedControl, type Cell } from '../lab/model/cell.js';
import { cellOptionTable } from '../lab/run/options/cell-options.js';
import { faultEveryMs } from '../lab/run/contended/leader-faults.js';
import { loadNeedingClients, minClientIntervalMs } from '../lab/run/options/run-length.js';
import { briefDurationMs, longRunMs } from '../lab/run/simulation/simulated-stability.js';
import type { Limit } from '../lab/verdict/limits.js';
import { describeSamples, neededSamples, type SampleSize } from '../lab/verdict/sample-sizes.js';

/** A case that is too short for a limit. */
interface Shortage {
  readonly cell: Cell;
  readonly needed: SampleSize;
}

/**
 * @param hasOwnClients Whether the user has set the clients. The default ones are left out of a long simulation.
 * @throws {ElectorateError} `invalidOption`, with flags that are enough for all cases and all limits.
 */
export function refuseUnconfirmable(
  cells: readonly Cell[],
  limits: readonly Limit[],
  hasOwnClients: boolean,
): void {
  const sizes = limits.flatMap((limit) => neededSamples(limit) ?? []);
  const measured = cells.filter((cell) => !isSimulatedControl(cell));
  const shortages = measured.flatMap((cell) =>
    sizes.filter(({ unit, count }) => maxSamples(cell, unit) < count).map((needed) => ({ cell, needed })),
  );
  const [first] = shortages;
  if (first === undefined) return;
  const keepsClients = hasOwnClients || limits.some(({ figure }) => figure === 'ofRuns');
  const flags = neededFlags(shortages, measured, keepsClients);
  const { unit, count, statistic } = first.needed;
  throw new ElectorateError(
    'invalidOption',
    `Expected \`failAbove\` to be a limit that the run can confirm, but this ${statistic} needs ${describeSamples(unit, count)}, ` +
      `and a case has at most ${describeSamples(unit, maxSamples(first.cell, unit))}. ` +
      (flags === null ? 'No run is long enough, so limit a count or a maximum' : `Use \`${flags}\``) +
      (flags !== null && shortages.some(isTimedBench) ? ' without `--duration`' : ''),
    { details: { option: 'failAbove' } },
  );
}

/** Returns the most samples that a case can have. */
function maxSamples(cell: Cell, unit: SampleSize['unit']): number {
  const runs = cell.runs ?? 1;
  const runMs = runMsOf(cell);
  switch (unit) {
    case 'election':
      return cell.elections ?? runs * Math.ceil(runMs / minFaultIntervalMs(cell));
    case 'write': {
      if (cell.clients === null) return 0;
      // The end of a run may cut off the last write of each client.
      return runs * cell.clients.count * Math.max(0, Math.floor(runMs / cell.clients.intervalMs) - 1);
    }
    case 'ms':
      return runs * runMs;
  }
}

function runMsOf(cell: Cell): number {
  if (cell.engine !== 'simulation') return cell.durationMs ?? 0;
  return longRunMs(cell) ?? briefDurationMs(cell, false);
}

/** Only the stress test of a cluster has a schedule. Elsewhere, each fault follows as soon as the last is over. */
function minFaultIntervalMs({ system, runs, fault, cluster }: Cell): number {
  if (system !== undefined) return cluster.heartbeatMs;
  if (runs !== null) return faultEveryMs;
  const waitsForTimeout = (fault === 'crash' && !cluster.rules.exitNotice) || fault === 'hang';
  return waitsForTimeout && !cluster.adaptiveTimeout ? cluster.electionTimeoutMs : cluster.heartbeatMs;
}

/** Returns the flags that end all shortages, or null if no run may be that long. */
function neededFlags(
  shortages: readonly Shortage[],
  cells: readonly Cell[],
  keepsClients: boolean,
): string | null {
  const flags: string[] = [];
  const elections = Math.max(0, ...shortages.filter(needsElections).map(({ needed }) => needed.count));
  if (elections > maxOf('elections')) return null;
  if (elections > 0) flags.push(`--elections ${elections}`);
  const timed = shortages.filter((shortage) => !needsElections(shortage));
  if (timed.length === 0) return flags.join(' ');
  const runMs = Math.max(...timed.map((shortage) => neededMs(shortage) / (shortage.cell.runs ?? 1)));
  if (runMs > hourMs && cells.some(({ engine }) => engine !== 'simulation')) {
    const runs = Math.ceil(Math.max(...timed.map(neededMs)) / hourMs);
    return runs > maxOf('runs') ? null : `--duration 1h --runs ${runs}`;
  }
  if (runMs > weekMs) return null;
  const seconds = Math.ceil(runMs / 1000);
  flags.push(`--duration ${durationWord(seconds)}`);
  const writing = cells.filter((cell) => keepsClients || loadNeedingClients(cell) !== undefined);
  const clients = writing.flatMap((cell) => cell.clients ?? []);
  const intervalMs = Math.max(0, ...clients.map(({ count }) => minClientIntervalMs(count, 1000 * seconds)));
  if (clients.some((each) => each.intervalMs < intervalMs))
    flags.push(`--client-interval ${Math.ceil(intervalMs)}`);
  return flags.join(' ');
}

function needsElections({ cell, needed }: Shortage): boolean {
  return needed.unit === 'election' && cell.runs === null;
}

function isTimedBench(shortage: Shortage): boolean {
  return needsElections(shortage) && shortage.cell.elections === null;
}

/** Returns the time of all runs together that gives a case its samples. */
function neededMs({ cell, needed: { unit, count } }: Shortage): number {
  if (unit === 'ms') return count;
  // A fault that is slow to end delays the next one, so each gets twice its usual time.
  if (unit === 'election') return count * 2 * Math.max(faultEveryMs, 2 * cell.cluster.electionTimeoutMs);
  const runs = cell.runs ?? 1;
  const { count: clients = 1, intervalMs = 0 } = cell.clients ?? {};
  return runs * intervalMs * (Math.ceil(count / clients / runs) + 1);
}

function maxOf(option: 'elections' | 'runs'): number {
  return (cellOptionTable[option] as { readonly max: number }).max;
}

function durationWord(seconds: number): string {
  if (seconds % 3600 === 0) return `${seconds / 3600}h`;
  return seconds % 60 === 0 ? `${seconds / 60}min` : `${seconds}s`;
}
