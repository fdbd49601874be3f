/** Brings the dependencies and `dist` up to date. The working directory is the clone. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, rmSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { installAdvice, isInstalled, otherInstaller } from './dependencies.mjs';
import { digestOfInputs, isBuiltFrom, publish } from './dist.mjs';
import { withLock } from './lock.mjs';

const require = createRequire(import.meta.url);

/**
 * Installs, if `installs` allows it, and builds. Writes nothing to a clone that is up to date. With a `cache` folder,
 * the compiler repeats only the work that has changed since the last call.
 */
export async function update(installs, cache) {
  const mustInstall = () => installs && !isInstalled();
  if (!mustInstall() && isBuiltFrom(digestOfInputs())) return;
  await withLock(async (staging) => {
    // Another command may have done either step while this one waited.
    if (mustInstall()) await install();
    // The digest comes first, because a file that is saved during the build must cause another one.
    const inputs = digestOfInputs();
    if (isBuiltFrom(inputs)) return;
    if (installs) console.error('Building.');
    await compile(staging, cache);
    publish(staging, inputs);
  });
}

/** Builds after each change, until the process is interrupted. */
export async function watch() {
  const cache = `.build-${process.pid}.cache`;
  const clear = () => rmSync(cache, { recursive: true, force: true, maxRetries: 3 });
  clear();
  process.on('exit', clear);
  for (let tried; ; await sleep(1000)) {
    const inputs = digestOfInputs();
    if (inputs === tried) continue;
    tried = inputs;
    await update(false, cache).then(
      () => console.log('The bundles are up to date. Watching for file changes.'),
      (error) => console.error(error.message),
    );
  }
}

async function install() {
  if (otherInstaller() !== undefined)
    throw new Error(`Dependencies are missing or out of date. Run ${installAdvice()}.`);
  console.error('Installing the locked dependencies with "npm ci".');
  // On Windows, only a shell finds npm. Without workspaces, npm never looks for a project above the clone.
  const npm = spawn('npm ci --include=dev --workspaces=false --no-audit --loglevel=error', {
    shell: true,
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, ELECTORATE_INSTALLING: process.cwd() },
  });
  await succeed(npm, '"npm ci" failed.');
}

async function compile(staging, cache) {
  const tsc = needing('typescript', () => {
    const script = join(require.resolve('typescript/package.json'), '../bin/tsc');
    execFileSync(process.execPath, [script, '--version'], { stdio: 'ignore' });
    return script;
  });
  needing('esbuild', () => require('esbuild').transformSync(''));
  if (cache === undefined) await run(tsc, '-p', 'tsconfig.json', '--outDir', staging);
  else {
    await run(tsc, '-p', 'tsconfig.json', '--incremental', '--outDir', cache);
    // The compiler leaves the output of a deleted source behind.
    const filter = (path) => statSync(path).isDirectory() || existsSync(sourceOf(relative(cache, path)));
    cpSync(cache, staging, { recursive: true, filter });
  }
  await run(tsc, '-p', 'src/live/browser', '--outDir', `${staging}/src`);
  await run(`${staging}/tools/bundle.js`);
}

function sourceOf(output) {
  return output.replace(/(?:\.d)?\.([cm]?)[jt]s(?:\.map)?$/u, '.$1ts');
}

function run(...command) {
  return succeed(
    spawn(process.execPath, command, { stdio: 'inherit' }),
    'The build failed, so dist is unchanged.',
  );
}

/** Exits if a tool or its native binary is not installed. */
function needing(name, tryOut) {
  try {
    return tryOut();
  } catch {
    console.error(`Cannot build without ${name}, so dist is unchanged. Run ${installAdvice()}.`);
    // `npm ci --omit=dev` runs `prepare` too, and should succeed in a checkout that is already built.
    process.exit(process.env.npm_lifecycle_event === 'prepare' && existsSync('dist/workers/bundled') ? 0 : 1);
  }
}

/** Waits for a child process, and throws `failure` unless it exits with 0. */
async function succeed(child, failure) {
  const stop = () => child.kill();
  process.prependListener('exit', stop);
  const [code] = await once(child, 'exit');
  process.off('exit', stop);
  if (code !== 0) throw new Error(failure);
}
