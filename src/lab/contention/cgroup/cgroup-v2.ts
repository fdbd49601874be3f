/**
 * Decides where a temporary cgroup goes in the v2 hierarchy, and enables the `cpu` controller there for as long
 * as any run needs it. The rules are those of "Control Group v2" in the kernel's documentation.
 */
import { dirname, join } from 'node:path';
import type { Cgroup, Controller } from '../../../base/cpu/cgroup.js';
import { codeOf, type CgroupFolders } from './cgroup-folders.js';

/**
 * An empty cgroup with this suffix records that the run of the same name enabled the controller. The record
 * is in the hierarchy because another run, or a watchdog, may be the one that has to undo the change.
 */
const markerSuffix = '-enabled-cpu';
/** Each further attempt needs another run to end between two consecutive writes. */
const maxAttempts = 5;

/**
 * Returns the nearest cgroup, from the process's own upwards, in which a child can hold processes and use the
 * controller. It changes nothing.
 *
 * For `cpu`, that is the root or a cgroup without processes. The kernel would also enable `cpu` in a cgroup
 * with processes, but that cgroup turns `domain threaded`, and none of its children can then take a process.
 *
 * @throws The system error, or an error with the remedy, if there is no such cgroup.
 */
export function parentFor(controller: Controller, own: Cgroup, folders: CgroupFolders): string {
  for (let at = own.folder; ; at = dirname(at)) {
    const type = typeOf(at, folders);
    const isDomain = type === 'root' || type === 'domain';
    // Freezing needs no controller in v2.
    if (isDomain && controller === 'freezer') return at;
    const hasCpu = listsCpu(join(at, 'cgroup.controllers'), folders);
    const isEmpty = isDomain && folders.read(join(at, 'cgroup.procs')).trim() === '';
    if (hasCpu && (type === 'root' || isEmpty)) return at;
    if (at !== own.mount && at !== dirname(at)) continue;
    // The remedies below are of no use to someone who may not change the hierarchy.
    folders.checkWritable(join(at, 'cgroup.procs'));
    if (!isDomain) {
      throw new Error(
        `the cgroup ${at} is of type \`${type}\`, so its children cannot hold processes. Restart the container, or write -cpu to its cgroup.subtree_control`,
      );
    }
    if (!hasCpu) {
      throw new Error(
        `the cpu controller is not listed in ${at}/cgroup.controllers. Have the host delegate it to the container, or run outside the container`,
      );
    }
    throw new Error(
      `${at} is the root of a container's cgroup namespace and holds processes, so its children cannot have a CPU quota. Move those processes into a child cgroup, or run outside the container`,
    );
  }
}

/**
 * Makes the controller available in a new, empty cgroup and in its children. Enabling it for the children also
 * protects it, because the kernel then refuses to disable it in the parent.
 *
 * @throws The system error.
 */
export function enableCpu(folder: string, folders: CgroupFolders): void {
  const parentControl = join(dirname(folder), 'cgroup.subtree_control');
  let isMarked = false;
  for (let attempt = 1; ; attempt += 1) {
    if (!listsCpu(parentControl, folders)) {
      // The marker comes first, so that a crash cannot leave the change unrecorded.
      if (!isMarked) folders.make(folder + markerSuffix);
      isMarked = true;
      folders.write(parentControl, '+cpu');
    }
    try {
      return folders.write(join(folder, 'cgroup.subtree_control'), '+cpu');
    } catch (error) {
      // ENOENT means that another run has just ended and disabled the controller.
      if (codeOf(error) !== 'ENOENT' || attempt === maxAttempts) throw error;
    }
  }
}

/**
 * Disables the controller in `parent` if a run that has ended enabled it, and no other run still uses it. Every
 * run calls this after removing its cgroup, so the last one restores the parent.
 *
 * @throws The system error.
 */
export function restoreCpu(parent: string, folders: CgroupFolders): void {
  const children = folders.children(parent);
  const markers = children.filter(
    (name) => name.endsWith(markerSuffix) && !children.includes(name.slice(0, -markerSuffix.length)),
  );
  if (markers.length === 0) return;
  try {
    folders.write(join(parent, 'cgroup.subtree_control'), '-cpu');
  } catch (error) {
    if (codeOf(error) !== 'EBUSY') throw error;
    // The markers stay for another run, but not if another program has come to depend on the controller.
    const others = children.filter((name) => !name.startsWith('electorate-'));
    if (!others.some((name) => listsCpu(join(parent, name, 'cgroup.subtree_control'), folders))) return;
  }
  for (const name of markers) {
    try {
      folders.remove(join(parent, name));
    } catch (error) {
      // Another run that ends at the same time may have removed the marker.
      if (codeOf(error) !== 'ENOENT') throw error;
    }
  }
}

/** Only the machine's real root has no `cgroup.type`. The root of a cgroup namespace has one. */
export function typeOf(folder: string, folders: CgroupFolders): string {
  return readIfPresent(join(folder, 'cgroup.type'), folders) ?? 'root';
}

/** Whether a file with a list of controllers exists and has `cpu`. */
export function listsCpu(path: string, folders: CgroupFolders): boolean {
  return readIfPresent(path, folders)?.split(' ').includes('cpu') ?? false;
}

/** Returns the trimmed text of a file, or null if there is no such file. */
export function readIfPresent(path: string, folders: CgroupFolders): string | null {
  try {
    return folders.read(path).trim();
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return null;
    throw error;
  }
}
