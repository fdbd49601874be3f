/** Tells a file that is absent from one that cannot be reached, and explains the latter. */
import { readlinkSync, statSync, type Stats } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { errnoOf, isShortage } from '../errno.js';
import { messageOf } from '../errors.js';

/** The owner and mode of a file do not explain these errors. */
const unrelatedErrnos = new Set(['ENOENT', 'ENOSPC', 'EDQUOT']);

/**
 * Whether the system says that nothing is at `path`. Unlike `!existsSync`, this is false after any other error, such
 * as `EACCES`. The caller then goes on to use the path, which reports that error.
 */
export function isAbsent(path: string): boolean {
  try {
    statSync(path);
    return false;
  } catch (error) {
    return errnoOf(error) === 'ENOENT';
  }
}

/**
 * Returns the message of an error of the file system, with the owner and mode of the file that it concerns.
 * Any other error keeps its message.
 *
 * @param fallback The path to describe if the error has none, as after a call on a descriptor.
 */
export function describeFileError(error: unknown, fallback?: string): string {
  const message = messageOf(error);
  const errno = errnoOf(error);
  if (errno === null || isShortage(errno) || unrelatedErrnos.has(errno)) return message;
  const path = pathOf(error) ?? fallback;
  // Windows has neither owners nor modes of this kind.
  const user = process.geteuid?.();
  if (path === undefined || user === undefined) return message;
  const found = nearestReachable(resolve(path));
  if (found === null) return message;
  const { uid, gid, mode } = found.stats;
  const octal = (mode & 0o7777).toString(8).padStart(4, '0');
  const facts = `${message}. ${found.path} belongs to user ${uid} and group ${gid}, and has mode ${octal}`;
  if (errno !== 'EACCES' && errno !== 'EPERM') return facts;
  return `${facts}. This process runs as user ${user}: give that user the whole data folder with \`chown -R ${user}\`, or correct the mode`;
}

function pathOf(error: unknown): string | undefined {
  const { path, syscall = '' } = Object(error) as NodeJS.ErrnoException;
  if (path === undefined) return undefined;
  // These calls need permission for the folder, and none for the file.
  return ['rename', 'unlink', 'rmdir'].includes(syscall) ? dirname(path) : path;
}

/** Returns the file itself, or else the last folder on the way to it, which is the one that denies access. */
function nearestReachable(path: string): { readonly path: string; readonly stats: Stats } | null {
  try {
    return { path, stats: statSync(path) };
  } catch (error) {
    const target = errnoOf(error) === 'ELOOP' ? null : linkTarget(path);
    const next = target ?? dirname(path);
    return next === path ? null : nearestReachable(next);
  }
}

function linkTarget(path: string): string | null {
  try {
    return resolve(dirname(path), readlinkSync(path));
  } catch {
    // The path is no link, or is in a folder that is closed.
    return null;
  }
}
