/** What a result records about its machine, so that its numbers can be interpreted. */
import type { FileSystem } from '../../../base/files/file-system.js';
import type { Cell } from '../../model/cell.js';

/** The machine on which an experiment ran. */
export interface Machine {
  /** The Node.js version, such as `v26.15.1`. */
  readonly node: string;
  /** The operating system and architecture, such as `linux x64`. */
  readonly platform: string;
  /** The CPU model, as the operating system reports it. */
  readonly cpu: string;
  /** The number of CPUs on which the process may run, whatever its quota. */
  readonly cores: number;
  /** The total memory of the machine, in bytes. */
  readonly memoryBytes: number;
  /** The one-minute load average when the measurement began, or 0 if the system has none. */
  readonly load: number;
  /**
   * The fraction of all CPU time that other processes used just before the measurement, from 0 to 1. It is 0 for
   * simulations. Without `stolen`, it includes the time that the hypervisor withheld.
   */
  readonly busy: number;
  /**
   * The interval at which timers can fire, in ms: 1 on most systems and 15.6 on Windows. Absent for simulations, and on
   * a machine that was too busy to tell.
   */
  readonly timerResolutionMs?: number | undefined;
  /** Whether the user was permitted to set `niceness` to -5. Absent for simulations. */
  readonly mayRaisePriority?: boolean | undefined;
  /**
   * The file system that held the logs. Absent if no log was written to this machine's files, and if the system does
   * not name it.
   */
  readonly fileSystem?: FileSystem | undefined;
  /**
   * The CPU quota of the process's container or cgroup as a number of CPUs, and the fraction of the quota's periods in
   * which it was throttled during the measurement. Of nested quotas, it is the most throttled one, or the tightest in a
   * tie. Null without a quota. Absent for simulations.
   */
  readonly cpuQuota?: { readonly cpus: number; readonly throttled: number } | null | undefined;
  /** The memory limit of the container in bytes, or null for none. Absent for simulations. */
  readonly memoryLimitBytes?: number | null | undefined;
  /** The niceness with which the process was started. Absent for simulations. */
  readonly niceness?: number | undefined;
  /**
   * The fraction of all CPU time that the hypervisor withheld during the measurement, from 0 to 1. Absent for
   * simulations.
   */
  readonly stolen?: number | undefined;
}

/** The niceness that reports recommend on a busy machine. */
export const raisedNiceness = -5;

/** Whether the nodes of a case write their logs to files on this machine. */
export function writesLocalLogs({ engine, cluster }: Cell): boolean {
  // The cluster of an external system has neither `store` nor `hosts`, and an edited result may lack the cluster.
  return engine === 'threads' && cluster?.store !== 'memory' && !Array.isArray(cluster?.hosts);
}
