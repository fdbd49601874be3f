/** Notices that an open segment is no longer at its path. Writes to it still succeed, but no start will read them. */
import { fstatSync, statSync } from 'node:fs';
import { hasCode } from '../../../base/files/files.js';
import { noOlderCopy } from '../store.js';

/** The numbers that identify a file. A volume that is mounted over the folder may repeat the inode number. */
const numbers = ['ino', 'dev'] as const;

type Comparison = Partial<Record<(typeof numbers)[number], 'same' | 'other'>>;

/**
 * Returns a check that gives the loss and its remedy as text, or null. Call this when the file has just been opened.
 * The check opens no descriptor, and an error of the file system does not count as a loss.
 */
export function lossCheckOf(file: number, path: string): () => string | null {
  const atOpen = compare(file, path);
  // Some file systems report 0 for every file, and others make up a number for each call.
  const reliable = numbers.filter((name) => atOpen?.[name] === 'same');
  return () => {
    const found = compare(file, path);
    if (found !== null && reliable.every((name) => found[name] !== 'other')) return null;
    return `${path} was ${found === null ? 'deleted' : 'replaced'} while its node was running. ${noOlderCopy}`;
  };
}

/** Compares the known numbers of the open file with those of the file at `path`. Returns null if there is none. */
function compare(file: number, path: string): Comparison | null {
  try {
    const named = statSync(path, { bigint: true });
    const open = fstatSync(file, { bigint: true });
    const known = numbers.filter((name) => named[name] !== 0n && open[name] !== 0n);
    return Object.fromEntries(known.map((name) => [name, named[name] === open[name] ? 'same' : 'other']));
  } catch (error) {
    return hasCode(error, ['ENOENT', 'ENOTDIR']) ? null : {};
  }
}
