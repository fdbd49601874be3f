/**
 * `npm run build` and `npm run watch`: runs `tsc`, and then `bundle.ts`. This file is JavaScript because it runs before
 * the compiler.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
const projects = ['tsconfig.json', 'src/live/browser'];
const bundle = 'dist/tools/bundle.js';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const tsc = needing('typescript', () => {
  const script = join(require.resolve('typescript/package.json'), '../bin/tsc');
  execFileSync(process.execPath, [script, '--version'], { stdio: 'ignore' });
  return script;
});
needing('esbuild', () => require('esbuild').transformSync(''));
if (process.argv.includes('--watch')) watch();
else build();

/** Tries a build tool out, and exits if the tool or its native binary is not installed. */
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

function build() {
  rmSync('dist', { recursive: true, force: true });
  if (!projects.every((project) => run(tsc, '-p', project)) || !run(bundle)) process.exit(1);
}

function watch() {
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

/** Runs a script, and returns whether it succeeded. */
function run(...command) {
  return spawnSync(process.execPath, command, { stdio: 'inherit' }).status === 0;
}
