/** Keeps the data folders that electorate creates out of `git add` and `npm pack`, because they hold the user's values. */
import { rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removePath } from '../../base/files/files.js';

/** The name is that of a system file, so a folder with nothing else counts as empty. */
export const ignoreFileName = '.gitignore';

/**
 * Makes git ignore everything in a folder that this process has just created.
 *
 * @throws The file system's error, after removing the folder. The next start would take it for one that the user made.
 */
export function ignoreNewFolder(folder: string): void {
  const file = join(folder, ignoreFileName);
  try {
    writeFileSync(file, '# This folder holds the data of electorate.\n*\n');
  } catch (error) {
    try {
      removePath(file);
      rmdirSync(folder);
    } catch {
      // Another process has begun to use the folder, or the disk has failed. The first error says more.
    }
    throw error;
  }
}
