/** The build of the latest release. All test files share it, and later runs reuse it. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { release } from './release.js';
import { history } from './sources.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const builder = fileURLToPath(new URL('build-release.js', import.meta.url));

/** The folder of the built release, which has the layout of a checkout. */
export const releaseFolder: string = join(root, '.build-releases', release.version);

/** Declares the hook that builds the release before the first test, unless it is up to date. */
export function buildRelease(): void {
  test.serial.before('build the release', async () => {
    if (history.isPresent) await promisify(execFile)(process.execPath, [builder], { cwd: root });
  });
}
