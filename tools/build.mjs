/**
 * Builds the clone unless it is up to date: once, or with `--watch` after each change. `--install`, which every script
 * that runs `dist` passes, first installs missing dependencies. The set-up is JavaScript because it runs before the
 * compiler, and this file keeps to the syntax of Node.js 12 so that it can name the required version there.
 */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const installs = process.argv.includes('--install');
/** The lower bound of `engines` in package.json. */
const oldestMajor = 26;

if (Number.parseInt(process.versions.node, 10) < oldestMajor)
  fail(new Error(`error: electorate needs Node.js ${oldestMajor} or later, got ${process.versions.node}`));
// An installed package comes built, and without the compiler's configuration. The `npm ci` that the set-up starts
// runs this file as `prepare`, which would wait for the set-up's own lock.
if (existsSync('tsconfig.json') && process.env.ELECTORATE_INSTALLING !== process.cwd())
  import('./setup/update.mjs')
    .then(({ update, watch }) => (process.argv.includes('--watch') ? watch() : update(installs)))
    .catch(fail);

function fail(error) {
  console.error(error.message);
  process.exit(1);
}
