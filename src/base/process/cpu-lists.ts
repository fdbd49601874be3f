/** Reads the numbers of CPUs from Linux. Other systems give empty lists. */
import { availableParallelism } from 'node:os';
import { readOrEmpty } from './process-tree.js';

/** Lists the online CPUs, in the order of `os.cpus()`. */
export function onlineCpus(): number[] {
  return readList('/sys/devices/system/cpu/online', /(.*)/u);
}

/** Lists the online CPUs on which a process may run. The list is empty if the process is gone. */
export function allowedCpusOf(pid: number | 'self'): number[] {
  const online = onlineCpus();
  const allowed = affinityOf(pid);
  if (online.length === 0 || allowed.length === 0) return allowed;
  const isOnline = (cpu: number): boolean => online.includes(cpu);
  // A container may number its CPUs anew, while an affinity keeps the numbers of the host.
  const isRenumbered = affinityOf('self').filter(isOnline).length < availableParallelism();
  return isRenumbered ? online : allowed.filter(isOnline);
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
