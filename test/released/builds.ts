/** Builds released commits from the git history, for the test file that calls {@link buildReleases}. */
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { linkPackages, packagePath } from '../support/packages.js';
import type { Need } from '../support/requirements.js';

/** The two releases of version 0.1.0, which use store format 1. */
export const releases = ['cc8e636', 'd02c2cb'] as const;
/** The first release that uses store format 2. It does not know the log's end file. */
export const thirdRelease = '41f75d43';
/** The last release without probes and repeated vote requests. */
export const fourthRelease = '6158ad09';
/** Version 0.3.0. It is the first release whose threads run only from bundles. */
export const fifthRelease = 'd51f322c';
/** Version 0.4.0. */
export const sixthRelease = '159df660';
/** Version 0.5.0. */
export const seventhRelease = '45807b49';
/** The releases without bundles and simulated clusters. Only the `long` tier builds them. */
export const olderReleases: readonly string[] = [...releases, thirdRelease, fourthRelease];
/** The releases that `.ci/run` compares this checkout with. */
export const recentReleases: readonly string[] = [fifthRelease, sixthRelease, seventhRelease];

const root = fileURLToPath(new URL('../../../', import.meta.url));
const run = promisify(execFile);

const isInHistory = await run('git', ['cat-file', '-e', `${releases[0]}^{commit}`], { cwd: root }).then(
  () => true,
  () => false,
);

/** What a test needs in order to use the builds. */
export const history: Need = { trait: 'the full git history: git fetch --unshallow', isPresent: isInHistory };

let folder: Awaited<ReturnType<typeof temporaryFolder>> | undefined;

/** Declares the hooks that extract the sources of releases before the first test, and remove them after the last. */
export function extractReleases(commits: readonly string[]): void {
  test.serial.before('extract the releases', async () => {
    if (!isInHistory) return;
    folder = await temporaryFolder();
    for (const commit of commits) {
      const cwd = folderOf(commit);
      await mkdir(cwd);
      const files = ['package.json', 'tsconfig.json', 'src', 'workers', childProgramsOf(commit)];
      if (recentReleases.includes(commit)) files.push('tools');
      if (!files.includes('test/children')) files.push('test/state-machines');
      await run('git', ['archive', '--output', join(cwd, 'code.tar'), commit, ...files], { cwd: root });
      await run('tar', ['-xf', 'code.tar'], { cwd });
      // A release runs on today's packages. `cli-progress` is a devDependency only because the CLI of 41f75d43 imports it.
      linkPackages(cwd);
    }
  });
  test.after.always(async () => await folder?.[Symbol.asyncDispose]());
}

/** Like {@link extractReleases}, but also compiles each release. */
export function buildReleases(commits: readonly string[] = releases): void {
  extractReleases(commits);
  test.serial.before('build the releases', async () => {
    if (!isInHistory) return;
    for (const commit of commits) {
      const cwd = folderOf(commit);
      await run(
        process.execPath,
        [
          packagePath('typescript', 'bin/tsc'),
          '--noCheck',
          '--declaration',
          'false',
          '--isolatedDeclarations',
          'false',
        ],
        { cwd },
      );
      if (recentReleases.includes(commit)) await run(process.execPath, ['dist/tools/bundle.js'], { cwd });
    }
  });
}

export function folderOf(commit: string): string {
  return join(folder?.path ?? '', commit);
}

/** Returns the path of a compiled file of a release, such as `src/index.js`. */
export function fileOf(commit: string, file: string): string {
  return join(folderOf(commit), 'dist', file);
}

/** Returns the path of the program that runs a replica of a release. */
export function programOf(commit: string): string {
  return fileOf(commit, `${childProgramsOf(commit)}/replica.js`);
}

function childProgramsOf(commit: string): string {
  return [...olderReleases, fifthRelease].includes(commit) ? 'test/children' : 'test/child-programs';
}

export async function importFrom<Module>(commit: string, file: string): Promise<Module> {
  return (await import(pathToFileURL(fileOf(commit, file)).href)) as Module;
}
