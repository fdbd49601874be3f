/**
 * Finds out what an output path stands for. A file can be replaced, and written more than once. A pipe, a device
 * or a descriptor that the shell has opened takes one document, and nothing else may be written to it.
 */
import { fstatSync, readlinkSync, realpathSync, statSync, type BigIntStats, type Stats } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

export type Destination =
  /** A regular file or a folder, which may not exist yet. Its `path` contains no symbolic link. */
  | { readonly type: 'file'; readonly path: string }
  /** A named pipe or a device. */
  | { readonly type: 'special'; readonly path: string }
  /** An inherited descriptor. Opening its path again would lose the position that `>` or `>>` gave it. */
  | { readonly type: 'descriptor'; readonly fd: number };

/** The limit of Linux. A longer chain of links is a loop, which fails when the file is opened. */
const maxLinks = 40;

/** @param given An absolute path, or `-` for stdout. */
export function destinationOf(given: string): Destination {
  if (given === '-') return { type: 'descriptor', fd: 1 };
  let path = given;
  // Links are followed one by one, because `realpath` fails on a dangling link and looks through /dev/fd/N.
  for (let links = 0; links < maxLinks; links += 1) {
    const folder = attempt(() => realpathSync(dirname(path))) ?? dirname(path);
    path = join(folder, basename(path));
    const fd = descriptorNamed(path);
    if (fd !== undefined) return { type: 'descriptor', fd };
    const target = attempt(() => readlinkSync(path));
    if (target === undefined) break;
    path = resolve(folder, target);
  }
  const stats = attempt(() => statSync(path, { bigint: true }));
  // In `--json out > out`, the shell has already opened the file.
  const fd = [1, 2].find((each) => isOpenAs(each, stats));
  if (fd !== undefined) return { type: 'descriptor', fd };
  return { type: stats === undefined || stats.isFile() || stats.isDirectory() ? 'file' : 'special', path };
}

/**
 * Returns a text that is equal for two outputs that would end up in the same place, or null for a device, such
 * as /dev/null, which can take several.
 */
export function identityOf(path: string): string | null {
  const destination = destinationOf(path);
  const stats = statsOf(destination);
  if (stats?.isCharacterDevice() === true) return null;
  return stats === undefined || stats.ino === 0n ? JSON.stringify(destination) : `${stats.dev}:${stats.ino}`;
}

/**
 * Reserves stdout and stderr for the documents that go there, for the rest of the process. Whatever else is
 * printed to a reserved stream goes to the other one, or nowhere if both are reserved. The streams themselves are
 * changed, because a user's state machine or adapter may print too.
 *
 * @param paths The command's outputs. Null stands for one that is not written.
 * @returns The stream for the text report.
 */
export function reserveStreams(...paths: readonly (string | null)[]): NodeJS.WriteStream {
  const destinations = paths.flatMap((path) => (path === null ? [] : [destinationOf(path)]));
  const isReserved = (fd: number): boolean =>
    destinations.some(
      (each) => each.type === 'descriptor' && (each.fd === fd || isOpenAs(fd, statsOf(each))),
    );
  const streams = [process.stdout, process.stderr];
  const free = streams.find(({ fd }) => !isReserved(fd));
  for (const stream of streams.filter(({ fd }) => isReserved(fd))) {
    stream.write = (text: string | Uint8Array, ...rest: unknown[]): boolean => {
      free?.write(text);
      const done = rest.at(-1);
      if (typeof done === 'function') process.nextTick(done);
      return true;
    };
  }
  return free ?? process.stdout;
}

function descriptorNamed(path: string): number | undefined {
  const standard = ['/dev/stdin', '/dev/stdout', '/dev/stderr'].indexOf(path);
  if (standard !== -1) return standard;
  const [, fd] = new RegExp(`^/(?:dev|proc/${process.pid})/fd/(\\d{1,9})$`, 'u').exec(path) ?? [];
  return fd === undefined ? undefined : Number(fd);
}

/** Whether the descriptor refers to this file or pipe. Sharing a terminal or /dev/null does no harm. */
function isOpenAs(fd: number, stats: BigIntStats | undefined): boolean {
  // Windows gives every pipe the inode number 0.
  if (stats === undefined || stats.isCharacterDevice() || stats.ino === 0n) return false;
  const open = statsOf({ type: 'descriptor', fd });
  return open?.dev === stats.dev && open.ino === stats.ino;
}

function statsOf(destination: Destination): BigIntStats | undefined {
  return attempt(() =>
    destination.type === 'descriptor'
      ? fstatSync(destination.fd, { bigint: true })
      : statSync(destination.path, { bigint: true }),
  );
}

/** Returns the result of a system call, or undefined if it fails. */
export function attempt<T>(call: () => T): T | undefined {
  try {
    return call();
  } catch {
    return undefined;
  }
}

/** Whether an output is a file, which a later write replaces. Any other output must be written only once. */
export function isFile(path: string): boolean {
  return destinationOf(path).type === 'file';
}

export function statOf(path: string): Stats | undefined {
  return attempt(() => statSync(path));
}
