/**
 * Creates temporary cgroups that limit the CPU time of their processes or freeze them, as a container runtime
 * does.
 */
import { dirname, join } from 'node:path';
import { heldSleep } from '../../../base/time/held-timers.js';
import type { Cgroup } from '../../../base/cpu/cgroup.js';
import { codeOf, moveMembers, systemFolders, type CgroupFolders } from './cgroup-folders.js';
import { restoreCpu } from './cgroup-v2.js';
import { restoreScope } from './own-scope.js';
import { parseCpuStat, type Throttling } from '../../../base/cpu/readings.js';

/** How long to retry removing an emptied cgroup. A process that has just exited may remain in it briefly. */
const removalMs = 2_000;
const retryMs = 10;

/** A cgroup that exists from construction until {@link removeGroup} removes it. */
export class TemporaryCgroup {
  readonly folder: string;
  readonly #version: 1 | 2;
  readonly #folders: CgroupFolders;

  /**
   * Creates the cgroup, without a quota.
   *
   * @throws The system error if creating it is not permitted.
   */
  constructor({ version }: Cgroup, folder: string, folders: CgroupFolders) {
    folders.make(folder);
    this.folder = folder;
    this.#version = version;
    this.#folders = folders;
  }

  /** Moves a process and all its threads into the cgroup. Its future children inherit the cgroup. */
  admit(pid: number): void {
    this.#write('cgroup.procs', String(pid));
  }

  /** Sets a quota of `percent` of one CPU per period. */
  limit(percent: number, periodMs: number): void {
    const periodUs = Math.round(periodMs * 1e3);
    const quotaUs = Math.round((percent / 100) * periodUs);
    if (this.#version === 2) return this.#write('cpu.max', `${quotaUs} ${periodUs}`);
    this.#write('cpu.cfs_period_us', String(periodUs));
    this.#write('cpu.cfs_quota_us', String(quotaUs));
  }

  /** Removes the quota. */
  lift(): void {
    if (this.#version === 2) this.#write('cpu.max', 'max');
    else this.#write('cpu.cfs_quota_us', '-1');
  }

  /** Freezes or thaws the processes in the cgroup. */
  freeze(isFrozen: boolean): void {
    if (this.#version === 2) return this.#write('cgroup.freeze', isFrozen ? '1' : '0');
    this.#write('freezer.state', isFrozen ? 'FROZEN' : 'THAWED');
  }

  /** Returns the throttling statistics since creation, or null if the kernel does not report them. */
  read(): Throttling | null {
    return parseCpuStat(this.#folders.read(join(this.folder, 'cpu.stat')));
  }

  #write(name: string, text: string): void {
    this.#folders.write(join(this.folder, name), text);
  }
}

/**
 * Moves all processes out of a cgroup, removes it, and undoes what was changed in its parent. A missing cgroup
 * is not an error.
 *
 * @throws The system error if the removal still fails after two seconds.
 */
export async function removeGroup(
  folder: string,
  { folder: home }: Pick<Cgroup, 'folder'>,
  folders: CgroupFolders = systemFolders,
): Promise<void> {
  for (let leftMs = removalMs; ; leftMs -= retryMs) {
    try {
      moveMembers(folder, home, folders);
      folders.remove(folder);
      break;
    } catch (error) {
      if (codeOf(error) === 'ENOENT') break;
      if (leftMs <= 0) throw error;
      await heldSleep(retryMs);
    }
  }
  try {
    restoreCpu(dirname(folder), folders);
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
  }
  restoreScope(home, folders);
}
