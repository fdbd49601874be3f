/** The data folders of an experiment. Each cluster gets a new subfolder of the option `dataDir`. */
import { randomBytes } from 'node:crypto';
import { lstatSync, mkdtempSync, rmdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { messageOf } from '../../base/errors.js';
import { refuseOption } from '../../options/option-table.js';

/** Names a subfolder that no other cluster has used. The names sort by time, and the cluster creates the folder. */
export function freshSubfolder(dataDir: string): string {
  const time = new Date().toISOString().replaceAll(/[-:.]/gu, '');
  return join(dataDir, `cluster-${time}-${randomBytes(4).toString('hex')}`);
}

/**
 * Checks that subfolders can be created in `dataDir`, which need not exist yet. Leaves nothing behind.
 * @throws {ElectorateError} `invalidOption`
 */
export function checkDataDir(dataDir: string): void {
  try {
    let folder = resolve(dataDir);
    while (folder !== dirname(folder) && lstatSync(folder, { throwIfNoEntry: false }) === undefined)
      folder = dirname(folder);
    // Permissions do not tell: root passes their check even where the file system allows no new folder.
    rmdirSync(mkdtempSync(join(folder, '.electorate-')));
  } catch (error) {
    const [reason] = messageOf(error).split(',');
    refuseOption('dataDir', dataDir, `to be a folder in which subfolders can be created (${reason})`);
  }
}
