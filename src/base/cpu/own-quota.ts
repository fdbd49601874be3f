/** Reads the CPU quota that this process runs under, such as that of `docker run --cpus`. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path/posix';
import { ownCgroup, type Cgroup } from './cgroup.js';
import { parseCpuStat, type Throttling } from './readings.js';

interface OwnQuota {
  /** The quota as a number of CPUs. */
  readonly cpus: number;
  /** Reads the throttling counters of the cgroup that sets the quota. Returns null if it has none. */
  readonly throttling: () => Throttling | null;
}

interface Folders {
  read(path: string): string;
}

/** Returns the tightest quota of a cgroup and its visible ancestors, or null if there is none. */
export function ownQuota(cgroup?: Cgroup | null, folders?: Folders): OwnQuota | null {
  return quotasOf(cgroup, folders)[0] ?? null;
}

/**
 * Returns a function that gives the quota that has throttled the largest share of its periods since this call, or the
 * tightest one in a tie. The looser quota of an ancestor can run out first, because other cgroups share it.
 */
export function watchThrottling(
  cgroup?: Cgroup | null,
  folders?: Folders,
): () => { readonly cpus: number; readonly throttled: number } | null {
  const quotas = quotasOf(cgroup, folders).map((quota) => ({ ...quota, before: quota.throttling() }));
  return () =>
    quotas
      .map(({ cpus, before, throttling }) => ({ cpus, throttled: throttledShare(before, throttling()) }))
      .toSorted((a, b) => b.throttled - a.throttled)[0] ?? null;
}

function throttledShare(before: Throttling | null, now: Throttling | null): number {
  if (before === null || now === null || now.periods <= before.periods) return 0;
  return (now.throttledPeriods - before.throttledPeriods) / (now.periods - before.periods);
}

/** Lists the quotas of a cgroup and its visible ancestors, the tightest first. */
function quotasOf(
  cgroup: Cgroup | null = ownCgroup('cpu'),
  folders: Folders = { read: (path) => readFileSync(path, 'latin1') },
): OwnQuota[] {
  if (cgroup === null) return [];
  const read = (folder: string, file: string): string => {
    try {
      return folders.read(join(folder, file));
    } catch {
      // The root cgroup has no such file, and neither has one without the controller.
      return '';
    }
  };
  const quotas: OwnQuota[] = [];
  for (let folder = cgroup.folder; ; folder = dirname(folder)) {
    // A cgroup without a quota has `max` in v2, and -1 in v1.
    const [quotaUs, periodUs] =
      cgroup.version === 2
        ? read(folder, 'cpu.max').split(' ')
        : [read(folder, 'cpu.cfs_quota_us'), read(folder, 'cpu.cfs_period_us')];
    const cpus = Number(quotaUs) / Number(periodUs);
    if (cpus > 0 && cpus < Infinity)
      quotas.push({ cpus, throttling: () => parseCpuStat(read(folder, 'cpu.stat')) });
    if (folder === cgroup.mount || folder === dirname(folder))
      return quotas.toSorted((a, b) => a.cpus - b.cpus);
  }
}
