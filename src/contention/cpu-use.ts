/** Shows from CPU times that a load filled the cores, on systems that report no run-queue delays. */
import { cpus } from 'node:os';
import { counted } from '../text/format.js';
import type { Evidence } from './pressure.js';
import type { RunningLoad } from './running-load.js';

/** Busy threads or processes. */
export interface BusyLoad extends RunningLoad {
  /** Their number. */
  readonly count: number;
  /** Returns the CPU time that they have used. Processes report it only on a system without `schedstat`. */
  readonly cpuMs: () => number;
}

/** The cores count as full from this share on. The cluster and the system need some of the rest. */
const fullShare = 0.8;

/** Returns a function that judges the time since this call. Call it before the load ends. */
export function watchCpuUse({ count, cpuMs }: Omit<BusyLoad, 'end'>, cores: number): () => Evidence {
  const [fromMs, usedMs, before] = [performance.now(), cpuMs(), machineTimes()];
  return () => {
    const now = machineTimes();
    const own = Math.min(1, (cpuMs() - usedMs) / (cores * (performance.now() - fromMs)));
    // On a busy machine the load gets less, and other programs fill the rest of the cores.
    const all = Math.max(own, (now.busyMs - before.busyMs) / Math.max(1, now.allMs - before.allMs));
    const exerted = count >= cores && own > 0 && all >= fullShare;
    const threshold = `, which is below the threshold for CPU contention (one busy loop per CPU, and ${100 * fullShare} %)`;
    return {
      exerted,
      evidence: `the load used ${Math.round(100 * own)} % of ${counted(cores, 'CPU')}, and all programs together ${Math.round(100 * all)} %${exerted ? '' : threshold}`,
    };
  };
}

function machineTimes(): { readonly busyMs: number; readonly allMs: number } {
  const all = cpus().map(({ times }) => times);
  const busyMs = all.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0);
  return { busyMs, allMs: all.reduce((sum, { idle }) => sum + idle, busyMs) };
}
