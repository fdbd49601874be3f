/** Gets the sources of releases from the git history. */
import { execFile } from 'node:child_process';
import { mkdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Need } from '../support/requirements.js';
import { commits, type Release } from './releases.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const run = promisify(execFile);

const isPresent = await run('git', ['cat-file', '-e', `${commits['0.1.0-first']}^{commit}`], {
  cwd: root,
}).then(
  () => true,
  () => false,
);

/** What a test needs in order to use the releases. */
export const history: Extract<Need, { trait: string }> = {
  trait: 'the full git history: git fetch --unshallow',
  isPresent,
};

/** Creates a folder with the manifest of a release and these paths of it. */
export async function extract(release: Release, paths: readonly string[], folder: string): Promise<void> {
  await mkdir(folder);
  const archive = ['archive', '--output', resolve(folder, 'code.tar'), commits[release], 'package.json'];
  await run('git', [...archive, ...paths], { cwd: root });
  await run('tar', ['-xf', 'code.tar'], { cwd: folder });
  await rm(join(folder, 'code.tar'));
}
