/** Describes the machine on which a measurement ran, so that its numbers can be interpreted. */
import { readFileSync } from 'node:fs';
import { cpus, getPriority, loadavg, totalmem } from 'node:os';
import { heldEventLoop, heldSleep } from '../../base/time/held-timers.js';
import { learnTimerResolution } from '../../base/time/timer-resolution.js';
import { priorityRefusal } from '../../runtime/supervision/priority.js';
import { watchThrottling } from '../../base/cpu/own-quota.js';
import { cpuCount } from '../../base/process/cpu-lists.js';
import { fileSystemOf, diskTmpdir } from '../../base/files/file-system.js';
import type { Cell } from '../model/cell.js';
import { raisedNiceness, writesLocalLogs, type Machine } from '../result/format/machine.js';

/** Describes the machine without measuring {@link Machine.busy}, which takes time. */
export function describeMachine(): Machine {
  return {
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    cpu: cpus()[0]?.model.trim() ?? 'unknown CPU',
    cores: cpuCount(),
    memoryBytes: totalmem(),
    load: loadavg()[0] ?? 0,
    busy: 0,
  };
}

/** How long CPU usage is sampled. The system counts CPU time in steps of 10 ms. */
const watchMs = 250;

/**
 * Describes the machine and samples its CPU usage. Call it before a measurement starts, so that the
 * measurement's own load is not counted.
 *
 * @param cells The cases that will be measured. They determine which file system matters.
 */
export async function observeMachine(cells: readonly Cell[] = []): Promise<Machine> {
  const machine = describeMachine();
  const before = processorTimes();
  const own = process.cpuUsage();
  const [measuredMs] = await Promise.all([learnTimerResolution(heldEventLoop), heldSleep(watchMs)]);
  const after = processorTimes();
  const { user, system } = process.cpuUsage(own);
  const allMs = after.allMs - before.allMs;
  const othersMs = after.busyMs - before.busyMs - (user + system) / 1000;
  const busy = allMs > 0 ? Math.min(1, Math.max(0, othersMs / allMs)) : 0;
  const timerResolutionMs = measuredMs ?? (await learnTimerResolution(heldEventLoop));
  const memoryLimit = process.constrainedMemory();
  const writing = cells.find(writesLocalLogs);
  const fileSystem = writing && fileSystemOf(writing.cluster.dataDir ?? diskTmpdir());
  return {
    ...machine,
    busy: Number(busy.toFixed(3)),
    ...(timerResolutionMs === undefined ? {} : { timerResolutionMs }),
    mayRaisePriority: getPriority() > raisedNiceness && priorityRefusal(raisedNiceness) === null,
    ...(fileSystem === undefined ? {} : { fileSystem }),
    // Without a limit, the value is 0 or a huge number, depending on the system.
    memoryLimitBytes: memoryLimit > 0 && memoryLimit < machine.memoryBytes ? memoryLimit : null,
    niceness: getPriority(),
  };
}

/** Returns a function that says how much CPU time a quota and the hypervisor have withheld since this call. */
export function watchWithheldCpu(): () => Pick<Machine, 'cpuQuota' | 'stolen'> {
  const timesBefore = processorTimes();
  const readQuota = watchThrottling();
  return () => {
    const times = processorTimes();
    const quota = readQuota();
    return {
      cpuQuota: quota && { ...quota, throttled: share(quota.throttled, 1) },
      stolen: share(times.stolenMs - timesBefore.stolenMs, times.allMs - timesBefore.allMs),
    };
  };
}

/** The busy, stolen and total time of all CPUs since boot. */
function processorTimes(): Readonly<Record<'busyMs' | 'stolenMs' | 'allMs', number>> {
  const [, columns] = /^cpu +(.+)$/mu.exec(readStat()) ?? [];
  if (columns === undefined) {
    const times = cpus().map((cpu) => cpu.times);
    const busyMs = times.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0);
    return { busyMs, stolenMs: 0, allMs: times.reduce((sum, { idle }) => sum + idle, busyMs) };
  }
  // The columns in proc(5) are user, nice, system, idle, iowait, irq, softirq and steal. Guest time is
  // included in user.
  const ms = columns
    .split(' ')
    .slice(0, 8)
    .map((ticks) => 10 * Number(ticks));
  const allMs = ms.reduce((sum, each) => sum + each, 0);
  const stolenMs = ms[7] ?? 0;
  return { busyMs: allMs - (ms[3] ?? 0) - (ms[4] ?? 0) - stolenMs, stolenMs, allMs };
}

/** Returns `/proc/stat`, or an empty string on systems other than Linux. */
function readStat(): string {
  try {
    return readFileSync('/proc/stat', 'latin1');
  } catch {
    return '';
  }
}

function share(part: number, whole: number): number {
  return whole > 0 ? Number((part / whole).toPrecision(3)) : 0;
}
