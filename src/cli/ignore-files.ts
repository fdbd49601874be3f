/** Keeps files out of `git add` and `npm pack`. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Lists these files of a folder in its ignore files, and hides no other file.
 *
 * @param names File names without a wildcard or a space.
 * @throws The file system's error.
 */
export function ignoreFiles(folder: string, names: readonly string[]): void {
  // The slash limits a pattern to this folder.
  const patterns = names.map((name) => `/${name}`);
  appendMissing(join(folder, '.gitignore'), patterns);
  // npm reads `.gitignore` only in a folder without `.npmignore`, so a new one would expose what the former hides.
  const npmIgnore = join(folder, '.npmignore');
  if (existsSync(npmIgnore)) appendMissing(npmIgnore, patterns);
}

function appendMissing(path: string, patterns: readonly string[]): void {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const lines = text.split(/\r?\n/u);
  const missing = patterns.filter((pattern) => !lines.includes(pattern));
  if (missing.length === 0) return;
  const lineBreak = lines.at(-1) === '' ? '' : '\n';
  appendFileSync(path, `${lineBreak}${missing.join('\n')}\n`);
}
