/** Adds up what the runs of `stress --system` saw from outside. A figure that is unknown is null. No side effects. */
import type { Run, SystemRun } from '../format/run.js';

/** Returns the interruptions of all runs, or null if the count of any run is unknown. */
export function interruptionsOf(runs: readonly Run[]): SystemRun['interruptions'] {
  const known = runs.flatMap(({ system }) => system?.interruptions ?? []);
  if (known.length === 0 || known.length < runs.length) return null;
  return { count: sumOf(known.map(({ count }) => count)), exact: known.every(({ exact }) => exact) };
}

/** Returns why the system stopped serving in the first run in which it did, or null. */
export function whyStoppedServing(runs: readonly Run[]): string | null {
  return runs.flatMap(({ system }) => system?.stoppedServing ?? [])[0] ?? null;
}

/** Returns a clause about the first run that had several leaders, or null. */
export function whySeveralLeaders(runs: readonly Run[]): string | null {
  const [several] = runs.flatMap(({ system }) => system?.severalLeaders ?? []);
  return several === undefined ? null : describeSeveralLeaders(several);
}

export function describeSeveralLeaders({ members, forMs }: NonNullable<SystemRun['severalLeaders']>): string {
  return `${members.join(' and ')} both claimed to lead for at least ${Math.floor(forMs / 1000)} s`;
}

/** Returns the CPU use of all members together, in percent of one CPU. */
export function cpuPercentOf(runs: readonly Run[]): number | null {
  return percentOfTime(runs, ({ members }) => {
    const known = members.flatMap(({ cpuMs }) => cpuMs ?? []);
    return known.length === 0 || known.length < members.length ? null : sumOf(known);
  });
}

/** Returns the percentage of the time in which the most throttled member of each run had used up its quota. */
export function throttledPercentOf(runs: readonly Run[]): number | null {
  return percentOfTime(runs, ({ members }) => {
    const known = members.flatMap(({ throttledMs }) => throttledMs ?? []);
    return known.length === 0 ? null : Math.max(...known);
  });
}

/** Returns the number of writes that were not acknowledged, or null if no client ran. */
export function failedWritesOf(runs: readonly Run[]): number | null {
  const all = runs.flatMap(({ clients }) => clients ?? []);
  return all.length === 0 ? null : sumOf(all.map(({ sent, acknowledged }) => sent - acknowledged));
}

/** Relates a time to the duration of the runs that have it. */
function percentOfTime(runs: readonly Run[], timeOf: (system: SystemRun) => number | null): number | null {
  const known = runs.flatMap(({ system, durationMs }) => {
    const ms = system === undefined ? null : timeOf(system);
    return ms === null ? [] : { ms, durationMs };
  });
  const totalMs = sumOf(known.map(({ durationMs }) => durationMs));
  return totalMs === 0 ? null : (100 * sumOf(known.map(({ ms }) => ms))) / totalMs;
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}
