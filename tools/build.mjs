/**
 * `npm run build` and `npm run watch`: runs `tsc`, and then `bundle.ts`. This file is JavaScript because it runs before
 * the compiler.
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const require = createRequire(import.meta.url);
const projects = ['tsconfig.json', 'src/live/browser'];
const bundle = 'dist/tools/bundle.js';

const tsc = join(findTool('typescript'), 'bin/tsc');
findTool('esbuild');
if (process.argv.includes('--watch')) watch();
else build();

/** Returns the folder of a build tool, or exits if it is not installed. */
function findTool(name) {
  try {
    return join(require.resolve(`${name}/package.json`), '..');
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
