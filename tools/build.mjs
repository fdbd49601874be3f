/**
 * `npm run build` and `npm run watch`: runs `tsc`, and then `bundle.ts`, unless the build is up to date. With
 * `--install`, as for `npm start` and `npm test`, it first installs missing dependencies. This file is JavaScript
 * because it runs before the compiler.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
const projects = ['tsconfig.json', 'src/live/browser'];
const bundle = 'dist/tools/bundle.js';
const inputs = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'src',
  'workers',
  'bench',
  'tools',
  'test',
];
const outputs = ['dist/src', 'dist/workers'];
/** Holds the digests of the inputs and outputs of the last complete build. */
const stamp = 'dist/built';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
// An installed package comes built, and without the compiler's configuration.
if (!existsSync('tsconfig.json')) process.exit(0);
if (process.argv.includes('--install')) install();
if (process.argv.includes('--watch')) watch();
else build();

function install() {
  const { packages } = readJson('package-lock.json');
  const { dependencies, devDependencies } = packages[''];
  const folders = Object.keys({ ...dependencies, ...devDependencies }).map((name) => `node_modules/${name}`);
  const isInstalled = (folder) =>
    existsSync(`${folder}/package.json`) &&
    readJson(`${folder}/package.json`).version === packages[folder].version;
  if (folders.every(isInstalled)) return;
  console.error('Installing the locked dependencies with "npm ci", and building.');
  // On Windows, only a shell finds npm.
  const { status, stdout, stderr } = spawnSync('npm ci --include=dev --no-audit --loglevel=error', {
    shell: true,
    encoding: 'utf8',
  });
  if (status === 0) return;
  console.error(`${stdout}${stderr}"npm ci" failed.`);
  process.exit(1);
}

function readJson(path) {
  return JSON.parse(readFileSync(path, 'utf8'));
}

function build() {
  // A file that is saved during the build must cause another one.
  const sources = digestOf(inputs);
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === sources + digestOf(outputs)) return;
  const tsc = findTools();
  rmSync('dist', { recursive: true, force: true });
  if (!projects.every((project) => run(tsc, '-p', project)) || !run(bundle)) process.exit(1);
  writeFileSync(stamp, sources + digestOf(outputs));
}

function watch() {
  const tsc = findTools();
  rmSync(stamp, { force: true });
  for (const project of projects) {
    const compiler = spawn(process.execPath, [tsc, '-p', project, '--watch', '--preserveWatchOutput'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    createInterface(compiler.stdout).on('line', (line) => {
      console.log(line);
      // No bundle contains the browser's modules.
      if (project === 'tsconfig.json' && line.includes('Watching for file changes') && run(bundle))
        console.log('The bundles are up to date.');
    });
  }
}

/** Hashes names and contents, because a copy or a checkout changes the modification times. */
function digestOf(paths) {
  const hash = createHash('sha256');
  const add = (path) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) for (const name of readdirSync(path).toSorted()) add(`${path}/${name}`);
    else if (stats !== undefined) hash.update(`${path} ${stats.size} `).update(readFileSync(path));
  };
  for (const path of paths) add(path);
  return hash.digest('hex');
}

/** Tries the build tools out, and returns the compiler's script. */
function findTools() {
  const tsc = needing('typescript', () => {
    const script = join(require.resolve('typescript/package.json'), '../bin/tsc');
    execFileSync(process.execPath, [script, '--version'], { stdio: 'ignore' });
    return script;
  });
  needing('esbuild', () => require('esbuild').transformSync(''));
  return tsc;
}

/** Exits if a tool or its native binary is not installed. */
function needing(name, tryOut) {
  try {
    return tryOut();
  } catch {
    console.error(
      `Cannot build without ${name}, so dist is unchanged. Run "npm ci --include=dev" to install it.`,
    );
    // `npm ci --omit=dev` runs `prepare` too, and should succeed in a checkout that is already built.
    process.exit(process.env.npm_lifecycle_event === 'prepare' && existsSync('dist/workers/bundled') ? 0 : 1);
  }
}

/** Runs a script, and returns whether it succeeded. */
function run(...command) {
  return spawnSync(process.execPath, command, { stdio: 'inherit' }).status === 0;
}
