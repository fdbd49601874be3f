/** Describes the machine of a measurement, and the limits that the measuring process ran under. */
import type { Machine } from '../../lab/result/machine.js';
import { say, type Block } from '../blocks.js';
import { percent } from '../words.js';

/** Steal time and throttling below this share of a run are too small to show in its figures. */
export const notableShare = 0.05;

/** Returns a sentence such as `Node.js v20.19.0, 2 × AMD EPYC, CPU quota 0.4 CPUs, load average 0.3.` */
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

/** Warns if a CPU quota throttled the measurement. */
export function quotaWarnings({ cpuQuota }: Machine): Block[] {
  if (!cpuQuota?.throttled) return [];
  const text = `A CPU quota of ${inCpus(cpuQuota.cpus)} throttled this measurement in ${percent(cpuQuota.throttled)} of its periods, so the figures describe that limit.`;
  return [say(text, 'warning')];
}

/** Formats a CPU quota, such as `0.4 CPUs`. */
export function inCpus(cpus: number): string {
  return `${Number(cpus.toFixed(2))} ${cpus === 1 ? 'CPU' : 'CPUs'}`;
}

/** Formats an amount of memory, such as `0.5 GB`. */
export function inGigabytes(bytes: number): string {
  return `${Number((bytes / 2 ** 30).toPrecision(2))} GB`;
}
