/** The data folders that a command takes as its arguments. */
import { basename, resolve } from 'node:path';
import { isSystemFile } from '../base/files/system-files.js';
import { holdsIdentity } from '../runtime/data-dir/identity.js';
import { refuseOption } from '../base/options/option-table.js';

/** @throws {ElectorateError} `invalidOption` if a folder is named twice */
export function dataFoldersAmong(named: readonly string[]): readonly string[] {
  // A shell pattern such as `/volume/*` also matches `lost+found`.
  const others = named.filter((path) => !isSystemFile(basename(path)) || holdsIdentity(path));
  const paths = others.length === 0 ? named : others;
  if (new Set(paths.map((path) => resolve(path))).size < paths.length)
    refuseOption('folders', paths, 'to contain no duplicates');
  return paths;
}
