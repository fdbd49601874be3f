/** `npm test` chooses the files and calls AVA. To run one file with its full output: `npx ava dist/test/raft/log.test.js`. */
import { appendFileSync, statSync } from 'node:fs';

// After `tsc` alone, the threads would silently run the code of the build before.
const writtenMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (writtenMs('dist/workers/bundled/package.json') < writtenMs('dist/src/index.js'))
  throw new Error('The bundles are out of date. Run "npm run build".');

// `npm test` counts from this report, which has one line of JSON for each test. A test's own runs of AVA must not add to it.
const report = process.env.TEST_REPORT;
delete process.env.TEST_REPORT;

async function observeRun({ events }) {
  for await (const { type, title, skip, todo } of events) {
    const outcome =
      skip || (todo && type === 'selected-test')
        ? 'skipped'
        : { 'test-passed': 'passed', 'test-failed': 'failed' }[type];
    if (outcome !== undefined) appendFileSync(report, `${JSON.stringify({ outcome, title })}\n`);
  }
}

export default {
  ...(report !== undefined && { observeRun, nonSemVerExperiments: { observeRunsFromConfig: true } }),
  files: ['dist/test/**/*.test.js'],
  require: ['./dist/test/runner/prepare-process.js'],
  timeout: '10m',
  concurrency: 3,
  workerThreads: false,
  // Simulations make much short-lived garbage, and this saves a tenth of their CPU time.
  nodeArguments: ['--max-semi-space-size=64'],
};
