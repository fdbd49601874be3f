/** Lists, reads and hashes the inputs and outputs of a build. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';

/** The folders that are compiled. */
export const folders = ['src', 'workers', 'bench', 'tools', 'test'];

/** Hashes names and contents, because a copy or a checkout changes the modification times. */
export function digestOf(root, paths) {
  const hash = createHash('sha256');
  for (const file of filesOf(root, paths)) {
    const content = contentOf(`${root}/${file}`) ?? '';
    hash.update(`${file} ${content.length} `).update(content);
  }
  return hash;
}

/** Lists the files at or below these paths, relative to `root`. `test/joined` belongs to the runs of `npm test`. */
export function filesOf(root, paths) {
  return paths.flatMap((path) => {
    const stats = statSync(`${root}/${path}`, { throwIfNoEntry: false });
    if (stats === undefined || path === 'test/joined') return [];
    if (!stats.isDirectory()) return [path];
    return readdirSync(`${root}/${path}`, { withFileTypes: true })
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap((entry) =>
        entry.isFile() ? `${path}/${entry.name}` : filesOf(root, [`${path}/${entry.name}`]),
      );
  });
}

/** An editor or another build may remove a file at any time. */
export function contentOf(file) {
  try {
    return readFileSync(file);
  } catch (error) {
    if (error.code !== 'ENOENT') throw error;
  }
}
