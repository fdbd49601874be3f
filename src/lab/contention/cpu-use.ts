/** Shows from CPU times that a load filled the cores. */
import { cpus } from 'node:os';
import type { ThreadTimes } from '../../base/cpu/readings.js';
import { onlineCpus } from '../../base/process/cpu-lists.js';
import type { TreeTimes } from '../../base/process/process-tree.js';
import { counted } from '../../base/text/format.js';
import type { Evidence } from '../result/figures/loads.js';
import type { RunningLoad } from './running-load.js';

/** Busy threads or processes. */
export interface BusyLoad extends RunningLoad {
  /** Their number. */
  readonly count: number;
  /** Whether they have a lowered priority, and so yield to the nodes. */
  readonly isLowered: boolean;
  /** One clause for each of them that has exited before `end`, such as `a process was killed by SIGKILL`. */
  readonly deaths: readonly string[];
  /** Returns the sum of their scheduler times since they were ready, which is 0 where the kernel reports none. */
  readonly times: () => ThreadTimes;
  /** Returns the CPU time that they have used. Processes report it only on a system without `schedstat`. */
  readonly cpuMs: () => number;
}

/** The cores count as full from this share on. The cluster and the system need some of the rest. */
const fullShare = 0.8;

/** Returns a function that sums the times of threads or processes since this call. One that is gone adds nothing. */
export function watchTimes(
  ids: readonly number[],
  read: (id: number) => TreeTimes | null,
): () => ThreadTimes {
  const before = ids.map((id) => read(id));
  return () => {
    const now = ids.map((id) => read(id));
    const total = (name: keyof ThreadTimes): number =>
      now.reduce((sum, times, at) => sum + Math.max(0, (times?.[name] ?? 0) - (before[at]?.[name] ?? 0)), 0);
    return { ranMs: total('ranMs'), waitedMs: total('waitedMs') };
  };
}

/**
 * Watches whether a load that has just begun keeps every one of the `allowed` CPUs busy by itself. Other programs can
 * neither make up for a load that rests, nor discredit one that has to share the CPUs with them.
 * @returns A function to call before the load ends. It returns the evidence, or null if the load fell short.
 */
export function watchBusyCpus(
  { count, isLowered, times }: Pick<BusyLoad, 'count' | 'isLowered' | 'times'>,
  allowed: readonly number[],
): () => string | null {
  if (isLowered || allowed.length === 0 || count < allowed.length) return () => null;
  const fromMs = performance.now();
  const busyShare = watchBusyShare(allowed);
  return () => {
    const { ranMs, waitedMs } = times();
    const durationMs = performance.now() - fromMs;
    const own = Math.min(1, ranMs / (allowed.length * durationMs));
    const isRunnable = ranMs + waitedMs >= fullShare * count * durationMs;
    // Loops also wait beside an idle CPU, if a quota throttles them or they are pinned to another.
    const isFull = own >= fullShare || (isRunnable && busyShare() >= fullShare);
    return isFull
      ? `the load kept ${counted(allowed.length, 'CPU')} busy, and got ${Math.round(100 * own)} % of the CPU time`
      : null;
  };
}

/**
 * Returns a function that judges the time since this call, for systems that report no run-queue delays. Call it before
 * the load ends.
 */
export function watchCpuUse(
  { count, cpuMs }: Pick<BusyLoad, 'count' | 'cpuMs'>,
  cores: number,
): () => Evidence {
  const fromMs = performance.now();
  const usedMs = cpuMs();
  const busyShare = watchBusyShare();
  return () => {
    const own = Math.min(1, (cpuMs() - usedMs) / (cores * (performance.now() - fromMs)));
    // On a busy machine the load gets less, and other programs fill the rest of the cores.
    const all = Math.max(own, busyShare());
    const exerted = count >= cores && own > 0 && all >= fullShare;
    const threshold = `, which is below the threshold for CPU contention (one busy loop per CPU, and ${100 * fullShare} %)`;
    return {
      exerted,
      evidence: `the load used ${Math.round(100 * own)} % of ${counted(cores, 'CPU')}, and all programs together ${Math.round(100 * all)} %${exerted ? '' : threshold}`,
    };
  };
}

/** Returns a function for the share of the time since this call in which any program used these CPUs, or all CPUs. */
function watchBusyShare(only?: readonly number[]): () => number {
  const before = machineTimes(only);
  return () => {
    const now = machineTimes(only);
    return (now.busyMs - before.busyMs) / Math.max(1, now.allMs - before.allMs);
  };
}

function machineTimes(only?: readonly number[]): { readonly busyMs: number; readonly allMs: number } {
  const numbers = onlineCpus();
  const all = cpus()
    .filter((_, at) => only?.includes(numbers[at] ?? at) ?? true)
    .map(({ times }) => times);
  const busyMs = all.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0);
  return { busyMs, allMs: all.reduce((sum, { idle }) => sum + idle, busyMs) };
}
