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

/** Returns the tightest quota of a cgroup and its visible ancestors, or null if there is none. */
export function ownQuota(
  cgroup: Cgroup | null = ownCgroup('cpu'),
  folders: { read(path: string): string } = { read: (path) => readFileSync(path, 'latin1') },
): OwnQuota | null {
  if (cgroup === null) return null;
  const read = (folder: string, file: string): string => {
    try {
      return folders.read(join(folder, file));
    } catch {
      // The root cgroup has no such file, and neither has one without the controller.
      return '';
    }
  };
  let tightest: OwnQuota | null = null;
  for (let folder = cgroup.folder; ; folder = dirname(folder)) {
    // A cgroup without a quota has `max` in v2, and -1 in v1.
    const [quotaUs, periodUs] =
      cgroup.version === 2
        ? read(folder, 'cpu.max').split(' ')
        : [read(folder, 'cpu.cfs_quota_us'), read(folder, 'cpu.cfs_period_us')];
    const cpus = Number(quotaUs) / Number(periodUs);
    if (cpus > 0 && cpus < (tightest?.cpus ?? Infinity))
      tightest = { cpus, throttling: () => parseCpuStat(read(folder, 'cpu.stat')) };
    if (folder === cgroup.mount || folder === dirname(folder)) return tightest;
  }
}
