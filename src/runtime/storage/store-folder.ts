/** The files that the folder of a store may contain. */
import { readdirSync } from 'node:fs';
import { isSystemFile } from '../../base/files/system-files.js';
import { openFailure } from './open-failure.js';
import { draftFolderName, makeStoreFolder } from './wal/create-log.js';
import { logFolderName } from './wal/segment.js';

/** Matches the names of LevelDB's files. */
export const levelFile: RegExp = /^(?:CURRENT|LOCK|LOG|LOG\.old|MANIFEST-\d+|\d+\.(?:log|ldb|sst|dbtmp))$/u;
const otherFiles = new Set([logFolderName, draftFolderName, 'snapshot', 'snapshot.new']);

/**
 * Creates the folder of a store if it is missing, and lists it without the files that the system has left there.
 *
 * @throws {ElectorateError} `storeForeign` if it contains another file. File system errors are passed on.
 */
export function openStoreFolder(path: string): string[] {
  makeStoreFolder(path);
  const names = readdirSync(path).filter((name) => !isSystemFile(name));
  const foreign = names.find((name) => !levelFile.test(name) && !otherFiles.has(name));
  if (foreign === undefined) return names;
  throw openFailure(
    'storeForeign',
    path,
    `\`${foreign}\` is not a file of an electorate store. Move it out of that folder, or choose another \`dataDir\``,
  );
}
