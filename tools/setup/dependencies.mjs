/**
 * Finds out whether the dependencies of the clone are installed, and who may install them. It finds packages as Node.js
 * does, and also works with `ignore-scripts=true`.
 *
 * - A clone that stands alone, or merely lies below another project, is ready once npm has finished installing every
 *   version of `package-lock.json`. Otherwise the script runs `npm ci` in the clone.
 * - The same holds if `node_modules` is a symbolic link, but the script only says what to run, and exits with 1.
 * - A workspace, or a clone that pnpm or Yarn has installed, is ready if each dependency of `package.json` is found, in
 *   any version. Otherwise the script says what to run, and exits with 1.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** npm writes this file at the end of an installation. */
const npmRecord = 'node_modules/.package-lock.json';
const otherRecords = {
  pnpm: ['node_modules/.modules.yaml', 'node_modules/.pnpm'],
  yarn: ['node_modules/.yarn-integrity', 'node_modules/.yarn-state.yml', '.pnp.cjs'],
};
/** The clone and the folders above it, in the order in which Node.js searches their `node_modules`. */
const folders = [process.cwd()];
while (dirname(folders.at(-1)) !== folders.at(-1)) folders.push(dirname(folders.at(-1)));

/** Returns whether every dependency is found, and has its locked version wherever our lock file applies. */
export function isInstalled() {
  // Yarn Plug'n'Play has no `node_modules`, and checks the installation before it runs a script.
  if (process.versions.pnp !== undefined) return true;
  const homes = new Set(dependencyNames().map(homeOf));
  if (homes.has(undefined)) return false;
  return [...homes].every(matchesLock) || otherInstaller()?.hasOwnLock === true;
}

/** Returns a text that changes with the installed versions. */
export function installedVersions() {
  const direct = dependencyNames().map((name) => versionAt(homeOf(name) ?? '.', `node_modules/${name}`));
  const recorded = Object.values(readJson(npmRecord)?.packages ?? {}).map(({ version }) => version);
  return [...direct, ...recorded].join();
}

/** Returns what the user must run to install the dependencies. */
export function installAdvice() {
  return otherInstaller()?.advice ?? '"npm ci --include=dev"';
}

/** Describes who installs the dependencies if `npm ci` must not, because it would delete what is not ours. */
export function otherInstaller() {
  const root = managerAt(folders[0]) === undefined ? workspaceRoot() : folders[0];
  if (root !== undefined) {
    const manager = managerAt(root) ?? (existsSync(join(root, 'yarn.lock')) ? 'yarn' : 'npm');
    const flags = manager === 'npm' ? ' --include=dev' : '';
    return { advice: `"${manager} install${flags}" in ${root}`, hasOwnLock: true };
  }
  if (lstatSync('node_modules', { throwIfNoEntry: false })?.isSymbolicLink())
    return {
      advice: '"npm ci --include=dev" in the project that node_modules links to, or remove the link',
      hasOwnLock: false,
    };
  const pnpmRoot = folders.find((folder) => existsSync(join(folder, 'pnpm-workspace.yaml')));
  if (pnpmRoot !== undefined && !existsSync(npmRecord))
    return {
      advice: `"pnpm install" in ${pnpmRoot}, or "npm ci" in the clone if it is not part of that workspace`,
      hasOwnLock: true,
    };
}

function dependencyNames() {
  const { dependencies, devDependencies } = readJson('package.json') ?? {};
  return Object.keys({ ...dependencies, ...devDependencies });
}

function homeOf(name) {
  return folders.find((folder) => existsSync(join(folder, 'node_modules', name, 'package.json')));
}

function matchesLock(home) {
  const recorded = readJson(join(home, npmRecord))?.packages;
  const locked = readJson('package-lock.json')?.packages;
  if (recorded === undefined || locked === undefined) return false;
  return Object.entries(locked).every(([path, { version, optional }]) => {
    // npm leaves out the optional packages of other platforms.
    if (path === '' || (optional && !(path in recorded))) return true;
    return recorded[path]?.version === version && versionAt(home, path) === version;
  });
}

function managerAt(folder) {
  return Object.keys(otherRecords).find((name) =>
    otherRecords[name].some((file) => existsSync(join(folder, file))),
  );
}

/** Asks npm whether the `workspaces` of a project above include the clone. Without an answer, assumes that they do. */
function workspaceRoot() {
  const roots = folders.slice(1).filter((folder) => readJson(join(folder, 'package.json'))?.workspaces);
  if (roots.length === 0) return undefined;
  // `npm prefix` refuses the `--workspace` that a script inherits.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_config_workspace/iu.test(name)),
  );
  const prefix = spawnSync('npm prefix', { shell: true, encoding: 'utf8', env }).stdout.trim();
  return prefix === folders[0] ? undefined : (roots.find((root) => root === prefix) ?? roots[0]);
}

function versionAt(home, path) {
  return readJson(join(home, path, 'package.json'))?.version;
}

/** A killed installation can leave a file missing or cut off. */
function readJson(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
