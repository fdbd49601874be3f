/** Notices that an open segment is no longer at its path. Writes to it still succeed, but no start will read them. */
import { fstatSync, statSync } from 'node:fs';
import { hasCode } from '../../../base/files/files.js';
import { noOlderCopy } from '../store.js';

/**
 * Returns a check that gives the loss and its remedy as text, or null. Call this when the file has just been opened.
 * The check opens no descriptor, and an error of the file system does not count as a loss.
 */
export function lossCheckOf(file: number, path: string): () => string | null {
  // Some file systems give every file the inode number 0, and others make up a number for each call.
  const hasInodes = compare(file, path) === 'same';
  return () => {
    const found = compare(file, path);
    const what = found === 'missing' ? 'deleted' : found === 'other' && hasInodes ? 'replaced' : null;
    return what === null ? null : `${path} was ${what} while its node was running. ${noOlderCopy}`;
  };
}

function compare(file: number, path: string): 'same' | 'other' | 'missing' | 'unknown' {
  try {
    const named = statSync(path, { bigint: true }).ino;
    const open = fstatSync(file, { bigint: true }).ino;
    if (named === 0n || open === 0n) return 'unknown';
    return named === open ? 'same' : 'other';
  } catch (error) {
    return hasCode(error, ['ENOENT', 'ENOTDIR']) ? 'missing' : 'unknown';
  }
}
