/** Says what a user can do where cgroups cannot be changed. Each remedy must be possible where it is printed. */
import { join } from 'node:path';
import type { Cgroup, Controller } from '../../../base/cpu/cgroup.js';
import { codeOf, type CgroupFolders } from './cgroup-folders.js';
import { readIfPresent, typeOf } from './cgroup-v2.js';

const inScope = '`systemd-run --user --scope -p Delegate=yes COMMAND`';

/** Returns the remedy for a system error, or null if none is known. */
export function remedyFor(
  error: unknown,
  controller: Controller,
  own: Cgroup,
  folders: CgroupFolders,
): string | null {
  const code = codeOf(error);
  if (code === 'EROFS')
    return 'The cgroup file system is read-only, as in most containers: run outside the container';
  if (code === 'EINVAL' && controller === 'cpu' && own.version === 1)
    return 'In cgroup v1, a quota cannot exceed the one around this command: use a smaller quota';
  if (code !== 'EACCES' && code !== 'EPERM') return null;
  if (own.version === 1) return 'Run as root';
  const delegated = delegatedControllers(own, folders);
  if (delegated === null) {
    const isContainer = typeOf(own.mount, folders) !== 'root';
    return isContainer
      ? 'Run as root, or outside the container'
      : `Run as root or, in a login session of systemd, with ${inScope}`;
  }
  // Freezing needs no controller in v2.
  if (controller === 'cpu' && !delegated.includes('cpu'))
    return 'systemd does not delegate the cpu controller to you. Run as root, or have root add `Delegate=cpu` under `[Service]` with `systemctl edit user@.service`, and reboot';
  return `Run as root, or in a cgroup that is delegated to you: ${inScope}`;
}

/** Returns the controllers of the user's own instance of systemd, or null if this session has none. */
function delegatedControllers({ folder }: Cgroup, folders: CgroupFolders): string[] | null {
  const [slice, uid] = /^.*user-(\d+)\.slice/u.exec(folder) ?? [];
  if (slice === undefined) return null;
  return readIfPresent(join(slice, `user@${uid}.service`, 'cgroup.controllers'), folders)?.split(' ') ?? null;
}
