/** Access to the cgroup file system, behind an interface so that tests can substitute a fake kernel. */
import {
  accessSync,
  constants,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

/** Each method throws the system error on failure. */
export interface CgroupFolders {
  make(folder: string): void;
  remove(folder: string): void;
  /** Returns the names of the cgroups directly below a cgroup. */
  children(folder: string): string[];
  read(path: string): string;
  /** Writes to an existing file. */
  write(path: string, text: string): void;
  /** Throws if this user may not write to the file. */
  checkWritable(path: string): void;
}

/** The real cgroup file system. */
export const systemFolders: CgroupFolders = {
  make: (folder) => mkdirSync(folder),
  remove: (folder) => rmdirSync(folder),
  children: (folder) =>
    readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : [])),
  read: (path) => readFileSync(path, 'latin1'),
  write: (path, text) => writeFileSync(path, text, { flag: 'r+' }),
  checkWritable: (path) => accessSync(path, constants.W_OK),
};

/**
 * Returns the PIDs in a cgroup.
 *
 * @throws The system error, for example if the cgroup does not exist.
 */
export function membersOf(folder: string, folders: CgroupFolders = systemFolders): number[] {
  const text = folders.read(join(folder, 'cgroup.procs')).trim();
  return text === '' ? [] : text.split('\n').map(Number);
}

/** Moves the processes of one cgroup into another, as far as they can be moved. */
export function moveMembers(from: string, to: string, folders: CgroupFolders): void {
  for (const pid of membersOf(from, folders)) {
    try {
      folders.write(join(to, 'cgroup.procs'), String(pid));
    } catch {
      // The process has probably exited. If it has not, the caller finds that the cgroup is not empty.
    }
  }
}

/** Returns the code of a system error, such as `ENOENT`. */
export function codeOf(error: unknown): unknown {
  return Error.isError(error) && 'code' in error ? error.code : undefined;
}
