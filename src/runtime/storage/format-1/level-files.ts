/** Checks the files of a store in format 1 before LevelDB opens them, because LevelDB would hide a loss. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../base/errors.js';
import { hasCode } from '../../../base/files/files.js';
import { openFailure } from '../open-failure.js';
import { findDamage } from './journal.js';

/**
 * @param names The files in the store's folder.
 * @param founded Whether the store existed before.
 * @throws {ElectorateError} `storeLost` if a file is missing, or the journal is corrupt
 */
export function checkLevelFiles(path: string, names: readonly string[], founded: boolean): void {
  const journals = names.filter((name) => name.endsWith('.log'));
  const hasTables = names.some((name) => name.endsWith('.ldb'));
  const isCreated = names.includes('CURRENT');
  if (!isCreated && (journals.length > 0 || hasTables)) {
    throw openFailure('storeLost', path, 'its file `CURRENT` is missing');
  }
  // Without its journal, LevelDB would start a new one and silently lose writes. The journal may be missing only
  // if the process ended while it was creating the store.
  if (isCreated && journals.length === 0 && (founded || hasTables)) {
    throw openFailure('storeLost', path, 'its journal is missing');
  }
  for (const name of journals) {
    const at = findDamage(readFileSync(join(path, name)));
    if (at !== null) throw openFailure('storeLost', path, `\`${name}\` is damaged at byte ${at}`);
  }
}

/**
 * What the system says, on POSIX and on Windows, if a file is missing or a damaged `CURRENT` names no file. LevelDB
 * provides only the text.
 */
const missingFile =
  /No such file or directory|(?:Is|Not) a directory|File name too long|cannot find the (?:file|path)|syntax is incorrect|File not found/iu;

/** LevelDB maps a table into memory, and reports a read beyond its end like this. */
const truncatedTable = /\.(?:ldb|sst): Invalid argument/u;

/** Whether an error of LevelDB shows that a file is corrupt or missing. A lack of descriptors or space does not. */
export function isLevelDamage(error: unknown): boolean {
  return (
    hasCode(error, ['LEVEL_CORRUPTION']) ||
    (hasCode(error, ['LEVEL_IO_ERROR']) &&
      [missingFile, truncatedTable].some((text) => text.test(messageOf(error))))
  );
}

/** Whether nothing was ever written to the LevelDB database that has these files. */
export function hasNoRecords(path: string, names: readonly string[]): boolean {
  const files = names.filter((name) => /\.(?:log|ldb|sst)$/u.test(name));
  return files.every((name) => statSync(join(path, name)).size === 0);
}
