/** Data folders that a released version has written. */
import { cpSync, readdirSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const data = fileURLToPath(new URL('../../../test/released/data/', import.meta.url));

/** The name of every stored data folder, such as `COMMIT/cluster`. */
export const releasedFolders: readonly string[] = readdirSync(data, { recursive: true, encoding: 'utf8' })
  .filter((name) => basename(name) === 'electorate.json')
  .map((name) => dirname(name).replaceAll(sep, '/'))
  .toSorted();

/** Copies a folder of `test/released/data`, and returns the path of the copy. */
export function copyReleased(name: string, to: string): string {
  cpSync(join(data, name), to, { recursive: true });
  return to;
}
