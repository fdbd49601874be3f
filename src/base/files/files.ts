/** Creates folders and writes files atomically and durably. */
import {
  closeSync,
  fsyncSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmdirSync,
  statSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { open, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { randomId } from '../real-random.js';
import { isAbsent } from './file-errors.js';

/** The environment variable that selects the temporary folder on this system. */
export const tmpdirVariable: string = process.platform === 'win32' ? 'TEMP' : 'TMPDIR';

/**
 * Windows refuses to rename or delete a file with these errors while a virus scanner, an indexer or a reader has
 * it open. The folders that Windows shares with other systems do too.
 */
const heldFileCodes = ['EPERM', 'EACCES', 'EBUSY'];
/**
 * The pauses between attempts on such a file: about 3 s in all on Windows. Elsewhere they add up to 0.3 s, because
 * these errors are usually permanent there, as for a file that is mounted into a container.
 */
const heldFilePausesMs = [
  1,
  2,
  5,
  10,
  20,
  50,
  ...Array<number>(process.platform === 'win32' ? 30 : 2).fill(100),
];
/** Unreadable folders, and many shared or FUSE file systems, cannot flush a folder. They are still usable. */
const noFolderFlushCodes = ['EACCES', 'EPERM', 'EINVAL', 'EBADF', 'EISDIR', 'ENOTSUP', 'ENOSYS'];
/** How exFAT, FAT and shared folders refuse a hard link. Windows reports `EISDIR` for an unsupported call. */
const noHardLinkCodes = ['EPERM', 'EACCES', 'ENOTSUP', 'ENOSYS', 'EINVAL', 'EISDIR', 'EXDEV', 'EMLINK'];

/**
 * Creates a folder and its missing parents. It avoids `mkdirSync` with `recursive`, which loops forever where
 * the system allows no new folders, as in /proc.
 *
 * @param mode Permissions of the folder itself. Parents get the default.
 * @returns Whether the folder was missing.
 */
export function makeFolder(path: string, mode = 0o777): boolean {
  const missing: string[] = [];
  // The root is its own parent, and on Windows it may be missing too.
  for (let folder = resolve(path); folder !== missing[0] && isAbsent(folder); folder = dirname(folder))
    missing.unshift(folder);
  for (const [at, folder] of missing.entries()) {
    // Another process may have created the folder since the check above.
    ignoreErrors(['EEXIST'], () => mkdirSync(folder, { mode: at === missing.length - 1 ? mode : 0o777 }));
    flushFolder(dirname(folder));
  }
  if (!statSync(path).isDirectory()) throw new Error('it is a file');
  return missing.length > 0;
}

/**
 * Replaces a file atomically: writes a temporary file, flushes it and renames it. The function is
 * synchronous, so a signal handler never sees a partial write. A power loss can restore the old file until
 * the folder is flushed.
 *
 * @param isNew If true, an existing file is left unchanged.
 */
export function putFile(
  path: string,
  pieces: Iterable<string>,
  { mode = 0o666, isNew = false }: { readonly mode?: number; readonly isNew?: boolean } = {},
): void {
  const draft = `${path}.${randomId()}.part`;
  try {
    const file = openSync(draft, 'wx', mode);
    try {
      for (const piece of pieces) writeFileSync(file, piece);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    if (isNew) publishUnlessPresent(draft, path);
    else replaceFile(draft, path);
  } finally {
    removePath(draft);
  }
}

function publishUnlessPresent(draft: string, path: string): void {
  try {
    // Unlike a rename, a hard link fails if the target exists.
    linkSync(draft, path);
  } catch (error) {
    if (!hasCode(error, ['EEXIST', ...noHardLinkCodes])) throw error;
    // Without hard links, two processes that come here at the same instant may both succeed.
    if (isAbsent(path)) replaceFile(draft, path);
  }
}

/**
 * The asynchronous form of {@link putFile} plus {@link flushFolder}, for threads that must not block on a
 * slow disk. It uses the thread pool. The file is durable when the promise resolves.
 *
 * @param signal Aborting it prevents the replacement. The promise then rejects, unless the file was already
 * replaced.
 * @param checkFolder Called once the temporary file exists, and throws to prevent the replacement. If the folder is
 * replaced after that call, the rename finds no temporary file.
 */
export async function putFileAsync(
  path: string,
  text: string,
  signal: AbortSignal,
  checkFolder?: () => void,
): Promise<void> {
  const draft = `${path}.${randomId()}.part`;
  // A rename that is queued in the thread pool cannot be cancelled, but it fails once the temporary file is
  // gone.
  const withdraw = (): void => ignoreErrors(['EROFS', 'EIO', ...heldFileCodes], () => removePath(draft));
  try {
    await writeFile(draft, text, { flag: 'wx', flush: true, signal });
    signal.throwIfAborted();
    checkFolder?.();
    signal.addEventListener('abort', withdraw);
    await replaceFileAsync(draft, path, signal);
  } finally {
    signal.removeEventListener('abort', withdraw);
    await rm(draft, { force: true });
  }
  if (process.platform === 'win32') return;
  try {
    await using folder = await open(dirname(path));
    await folder.sync();
  } catch (error) {
    if (!hasCode(error, noFolderFlushCodes)) throw error;
  }
}

async function replaceFileAsync(from: string, to: string, signal: AbortSignal): Promise<void> {
  for (const pauseMs of heldFilePausesMs) {
    try {
      return await rename(from, to);
    } catch (error) {
      if (!hasCode(error, heldFileCodes)) throw error;
    }
    await setTimeout(pauseMs, undefined, { signal });
  }
  await rename(from, to);
}

/** Renames a file or folder, replacing a file at `to`. Blocks and retries while either is held. */
export function replaceFile(from: string, to: string): void {
  retryWhileHeld(() => renameSync(from, to));
}

/** Deletes a file or a whole folder, if it exists. Blocks and retries while it is held. */
export function removePath(path: string): void {
  // A deleted file stays in its folder until its last reader has closed it.
  retryWhileHeld(() => removeTree(path), [...heldFileCodes, 'ENOTEMPTY']);
}

/** `rmSync` would report most failures without their code, such as `EBUSY`, `EROFS` and `ENAMETOOLONG`. */
function removeTree(path: string): void {
  ignoreErrors(['ENOENT'], () => {
    if (!lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) return unlinkSync(path);
    for (const name of readdirSync(path)) removeTree(join(path, name));
    rmdirSync(path);
  });
}

function retryWhileHeld(act: () => void, codes: readonly string[] = heldFileCodes): void {
  for (const pauseMs of heldFilePausesMs) {
    try {
      return act();
    } catch (error) {
      if (!hasCode(error, codes)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
  }
  act();
}

/** Writes all of `bytes` at an offset of an open file. A single system call may write only a part. */
export function writeAllAt(file: number, bytes: Uint8Array, offset: number): void {
  for (let done = 0; done < bytes.length;)
    done += writeSync(file, bytes, done, bytes.length - done, offset + done);
}

/** Flushes a folder, which makes the creation and renaming of its files durable. */
export function flushFolder(path: string): void {
  // Windows cannot open a folder for flushing, and does not need to.
  if (process.platform === 'win32') return;
  ignoreErrors(noFolderFlushCodes, () => {
    const folder = openSync(path, 'r');
    try {
      fsyncSync(folder);
    } finally {
      closeSync(folder);
    }
  });
}

/** Runs `act` and ignores errors with the given codes. */
function ignoreErrors(codes: readonly string[], act: () => void): void {
  try {
    act();
  } catch (error) {
    if (!hasCode(error, codes)) throw error;
  }
}

/** Whether an error of the file system has one of these codes. */
export function hasCode(error: unknown, codes: readonly string[]): boolean {
  return codes.includes(String((error as NodeJS.ErrnoException).code));
}
