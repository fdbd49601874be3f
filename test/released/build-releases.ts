/**
 * `build-releases.js RELEASE...` brings `.build-releases/RELEASE` in the working directory up to date, and prints each
 * release that it had to build. Any number of these processes may run at once, or be killed.
 *
 * A release runs on today's packages, which it finds above its folder. `cli-progress` is a devDependency only because
 * the CLI of 0.2.0 imports it.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { removePath, replaceFile } from '../../src/base/files/files.js';
import { packagePath } from '../support/packages.js';
import { childProgramsOf, commits, recentReleases, type Release } from './releases.js';
import { extract } from './sources.js';

// The set-up is JavaScript, and therefore not in `dist`.
const setUp = (name: string): string => new URL(`../../../tools/setup/${name}.mjs`, import.meta.url).href;
const { runNode } = await import(setUp('child'));
const { installedVersions } = await import(setUp('dependencies'));
const { contentOf, digestOf } = await import(setUp('files'));
const { withLock } = await import(setUp('lock'));

/** Besides its commit, a build depends on the packages and on this program. */
const inputs: string = installedVersions() + readFileSync(new URL(import.meta.url), 'utf8');

// The lock belongs to the working directory, so it does not hold up a build of the checkout.
mkdirSync('.build-releases', { recursive: true });
process.chdir('.build-releases');

for (const release of process.argv.slice(2) as Release[])
  await withLock(async (staging: string) => {
    if (contentOf(`${release}/built`)?.toString() === stampOf(release, release)) return;
    await build(release, staging);
    writeFileSync(`${staging}/built`, stampOf(release, staging));
    removePath(release);
    replaceFile(staging, release);
    console.log(release);
  });

async function build(release: Release, folder: string): Promise<void> {
  await extract(release, pathsOf(release), folder);
  const unneeded = ['--declaration', '--isolatedDeclarations', '--sourceMap'].flatMap((flag) => [
    flag,
    'false',
  ]);
  const steps = [[packagePath('typescript', 'bin/tsc'), '--noCheck', ...unneeded]];
  if (recentReleases.includes(release)) steps.push(['dist/tools/bundle.js']);
  for (const args of steps)
    if ((await runNode(args, 'SIGKILL', { cwd: folder, env: { GOGC: '300', ...process.env } })) !== 0)
      throw new Error(`The build of release ${release} failed`);
}

function pathsOf(release: Release): string[] {
  const paths = ['tsconfig.json', 'src', 'workers', childProgramsOf(release)];
  if (recentReleases.includes(release)) paths.push('tools');
  if (!paths.includes('test/children')) paths.push('test/state-machines');
  return paths;
}

/** Covers the output too, so that a damaged or partly removed build is not reused. */
function stampOf(release: Release, folder: string): string {
  return digestOf(folder, ['package.json', 'dist'])
    .update([commits[release], ...pathsOf(release), inputs].join())
    .digest('hex');
}
