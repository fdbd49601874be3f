/**
 * A build step that keeps the compiled modules that no entry point loads out of the package. Most of them are part of a
 * bundle. They stay in `dist` for the tests.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { bundledThreads } from './pack-threads.js';

/** Any string that may be a relative path, whether it is imported or starts a thread or process. */
const modulePath = /(?<=["'])[./][^"'\n]*\.js(?=["'])/gu;

export function ignoreUnusedModules(root: string, entries: readonly string[]): void {
  // Only a build without bundles starts these.
  const replaced = new Set(bundledThreads.map((name) => resolve(root, 'dist/workers', `${name}.js`)));
  const used = new Set(entries.map((entry) => resolve(root, entry)));
  // The loop also visits the files that it adds.
  for (const file of used)
    for (const path of readFileSync(file, 'utf8').match(modulePath) ?? []) {
      const target = join(dirname(file), path);
      if (existsSync(target) && !replaced.has(target)) used.add(target);
    }
  for (const folder of [resolve(root, 'dist/src'), resolve(root, 'dist/workers')]) {
    const unused = readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .map((name) => name.replaceAll('\\', '/'))
      // The pages read the browser's modules as text, by names that they compute.
      .filter((name) => name.endsWith('.js') && !name.includes('/browser/') && !used.has(join(folder, name)));
    writeFileSync(join(folder, '.npmignore'), unused.map((name) => `/${name}\n/${name}.map\n`).join(''));
  }
}
