/** Describes the machine of a measurement, and the limits that the measuring process ran under. */
import { inCpus } from '../../base/text/format.js';
import type { Machine } from '../../lab/result/format/machine.js';

/** Returns a sentence such as `Node.js v26.15.1, 2 × AMD EPYC, CPU quota 0.4 CPUs, load average 0.3.` */
export function describeMachine({
  node,
  cpu,
  cores,
  load,
  cpuQuota,
  memoryLimitBytes,
  niceness,
}: Machine): string {
  const facts = [
    `Node.js ${node}`,
    `${cores} × ${cpu}`,
    ...(cpuQuota ? [`CPU quota of ${inCpus(cpuQuota.cpus)}`] : []),
    ...(memoryLimitBytes ? [`memory limit of ${inGigabytes(memoryLimitBytes)}`] : []),
    ...(niceness ? [`process niceness ${niceness}`] : []),
    `load average ${load.toFixed(1)}`,
  ];
  return `${facts.join(', ')}.`;
}

/** Formats an amount of memory, such as `0.5 GB`. */
export function inGigabytes(bytes: number): string {
  return `${Number((bytes / 2 ** 30).toPrecision(2))} GB`;
}
