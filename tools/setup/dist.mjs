/** Decides whether `dist` is up to date, and replaces its files while commands are running from it. */
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { installedVersions } from './dependencies.mjs';

const folders = ['src', 'workers', 'bench', 'tools', 'test'];
const sources = ['package.json', 'package-lock.json', 'tsconfig.json', ...folders];
const outputs = ['notices.md', ...folders];
/** Holds the digests of the inputs and outputs of the last complete build. */
const stamp = 'dist/built';

/** Returns a digest of the sources and of the installed packages, some of which are bundled. */
export function digestOfInputs() {
  return digestOf('.', sources).update(installedVersions()).digest('hex');
}

/** Returns whether `dist` is the complete, unchanged build of the inputs with this digest. */
export function isBuiltFrom(inputs) {
  return contentOf(stamp)?.toString() === inputs + digestOf('dist', outputs).digest('hex');
}

/** Moves a complete build into `dist`. A rename is atomic, so a reader never finds a file missing or half written. */
export function publish(staging, inputs) {
  writeFileSync(`${staging}/built`, inputs + digestOf(staging, outputs).digest('hex'));
  if (!existsSync('dist')) return renameSync(staging, 'dist');
  // `ava.config.mjs` takes the time of this file, whose text never changes, for that of the bundles.
  const marker = 'dist/workers/bundled/package.json';
  if (existsSync(marker)) utimesSync(marker, new Date(), new Date());

  const [before, after] = ['dist', staging].map((root) => new Set(filesOf(root, outputs)));
  const added = [...after].filter((file) => !before.has(file));
  const changed = [...after].filter(
    (file) => before.has(file) && !contentOf(`dist/${file}`)?.equals(readFileSync(`${staging}/${file}`)),
  );
  // A module arrives before the changed modules that import it, and leaves after them.
  for (const file of [...added, ...changed, 'built']) {
    mkdirSync(dirname(`dist/${file}`), { recursive: true });
    // Where names ignore case, this removes the old spelling of a renamed file.
    if (file !== 'built' && !before.has(file)) rmSync(`dist/${file}`, { force: true });
    renameSync(`${staging}/${file}`, `dist/${file}`);
  }
  for (const file of filesOf('dist', outputs)) if (!after.has(file)) rmSync(`dist/${file}`);
}

/** Hashes names and contents, because a copy or a checkout changes the modification times. */
function digestOf(root, paths) {
  const hash = createHash('sha256');
  for (const file of filesOf(root, paths)) {
    const content = contentOf(`${root}/${file}`) ?? '';
    hash.update(`${file} ${content.length} `).update(content);
  }
  return hash;
}

/** Lists the files at or below these paths, relative to `root`. `test/joined` belongs to the runs of `npm test`. */
function filesOf(root, paths) {
  return paths.flatMap((path) => {
    const stats = statSync(`${root}/${path}`, { throwIfNoEntry: false });
    if (stats === undefined || path === 'test/joined') return [];
    if (!stats.isDirectory()) return [path];
    const children = readdirSync(`${root}/${path}`).map((name) => `${path}/${name}`);
    return filesOf(root, children.toSorted());
  });
}

/** An editor or another build may remove a file at any time. */
function contentOf(file) {
  try {
    return readFileSync(file);
  } catch (error) {
    if (error.code !== 'ENOENT') throw error;
  }
}
