/** Finds the file system of a folder, because a flush to a tmpfs costs nothing and says nothing about a disk. */
import { execFileSync } from 'node:child_process';
import { accessSync, constants, existsSync, readFileSync, realpathSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, resolve } from 'node:path';

/** The file system that held the logs of a measurement. */
export interface FileSystem {
  /** The name that the operating system gives it, such as `ext4`, `apfs` or `tmpfs`. */
  readonly type: string;
  /** Whether its files are kept in memory, so that a flush reaches no disk. */
  readonly inMemory: boolean;
}

const persistentTmpdir = '/var/tmp';

/** The magic numbers of statfs(2). They need no mount table, and also cover `devtmpfs` and `rootfs`. */
const memoryTypes: ReadonlyMap<number, string> = new Map([
  [0x01_02_19_94, 'tmpfs'],
  [0x85_84_58_f6, 'ramfs'],
]);

/** Returns the file system in which the folder is or would be created, or undefined if the system does not say. */
export function fileSystemOf(folder: string): FileSystem | undefined {
  try {
    let path = resolve(folder);
    while (!existsSync(path) && path !== dirname(path)) path = dirname(path);
    const type = memoryTypes.get(statfsSync(path).type);
    if (type !== undefined) return { type, inMemory: true };
    return findMount(readMountTable(), realpathSync(path));
  } catch {
    // Windows has no mount table, and a sandbox may hide it. The measurement is valid without the name.
    return undefined;
  }
}

/**
 * Returns the temporary folder for stores whose flushes are timed. Where the usual one is in memory, as on Debian 13 and
 * Fedora, that is `/var/tmp`, if it is writable and on a disk.
 */
export function diskTmpdir(): string {
  if (!isInMemory(tmpdir()) || isInMemory(persistentTmpdir)) return tmpdir();
  try {
    accessSync(persistentTmpdir, constants.W_OK);
    return persistentTmpdir;
  } catch {
    return tmpdir();
  }
}

function isInMemory(folder: string): boolean {
  return fileSystemOf(folder)?.inMemory === true;
}

function readMountTable(): string {
  if (process.platform !== 'darwin') return readFileSync('/proc/self/mounts', 'utf8');
  return execFileSync('/sbin/mount', { encoding: 'utf8', stdio: 'pipe', timeout: 5000 });
}

/**
 * Looks a path up in a mount table, which has the format of Linux's `/proc/mounts` or of `mount` on macOS.
 *
 * @param path An absolute path without symbolic links.
 */
export function findMount(table: string, path: string): FileSystem | undefined {
  const mounts = table.split('\n').flatMap((line) => {
    const [, device = '', escaped, type = ''] =
      /^(.+?) on (\/.*) \(([^,)]+)/u.exec(line) ?? /^(\S+) (\/\S*) (\S+)/u.exec(line) ?? [];
    if (escaped === undefined) return [];
    const folder = escaped.replaceAll(/\\([0-7]{3})/gu, (_, code: string) =>
      String.fromCodePoint(Number.parseInt(code, 8)),
    );
    return folder === '/' || `${path}/`.startsWith(`${folder}/`) ? [{ device, folder, type }] : [];
  });
  // Of several mounts on one folder, the last hides the others.
  const mount = mounts.toSorted((a, b) => a.folder.length - b.folder.length).at(-1);
  if (mount === undefined) return undefined;
  const { type, device } = mount;
  return { type, inMemory: type === 'tmpfs' || /^\/dev\/z?ram\d/u.test(device) };
}
