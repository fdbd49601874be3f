/** Brings the dependencies and `dist` up to date. The working directory is the clone. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { withCache } from './cache.mjs';
import { exitCodeOf, runNode } from './child.mjs';
import { installAdvice, isInstalled, otherInstaller } from './dependencies.mjs';
import { digestOfInputs, isBuiltFrom, publish } from './dist.mjs';
import { removePath } from './held-files.mjs';
import { withLock } from './lock.mjs';

const require = createRequire(import.meta.url);

/** Installs, if `installs` allows it, and builds. Writes nothing to a clone that is up to date. */
export async function update(installs) {
  const mustInstall = () => installs && !isInstalled();
  if (!mustInstall() && isBuiltFrom(digestOfInputs())) return;
  await withLock(async (staging) => {
    // Another command may have done either step while this one waited.
    if (mustInstall()) await install();
    for (let inputs = digestOfInputs(); !isBuiltFrom(inputs); inputs = digestOfInputs()) {
      if (installs) console.error('Building.');
      await compile(staging);
      if (digestOfInputs() === inputs) return publish(staging, inputs);
      // A file was saved during the build, and the compiler may have read either version.
      removePath(staging);
    }
  });
}

/**
 * Builds after each change, until the process is interrupted.
 *
 * @param {{ args: string[], cwd: string }} [tests] What Node.js runs after each successful build.
 */
export async function watch(tests) {
  for (let tried; ; await sleep(1000)) {
    const inputs = digestOfInputs();
    if (inputs === tried) continue;
    if (tried !== undefined) console.log('A file has changed.');
    tried = inputs;
    try {
      await update(false);
      // AVA ends its workers only on SIGINT.
      if (tests !== undefined) await runNode(tests.args, 'SIGINT', { cwd: tests.cwd });
      console.log('The build is up to date. Watching for file changes.');
    } catch (error) {
      console.error(error.message);
    }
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
  if ((await exitCodeOf(npm)) !== 0) throw new Error('"npm ci" failed.');
}

async function compile(staging) {
  const tsc = await needing('typescript', () => {
    const script = join(require.resolve('typescript/package.json'), '../bin/tsc');
    execFileSync(process.execPath, [script, '--version'], { stdio: 'ignore' });
    return script;
  });
  await needing('esbuild', () => require('esbuild').transformSync(''));
  // The browser's code compiles while this process verifies the cache.
  const browser = run(tsc, '-p', 'src/report/live/browser', '--outDir', `${staging}/src`);
  await withCache(staging, async (flags) => {
    await browser;
    await run(tsc, '-p', 'tsconfig.json', ...flags);
  }).finally(() => browser);
  await run(`${staging}/tools/bundle.js`);
}

async function run(...args) {
  // The compiler and esbuild are short-lived Go programs, which finish sooner if they collect garbage less often.
  const env = { GOGC: '300', ...process.env };
  if ((await runNode(args, 'SIGKILL', { env })) !== 0)
    throw new Error('The build failed, so dist is unchanged.');
}

/** Exits if a tool or its native binary is not installed. */
async function needing(name, tryOut) {
  try {
    return tryOut();
  } catch {
    // Ctrl-C ends the tool too. A full turn of the event loop lets this process handle its own signal first.
    await setImmediate();
    await setImmediate();
    console.error(`Cannot build without ${name}, so dist is unchanged. Run ${installAdvice()}.`);
    // `npm ci --omit=dev` runs `prepare` too, and should succeed in a checkout that is already built.
    process.exit(process.env.npm_lifecycle_event === 'prepare' && existsSync('dist/workers/bundled') ? 0 : 1);
  }
}
