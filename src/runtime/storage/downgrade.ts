/** Converts a stopped store back to format 1, for a rollback to a release that predates the write-ahead log. */
import { ElectorateError, messageOf } from '../../base/errors.js';
import { replaceContent } from './format-1/level-records.js';
import { openFailure } from './open-failure.js';
import { lockStore } from './store-lock.js';
import { hasLog, removeLog } from './wal/create-log.js';
import { readLog } from './wal/read-log.js';

/**
 * Copies the log into LevelDB and then removes it. The log counts until it is gone, so the conversion may be
 * killed at any step and repeated. Resolves with false if the store was in format 1 already.
 *
 * @throws {ElectorateError} `storeLocked`, `storeForeign`, `storeLost` or `dataDirUnusable`
 */
export async function downgradeStore(path: string): Promise<boolean> {
  await using lock = await lockStore(path, true);
  try {
    const isMigrated = hasLog(path);
    if (isMigrated) {
      const { entries, tail } = readLog(path);
      await replaceContent(lock, { ...tail.summary, entries });
    }
    removeLog(path);
    return isMigrated;
  } catch (error) {
    throw error instanceof ElectorateError
      ? error
      : openFailure('dataDirUnusable', path, messageOf(error), error);
  }
}
