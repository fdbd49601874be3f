/**
 * Builds the clone unless it is up to date: once, or with `--watch` after each change. `--install`, which every script
 * that runs `dist` passes, first installs missing dependencies. The set-up is JavaScript because it runs before the
 * compiler, and this file keeps to the syntax of Node.js 12 so that it can name the required version there.
 */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import zlib from 'node:zlib';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const installs = process.argv.includes('--install');
const [major, minor] = process.versions.node.split('.').map(Number);
// Some unsupported versions work. The compiler starts from 20.10 on, and a cluster needs `crc32` (20.15 and 22.2).
const isTooOld = major < 20 || (major === 20 && minor < 10) || (installs && zlib.crc32 === undefined);

if (isTooOld) {
  const { engines } = JSON.parse(readFileSync('package.json', 'utf8'));
  fail(new Error(`error: electorate needs Node.js ${engines.node}, got ${process.versions.node}`));
}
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
