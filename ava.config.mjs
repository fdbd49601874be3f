/**
 * The quick suite of `test/suites.mjs`: `npm test`. Any single file can be named too: `npx ava dist/test/raft/log.test.js`.
 * Starting a process takes longer than most files need to run, so the files of a folder share one process where they
 * cannot disturb each other.
 */
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { listSuites } from './test/suites.mjs';

/** Signs that a file changes or counts what belongs to the whole process, or takes its tests from other modules. */
const needsProcess =
  /syncBuiltinESMExports|globalThis|getActiveResourcesInfo|timersLeft|process\.(?:on|chdir)\(|process\.env\[.*\] = |testContract/;
/** AVA would start the tests of the other files before such a file has declared its own. */
const topLevelAwait = /^\S.*\bawait /m;
/** Signs that a file waits for real time, which the computing of a concurrent test would delay. */
const usesRealTime =
  /node:(?:child_process|timers|net|tls)|new Worker|setTimeout\(|eventually\(|(?:Cluster|Replica)\.start|startWith\(|Group\.create|listen\(/;
/** AVA runs the serial tests of a process first and one at a time, and then all others at once. */
const concurrentTest = /\btest(?:Requiring\([^)]*\))?\(\s*['"`]/;
const root = new URL('./', import.meta.url);

// After `tsc` alone, the threads would silently run the code of the build before.
const writtenMs = (file) => statSync(new URL(file, root), { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (writtenMs('dist/workers/bundled/package.json') < writtenMs('dist/src/index.js'))
  throw new Error(
    'The bundles are out of date. Run "npm run build", or "node dist/tools/bundle.js" after tsc.',
  );

function canShare(file) {
  const text = readFileSync(new URL(file, root), 'utf8');
  if (needsProcess.test(text) || topLevelAwait.test(text)) return false;
  return !(usesRealTime.test(text) && concurrentTest.test(text));
}

/** Returns the files to run, with one generated file in place of all those of a folder that can share a process. */
function shareProcesses(files) {
  mkdirSync(new URL('dist/test/shared/', root), { recursive: true });
  const imports = new Map();
  const alone = [];
  for (const file of files) {
    const folder = /^dist\/test\/([^/]+)\//.exec(file)?.[1] ?? 'project';
    const shared = `dist/test/shared/${folder}.test.js`;
    if (canShare(file)) imports.set(shared, `${imports.get(shared) ?? ''}import '../../../${file}';\n`);
    else alone.push(file);
  }
  for (const [shared, text] of imports) writeFileSync(new URL(shared, root), text);
  return [...imports.keys(), ...alone];
}

/** These files take longest. They start first, so that a run does not end with one of them running alone. */
const isLong = (path) => Number(/[\\/]test[\\/](?:shared|cluster[\\/]contract)[\\/]/.test(path));

const namesFiles = process.argv.some((argument) => argument.endsWith('.test.js'));
export default {
  files: namesFiles ? ['dist/test/**/*.test.js', '!dist/test/shared/*'] : shareProcesses(listSuites().quick),
  sortTestFiles: (a, b) => isLong(b) - isLong(a) || a.localeCompare(b),
  timeout: '2m',
  concurrency: 3,
  workerThreads: false,
  require: ['./test/plain-threads.mjs'],
};
