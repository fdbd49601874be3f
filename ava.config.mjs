/**
 * The quick suite of `test/suites.mjs`: `npm test`. Any single file can be named too: `npx ava dist/test/raft/log.test.js`.
 * Starting a process takes longer than most files need to run. In the folders below, the files that start no thread or
 * process and use no real timer therefore share one process per folder.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { listSuites } from './test/suites.mjs';

const folders = [
  'actor',
  'lab',
  'live',
  'machine',
  'mandate',
  'options',
  'raft',
  'report',
  'simulation',
  'storage',
  'text',
];
const needsProcess =
  /node:(worker_threads|child_process|timers)|setTimeout\(|src\/(cluster|supervision)\/|^const .* = await /m;
const root = new URL('./', import.meta.url);

/** Returns the files to run, with one generated file in place of all those of a folder that can share a process. */
function shareProcesses(files) {
  mkdirSync(new URL('dist/test/shared/', root), { recursive: true });
  const result = new Set(files);
  for (const folder of folders) {
    const sharing = files
      .filter((file) => file.startsWith(`dist/test/${folder}/`))
      .filter((file) => !needsProcess.test(readFileSync(new URL(file, root), 'utf8')));
    if (sharing.length === 0) throw new Error(`No test file in test/${folder} can share a process`);
    const shared = `dist/test/shared/${folder}.test.js`;
    writeFileSync(new URL(shared, root), sharing.map((file) => `import '../../../${file}';\n`).join(''));
    for (const file of sharing) result.delete(file);
    result.add(shared);
  }
  return [...result];
}

const namesFiles = process.argv.some((argument) => argument.endsWith('.test.js'));
export default {
  files: namesFiles ? ['dist/test/**/*.test.js', '!dist/test/shared/*'] : shareProcesses(listSuites().quick),
  timeout: '2m',
  concurrency: 3,
  workerThreads: false,
};
