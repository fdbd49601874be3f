/** Keeps a store usable for its service after root has run a command that writes to it. */
import { lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { isSystemFile } from '../../base/files/system-files.js';

/**
 * Gives root's files in the store at `path`, and the files `others`, to the store's owner. Does nothing unless the
 * process runs as root. Changing the process's user instead would fail below a folder that only root may enter,
 * such as the one that holds Docker's volumes.
 *
 * @throws {ElectorateError} `dataDirUnusable`
 */
export function restoreOwner(path: string, ...others: readonly string[]): void {
  if (process.geteuid?.() !== 0) return;
  try {
    // The folder may be a mount point that belongs to root. The node itself created `LOCK`.
    const owner = [path, join(path, 'LOCK')]
      .map((each) => statSync(each, { throwIfNoEntry: false }))
      .find((found) => found !== undefined && found.uid !== 0);
    if (owner === undefined) return;
    for (const file of [...filesIn(path), ...others]) {
      const found = lstatSync(file);
      // A link could lead to a file outside the store.
      const isInside = found.isDirectory() || (found.isFile() && found.nlink === 1);
      if (found.uid === 0 && isInside) lchownSync(file, owner.uid, owner.gid);
    }
  } catch (error) {
    throw new ElectorateError(
      'dataDirUnusable',
      `Cannot give the new files in ${path} to the owner of that folder: ${messageOf(error)}`,
      { details: { path }, cause: error },
    );
  }
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !isSystemFile(name))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      return entry.isDirectory() ? [path, ...filesIn(path)] : [path];
    });
}
