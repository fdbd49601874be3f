/** Results and recordings that a released version has written. */
import { readdirSync, readFileSync } from 'node:fs';
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The name of every stored result and recording, such as `COMMIT/stress.json`. */
export const releasedFiles: readonly string[] = readdirSync(releasedFile(''), {
  recursive: true,
  encoding: 'utf8',
})
  .filter((name) => name.includes('.') && !name.endsWith('README.md'))
  .map((name) => name.replaceAll(sep, '/'))
  .toSorted();

/** The names of the results of `bench` and `stress`. */
export const releasedResults: readonly string[] = releasedFiles.filter((name) =>
  /(?:bench-\w+|stress)\.json$/u.test(name),
);

export function releasedFile(name: string): string {
  return fileURLToPath(new URL(`../../../test/released/results/${name}`, import.meta.url));
}

export function readReleased(name: string): string {
  return readFileSync(releasedFile(name), 'utf8');
}
