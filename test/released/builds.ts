/** The builds of releases. All test files share them, and later runs reuse them. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { childProgramsOf, type Release } from './releases.js';
import { history } from './sources.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const builder = fileURLToPath(new URL('build-releases.js', import.meta.url));

/** Declares the hook that builds these releases before the first test, unless they are up to date. */
export function buildReleases(releases: readonly Release[]): void {
  test.serial.before('build the releases', async () => {
    if (history.isPresent) await promisify(execFile)(process.execPath, [builder, ...releases], { cwd: root });
  });
}

export function folderOf(release: Release): string {
  return join(root, '.build-releases', release);
}

/** Returns the path of a compiled file of a release, such as `src/index.js`. */
export function fileOf(release: Release, file: string): string {
  return join(folderOf(release), 'dist', file);
}

/** Returns the path of the program that runs a replica of a release. */
export function programOf(release: Release): string {
  return fileOf(release, `${childProgramsOf(release)}/replica.js`);
}

export async function importFrom<Module>(release: Release, file: string): Promise<Module> {
  return (await import(pathToFileURL(fileOf(release, file)).href)) as Module;
}
