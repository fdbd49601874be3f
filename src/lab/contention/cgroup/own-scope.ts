/**
 * Makes room for quotas inside a systemd scope that exists only for this command, as with `systemd-run --scope`.
 * Killing the scope also kills the watchdog, so cgroups beside it would remain. Inside it, systemd removes them.
 */
import { basename, dirname, join } from 'node:path';
import { isInOwnJob } from '../../../base/process/process-tree.js';
import type { Cgroup } from '../../../base/cpu/cgroup.js';
import { membersOf, moveMembers, type CgroupFolders } from './cgroup-folders.js';
import { listsCpu, typeOf } from './cgroup-v2.js';

/** The scope's processes wait in this child, because a cgroup with processes cannot give its children a quota. */
const leafName = 'electorate-command';

/** Returns the child that the scope's processes must move to, or null if this is no scope of the command's own. */
export function leafOfOwnScope({ folder }: Cgroup, folders: CgroupFolders): string | null {
  const isOwn =
    folder.endsWith('.scope') &&
    typeOf(folder, folders) === 'domain' &&
    listsCpu(join(folder, 'cgroup.controllers'), folders) &&
    membersOf(folder, folders).every(isInOwnJob);
  return isOwn ? join(folder, leafName) : null;
}

/** @throws The system error, or an error if a process stays in the scope. */
export function vacateScope(leaf: string, folders: CgroupFolders): void {
  const scope = dirname(leaf);
  if (!folders.children(scope).includes(leafName)) folders.make(leaf);
  moveMembers(scope, leaf, folders);
  // A process may have started a child during the first pass.
  moveMembers(scope, leaf, folders);
  if (membersOf(scope, folders).length > 0) throw new Error(`a process cannot be moved out of ${scope}`);
}

/**
 * Undoes {@link vacateScope} once the last temporary cgroup is gone.
 * @param home The cgroup of the command, before or after the move.
 */
export function restoreScope(home: string, folders: CgroupFolders): void {
  const scope = basename(home) === leafName ? dirname(home) : home;
  const leaf = join(scope, leafName);
  try {
    if (folders.children(scope).join() !== leafName || folders.children(leaf).length > 0) return;
    moveMembers(leaf, scope, folders);
    folders.remove(leaf);
  } catch {
    // systemd removes the leaf together with the scope, when the command exits.
  }
}
