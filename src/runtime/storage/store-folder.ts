/** The files that the folder of a store may contain. */
import { chmodSync, readdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { isSystemFile } from '../../base/files/system-files.js';
import { openFailure } from './open-failure.js';
import { draftFolderName, makeStoreFolder } from './wal/create-log.js';
import { logFolderName } from './wal/segment.js';

/** The empty file that the holder of a store locks. */
export const lockFileName = 'LOCK';
/** A folder with any of these is a store, in one of its formats. */
export const storeMarks: readonly string[] = [logFolderName, lockFileName, 'CURRENT'];
const ownFiles = new Set([lockFileName, logFolderName, draftFolderName, 'snapshot', 'snapshot.new']);

/** Whether a file is part of a LevelDB database, which the releases up to 2.0.0 kept in every store. */
export function isLevelFile(name: string): boolean {
  return /^(?:CURRENT|LOG|LOG\.old|MANIFEST-\d+|\d+\.(?:log|ldb|sst|dbtmp))$/u.test(name);
}

/** Creates the folder of a store if it is missing, and makes it private. Throws as {@link listStore} does. */
export function openStoreFolder(path: string): void {
  makeStoreFolder(path);
  // The folder of another program keeps its mode.
  listStore(path);
  makePrivate(path);
}

/**
 * Lists the folder of a store, without the files that the system has left there.
 *
 * @throws {ElectorateError} `storeForeign` if it contains another file. File system errors are passed on.
 */
export function listStore(path: string): string[] {
  const names = readdirSync(path).filter((name) => !isSystemFile(name));
  const foreign = names.find((name) => !isLevelFile(name) && !ownFiles.has(name));
  if (foreign === undefined) return names;
  throw openFailure(
    'storeForeign',
    path,
    `\`${foreign}\` is not a file of an electorate store. Move it out of that folder, or choose another \`dataDir\``,
  );
}

/**
 * Closes a store to other users, because the data folder above it may be a volume that all of them can enter. If one
 * user owns both, the store admits the group that this user has admitted to the data folder, as for backups.
 */
function makePrivate(path: string): void {
  const store = statSync(path);
  const dataDir = statSync(dirname(path));
  const isGroupAdmitted = dataDir.uid === store.uid && (dataDir.mode & 0o007) === 0;
  const mode = (store.mode & 0o7700) | (isGroupAdmitted ? dataDir.mode & 0o070 : 0);
  if (mode === (store.mode & 0o7777)) return;
  try {
    chmodSync(path, mode);
  } catch {
    // Only the owner may change the mode, and some file systems have none. The store still works as it is.
  }
}
