/** Finds the clone's dependencies as Node.js does. In a workspace, some or all are installed above the clone. */
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

const manifest = new URL('../../../package.json', import.meta.url);

/** Returns the folder of an installed package, or a file in it, even one that the package does not export. */
export function packagePath(name: string, file = ''): string {
  const folders = createRequire(manifest).resolve.paths(name) ?? [];
  const home = folders.find((folder) => existsSync(join(folder, name, 'package.json')));
  if (home === undefined) throw new Error(`The package ${name} is not installed`);
  return join(home, name, file);
}

/** Makes the clone's dependencies available to the modules in another folder. */
export function linkPackages(folder: string): void {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(manifest, 'utf8'));
  for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
    const link = join(folder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(packagePath(name), link, 'junction');
  }
}
