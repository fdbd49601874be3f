/**
 * Locks a store's folder for one process. Node.js has no file locks, so the lock is an open LevelDB database in
 * that folder. A store in format 1 has its data in the same database.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { describeFileError, isAbsent } from '../../base/files/file-errors.js';
import { errnoOf } from '../../base/errno.js';
import { flushFolder, hasCode, removePath } from '../../base/files/files.js';
import { checkLevelFiles, hasNoRecords, isLevelDamage } from './format-1/level-files.js';
import { loadLevel } from './load-level.js';
import { openFailure } from './open-failure.js';
import { markOpenHere, unlessOpenHere } from './open-here.js';
import { levelFile, openStoreFolder } from './store-folder.js';
import { hasLog } from './wal/create-log.js';
import { logFolderName } from './wal/segment.js';

/** Buffers are small because one process may run many nodes. */
const levelOptions = { cacheSize: 64 * 1024, writeBufferSize: 256 * 1024, maxOpenFiles: 64 };

/**
 * Locks the store at `path` until the returned database is closed. Creates the folder if it is missing.
 *
 * @param founded Whether the store existed before.
 * @throws {ElectorateError} `storeLocked`, `storeForeign`, `storeLost` or `dataDirUnusable`
 */
export async function lockStore(path: string, founded: boolean): Promise<ClassicLevel> {
  const Level = await loadLevel();
  try {
    const names = openStoreFolder(path);
    if (!names.includes(logFolderName)) checkLevelFiles(path, names, founded);
    const level = await unlessOpenHere(path, () => openLevel(Level, path, founded));
    if (level === null) throw openFailure('storeLocked', path, 'it is already open in this process');
    return level;
  } catch (error) {
    throw error instanceof ElectorateError ? error : openError(path, error);
  }
}

async function openLevel(Level: typeof ClassicLevel, path: string, founded: boolean): Promise<ClassicLevel> {
  // With `createIfMissing`, classic-level first creates the folder, in two more jobs of the thread pool.
  const createIfMissing = isAbsent(join(path, 'CURRENT'));
  const level = new Level(path, { ...levelOptions, createIfMissing });
  try {
    await level.open();
    // Beside a log, an interrupted conversion may have left tables. LevelDB notices their damage only in a read.
    if (hasLog(path) && readdirSync(path).some(isTable)) await level.keys().all();
  } catch (error) {
    await level.close();
    const isUnreadable =
      hasLog(path) && hasCode(reasonOf(error), ['LEVEL_IO_ERROR']) && errnoOf(error) === 'EIO';
    if (!isUnreadable && !isLevelDamage(reasonOf(error))) throw error;
    // A corrupt database is replaced if it holds no data: beside a write-ahead log, or after a power loss during
    // its creation. The file `LOCK` stays, because another process may have locked it by now.
    const names = openStoreFolder(path);
    if (!hasLog(path) && (founded || !hasNoRecords(path, names))) throw error;
    // A killed migration may have left the log's name unflushed.
    flushFolder(path);
    for (const name of names) if (levelFile.test(name) && name !== 'LOCK') removePath(join(path, name));
    await level.open({ createIfMissing: true });
  }
  try {
    level.once('closed', markOpenHere(path));
  } catch (error) {
    await level.close();
    throw error;
  }
  return level;
}

function isTable(name: string): boolean {
  return /^\d+\.(?:ldb|sst)$/u.test(name);
}

/** The real reason for an error of LevelDB is in its `cause`. */
function reasonOf(error: unknown): unknown {
  return error instanceof Error && error.cause instanceof Error ? error.cause : error;
}

/** Converts an error of the file system or of LevelDB. */
function openError(path: string, error: unknown): ElectorateError {
  const reason = reasonOf(error);
  const why = messageOf(reason);
  if (isLevelDamage(reason)) return openFailure('storeLost', path, why, error);
  if (!hasCode(reason, ['LEVEL_LOCKED']))
    return openFailure('dataDirUnusable', path, describeFileError(reason, path), error);
  // LevelDB uses that code for every failure of the lock.
  if (['ENOLCK', 'ENOTSUP', 'ENOSYS'].includes(errnoOf(reason) ?? '')) {
    const remedy = 'Use a folder on a local disk';
    return openFailure('dataDirUnusable', path, `its file system has no locks (${why}). ${remedy}`, error);
  }
  return openFailure('storeLocked', path, 'another process or thread has it open', error);
}
