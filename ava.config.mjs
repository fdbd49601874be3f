/** `npm test` chooses the files and calls AVA. To run one file with its full output: `npx ava dist/test/raft/log.test.js`. */
import { statSync } from 'node:fs';

// After `tsc` alone, the threads would silently run the code of the build before.
const writtenMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (writtenMs('dist/workers/bundled/package.json') < writtenMs('dist/src/index.js'))
  throw new Error('The bundles are out of date. Run "npm run build".');

export default {
  files: ['dist/test/**/*.test.js'],
  require: ['./dist/test/runner/prepare-process.js'],
  timeout: '10m',
  concurrency: 3,
  workerThreads: false,
  // Simulations make much short-lived garbage, and this saves a tenth of their CPU time.
  nodeArguments: ['--max-semi-space-size=64'],
};
