/**
 * The file `wal/halted`, which keeps a diverged node halted through restarts. Its existence alone counts, so an empty
 * or damaged file halts the node too.
 */
import { closeSync, fsyncSync, lstatSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { flushFolder, hasCode, putFile } from '../../base/files/files.js';
import { isDivergence } from './parse-stored.js';
import type { Divergence, StoredState } from './store.js';
import { logFolderName } from './wal/segment.js';

/** Returns the path of the halt file of the store at `path`. */
export function haltFileOf(path: string): string {
  return join(path, logFolderName, 'halted');
}

/** Reads a halt file. Returns undefined if there is none, and throws if the file system cannot tell or denies access. */
export function readHaltFile(file: string): StoredState['divergence'] {
  if (lstatSync(file, { throwIfNoEntry: false }) === undefined) return undefined;
  try {
    const content: unknown = JSON.parse(readFileSync(file, 'utf8'));
    return isDivergence(content) ? content : 'unreadable';
  } catch (error) {
    // These errors are damage. Any other, such as a lack of permission, says nothing about the file.
    if ('syscall' in Object(error) && !hasCode(error, ['ENOENT', 'EISDIR', 'EIO'])) throw error;
    return 'unreadable';
  }
}

/**
 * Creates a halt file, or replaces it atomically. It is durable on return.
 *
 * @throws the file system's error if not even an empty file can be created, or if the old file remains
 */
export function writeHaltFile(file: string, divergence: Divergence): void {
  const text = `${JSON.stringify(divergence)}\n`;
  if (lstatSync(file, { throwIfNoEntry: false }) === undefined) createAtLeastEmpty(file, text);
  else putFile(file, [text]);
  flushFolder(dirname(file));
}

function createAtLeastEmpty(file: string, text: string): void {
  const descriptor = openSync(file, 'wx');
  try {
    writeFileSync(descriptor, text);
    fsyncSync(descriptor);
  } catch {
    // A full disk usually has room for an empty file, which is enough.
  } finally {
    closeSync(descriptor);
  }
}

/** Deletes a halt file, if it exists. The deletion is durable on return. */
export function deleteHaltFile(file: string): void {
  rmSync(file, { force: true });
  flushFolder(dirname(file));
}
