/** Reads the numbers of CPUs from Linux. Other systems give empty lists. */
import { readOrEmpty } from './process-tree.js';

/** Lists the online CPUs, in the order of `os.cpus()`. */
export function onlineCpus(): number[] {
  return readList('/sys/devices/system/cpu/online', /(.*)/u);
}

/** Lists the online CPUs on which a process may run. The list is empty if the process is gone. */
export function allowedCpusOf(pid: number | 'self'): number[] {
  const online = onlineCpus();
  const allowed = readList(`/proc/${pid}/status`, /^Cpus_allowed_list:(.*)/mu);
  const both = allowed.filter((cpu) => online.includes(cpu));
  // A container may hide the online CPUs, or number them anew.
  return both.length > 0 ? both : allowed;
}

/** Reads a list such as `0-3,8` from the first group of a pattern. */
function readList(path: string, pattern: RegExp): number[] {
  const [, list = ''] = pattern.exec(readOrEmpty(path)) ?? [];
  return [...list.matchAll(/(\d+)(?:-(\d+))?/gu)].flatMap(([, first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, at) => Number(first) + at),
  );
}
