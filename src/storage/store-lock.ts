/**
 * Locks a store's folder for one process. Node.js has no file locks, so the lock is an open LevelDB database in
 * that folder. Format 1 kept its data in the same database, so the lock also excludes earlier releases.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { ElectorateError, messageOf } from '../base/errors.js';
import { isSystemFile } from '../base/system-files.js';
import { checkLevelFiles, hasNoRecords } from './format-1/level-files.js';
import { openFailure } from './open-failure.js';
import { unlessOpenHere } from './open-here.js';
import { draftFolderName, hasLog, makeStoreFolder } from './wal/create-log.js';
import { logFolderName } from './wal/segment.js';

/** Buffers are small because one process may run many nodes. */
const levelOptions = { cacheSize: 64 * 1024, writeBufferSize: 256 * 1024, maxOpenFiles: 64 };
const levelFile = /^(?:CURRENT|LOCK|LOG|LOG\.old|MANIFEST-\d+|\d+\.(?:log|ldb|sst|dbtmp))$/u;
const otherFiles = new Set([logFolderName, draftFolderName, 'snapshot', 'snapshot.new']);

/**
 * Locks the store at `path` until the returned database is closed. Creates the folder if it is missing.
 *
 * @param founded Whether the store existed before.
 * @throws {ElectorateError} `storeLocked`, `storeForeign`, `storeLost` or `dataDirUnusable`
 */
export async function lockStore(path: string, founded: boolean): Promise<ClassicLevel> {
  try {
    const names = listOrCreate(path);
    const foreign = names.find((name) => !levelFile.test(name) && !otherFiles.has(name));
    if (foreign !== undefined)
      throw openFailure('storeForeign', path, `\`${foreign}\` is not a file of an electorate store`);
    if (!names.includes(logFolderName)) checkLevelFiles(path, names, founded);
    const level = await unlessOpenHere(path, () => openLevel(path, founded));
    if (level === null) throw openFailure('storeLocked', path, 'it is already open in this process');
    return level;
  } catch (error) {
    throw error instanceof ElectorateError ? error : openError(path, error);
  }
}

/** Lists the folder without the files that the system has left there. */
function listOrCreate(path: string): string[] {
  makeStoreFolder(path);
  return readdirSync(path).filter((name) => !isSystemFile(name));
}

async function openLevel(path: string, founded: boolean): Promise<ClassicLevel> {
  // With `createIfMissing`, classic-level first creates the folder, in two more jobs of the thread pool.
  const createIfMissing = !existsSync(join(path, 'CURRENT'));
  const level = new ClassicLevel(path, { ...levelOptions, createIfMissing });
  try {
    await level.open();
  } catch (error) {
    if (openError(path, error).code !== 'storeLost') throw error;
    // A corrupt database is replaced if it holds no data: beside a write-ahead log, or after a power loss during
    // its creation. The file `LOCK` stays, because another process may have locked it by now.
    const names = listOrCreate(path);
    if (!hasLog(path) && (founded || !hasNoRecords(path, names))) throw error;
    for (const name of names)
      if (levelFile.test(name) && name !== 'LOCK') rmSync(join(path, name), { force: true });
    await level.open({ createIfMissing: true });
  }
  return level;
}

/** Converts an error of the file system, or of LevelDB, whose real reason is in its `cause`. */
function openError(path: string, error: unknown): ElectorateError {
  const reason = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const { code } = reason as { readonly code?: unknown };
  if (code === 'LEVEL_LOCKED')
    return openFailure('storeLocked', path, 'another process or thread has it open', error);
  const isMissing = code === 'LEVEL_IO_ERROR' && messageOf(reason).endsWith('No such file or directory');
  const isLost = code === 'LEVEL_CORRUPTION' || isMissing;
  return openFailure(isLost ? 'storeLost' : 'dataDirUnusable', path, messageOf(reason), error);
}
