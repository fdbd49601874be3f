/**
 * Brings `.build-releases/VERSION` in the working directory up to date with the latest release, and prints the version
 * if it had to build. Any number of these processes may run at once, or be killed. The release runs on today's
 * packages, which it finds above its folder.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { removePath, replaceFile } from '../../src/base/files/files.js';
import { linkPackages, packagePath } from '../support/packages.js';
import { release } from './release.js';
import { extract } from './sources.js';

// The set-up is JavaScript, and therefore not in `dist`.
const setUp = (name: string): string => new URL(`../../../tools/setup/${name}.mjs`, import.meta.url).href;
const { runNode } = await import(setUp('child'));
const { installedVersions } = await import(setUp('dependencies'));
const { contentOf, digestOf } = await import(setUp('files'));
const { withLock } = await import(setUp('lock'));

/** Besides its commit, a build depends on the packages and on this program. */
const inputs: string = installedVersions() + readFileSync(new URL(import.meta.url), 'utf8');

const paths = ['tsconfig.json', 'src', 'workers', 'tools', 'test/child-programs', 'test/state-machines'];

// The lock belongs to the working directory, so it does not hold up a build of the checkout.
mkdirSync('.build-releases', { recursive: true });
process.chdir('.build-releases');

await withLock(async (staging: string) => {
  const { version } = release;
  if (contentOf(`${version}/built`)?.toString() === stampOf(version)) return;
  await build(staging);
  writeFileSync(`${staging}/built`, stampOf(staging));
  removePath(version);
  replaceFile(staging, version);
  console.log(version);
});

async function build(folder: string): Promise<void> {
  await extract(paths, folder);
  // The release's bundler names a file by its path in `node_modules`.
  linkPackages(folder);
  const unneeded = ['--declaration', '--isolatedDeclarations', '--sourceMap'].flatMap((flag) => [
    flag,
    'false',
  ]);
  const steps = [[packagePath('typescript', 'bin/tsc'), '--noCheck', ...unneeded], ['dist/tools/bundle.js']];
  for (const args of steps)
    if ((await runNode(args, 'SIGKILL', { cwd: folder, env: { GOGC: '300', ...process.env } })) !== 0)
      throw new Error(`The build of release ${release.version} failed`);
  removePath(`${folder}/node_modules`);
}

/** Covers the output too, so that a damaged or partly removed build is not reused. */
function stampOf(folder: string): string {
  return digestOf(folder, ['package.json', 'dist'])
    .update(release.commit + inputs)
    .digest('hex');
}
