/** Decides whether `dist` is up to date, and replaces its files while commands are running from it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { installedVersions } from './dependencies.mjs';
import { contentOf, digestOf, filesOf, folders } from './files.mjs';
import { removePath, replaceFile } from './held-files.mjs';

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
  const built = contentOf(stamp)?.toString() ?? '';
  return built.startsWith(inputs) && built === inputs + digestOf('dist', outputs).digest('hex');
}

/** Moves a complete build into `dist`. A rename is atomic, so a reader never finds a file missing or half written. */
export function publish(staging, inputs) {
  writeFileSync(`${staging}/built`, inputs + digestOf(staging, outputs).digest('hex'));
  if (!existsSync('dist')) return replaceFile(staging, 'dist');
  const [before, after] = ['dist', staging].map((root) => new Set(filesOf(root, outputs)));
  const added = [...after].filter((file) => !before.has(file));
  const changed = [...after].filter(
    (file) => before.has(file) && !contentOf(`dist/${file}`)?.equals(readFileSync(`${staging}/${file}`)),
  );
  // A module arrives before the changed modules that import it, and leaves after them.
  for (const file of [...added, ...changed, 'built']) {
    mkdirSync(dirname(`dist/${file}`), { recursive: true });
    // Where names ignore case, this removes the old spelling of a renamed file.
    if (file !== 'built' && !before.has(file)) removePath(`dist/${file}`);
    replaceFile(`${staging}/${file}`, `dist/${file}`);
  }
  for (const file of filesOf('dist', outputs)) if (!after.has(file)) removePath(`dist/${file}`);
}
