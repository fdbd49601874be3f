/** Gets the sources of the latest release from the git history. */
import { execFile } from 'node:child_process';
import { mkdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Need } from '../support/requirements.js';
import { release } from './release.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const run = promisify(execFile);

const isPresent = await run('git', ['cat-file', '-e', `${release.commit}^{commit}`], {
  cwd: root,
}).then(
  () => true,
  () => false,
);

/** What a test needs in order to use the release. */
export const history: Extract<Need, { trait: string }> = {
  trait: 'the full git history: git fetch --unshallow',
  isPresent,
};

/** Creates a folder with the manifest of the release and these paths of it. */
export async function extract(paths: readonly string[], folder: string): Promise<void> {
  await mkdir(folder);
  const archive = ['archive', '--output', resolve(folder, 'code.tar'), release.commit, 'package.json'];
  await run('git', [...archive, ...paths], { cwd: root });
  await run('tar', ['-xf', 'code.tar'], { cwd: folder });
  await rm(join(folder, 'code.tar'));
}
