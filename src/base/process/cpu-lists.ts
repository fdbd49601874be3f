/** Reads the numbers of CPUs from Linux. Other systems give empty lists. */
import { availableParallelism } from 'node:os';
import { readOrEmpty } from './process-tree.js';

/** Lists the online CPUs, in the order of `os.cpus()`. */
export function onlineCpus(): number[] {
  return readList('/sys/devices/system/cpu/online', /(.*)/u);
}

/** Lists the online CPUs on which this process may run. */
export function ownCpus(): number[] {
  return isRenumbered() ? onlineCpus() : onlyOnline(affinityOf('self'));
}

/** Counts the CPUs on which this process may run. `availableParallelism()` is lower under a CPU quota. */
export function cpuCount(): number {
  return ownCpus().length || availableParallelism();
}

/** Whether a process may run on a CPU that this one may not use. It is false for a process that is gone. */
export function mayUseOtherCpus(pid: number): boolean {
  const own = affinityOf('self');
  const others = affinityOf(pid).filter((cpu) => !own.includes(cpu));
  return (isRenumbered() ? others : onlyOnline(others)).length > 0;
}

/** A container may number its online CPUs anew, while an affinity keeps the numbers of the host. */
function isRenumbered(): boolean {
  return onlyOnline(affinityOf('self')).length < availableParallelism();
}

/** Keeps all CPUs if a container hides which are online. */
function onlyOnline(cpus: readonly number[]): number[] {
  const online = onlineCpus();
  return cpus.filter((cpu) => online.length === 0 || online.includes(cpu));
}

function affinityOf(pid: number | 'self'): number[] {
  return readList(`/proc/${pid}/status`, /^Cpus_allowed_list:(.*)/mu);
}

/** Reads a list such as `0-3,8` from the first group of a pattern. */
function readList(path: string, pattern: RegExp): number[] {
  const [, list = ''] = pattern.exec(readOrEmpty(path)) ?? [];
  return [...list.matchAll(/(\d+)(?:-(\d+))?/gu)].flatMap(([, first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, at) => Number(first) + at),
  );
}
