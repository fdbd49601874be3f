/** Locates the cgroups of this process, for cgroup v1 and v2. */
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path/posix';

/** A cgroup that a process is in. */
export interface Cgroup {
  readonly version: 1 | 2;
  /** The cgroup's folder in the cgroup file system. */
  readonly folder: string;
  /** The mount point of the hierarchy, which is the topmost cgroup that this process can see. */
  readonly mount: string;
}

/** The contents of `/proc/PID/mountinfo` and `/proc/PID/cgroup`. See proc(5) and cgroups(7). */
interface CgroupFiles {
  readonly mountinfo: string;
  readonly cgroup: string;
}

interface Mount {
  readonly type: string;
  /** Which part of the hierarchy is mounted. */
  readonly root: string;
  readonly point: string;
  readonly options: readonly string[];
}

export type Controller = 'cpu' | 'freezer';

/**
 * Returns this process's cgroup for the controller, or null if the system is not Linux or lacks the
 * controller.
 */
export function ownCgroup(controller: Controller): Cgroup | null {
  if (process.platform !== 'linux') return null;
  try {
    const cgroup = readFileSync('/proc/self/cgroup', 'utf8');
    return findCgroup(controller, { mountinfo: readFileSync('/proc/self/mountinfo', 'utf8'), cgroup });
  } catch {
    return null;
  }
}

/**
 * Lists the files that report CPU throttling of a cgroup and of its ancestors, such as a pod.
 * `cpu.stat.local` covers both, including ancestors hidden from a container, but exists only since Linux 6.6.
 */
export function throttlingFiles({ folder, mount }: Cgroup): string[] {
  const files = [join(folder, 'cpu.stat.local')];
  for (let at = folder; ; at = dirname(at)) {
    files.push(join(at, 'cpu.stat'));
    if (at === mount || at === dirname(at)) return files;
  }
}

/** Prefers a v1 hierarchy that has the controller, because a controller is attached to only one hierarchy. */
export function findCgroup(controller: Controller, { mountinfo, cgroup }: CgroupFiles): Cgroup | null {
  const mounts = parseMounts(mountinfo);
  // Each line is ID:CONTROLLERS:PATH. The v2 line has id 0 and lists no controllers.
  for (const line of cgroup.split('\n')) {
    const [, controllers = '', path] = /^[1-9]\d*:([^:]*):(.*)$/u.exec(line) ?? [];
    if (path === undefined || !controllers.split(',').includes(controller)) continue;
    const mount = mounts.find(({ type, options }) => type === 'cgroup' && options.includes(controller));
    if (mount !== undefined) return { version: 1, folder: folderIn(mount, path), mount: mount.point };
  }
  const unified = mounts.find(({ type }) => type === 'cgroup2');
  const path = /^0::(.*)$/mu.exec(cgroup)?.[1];
  if (unified === undefined || path === undefined) return null;
  return { version: 2, folder: folderIn(unified, path), mount: unified.point };
}

/** Parses lines of the form: ID PARENT DEVICE ROOT POINT OPTIONS [MORE…] - TYPE SOURCE OPTIONS */
function parseMounts(mountinfo: string): Mount[] {
  return mountinfo.split('\n').flatMap((line) => {
    const [before = '', behind = ''] = line.split(' - ');
    const [, , , root, point] = before.split(' ');
    const [type = '', , options = ''] = behind.split(' ');
    if (root === undefined || point === undefined) return [];
    return [{ type, root: unescaped(root), point: unescaped(point), options: options.split(',') }];
  });
}

/** Maps a cgroup path to its folder. Returns the mount point if the path lies outside the mounted subtree. */
function folderIn({ root, point }: Mount, path: string): string {
  const below = relative(root, path);
  return below.startsWith('..') ? point : join(point, below);
}

/** Decodes the octal escapes that `mountinfo` uses for whitespace. */
function unescaped(path: string): string {
  return path.replaceAll(/\\([0-7]{3})/gu, (_, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
