/** Configures AVA for `npm test`, and for direct calls such as `npx ava test/raft/log.test.ts`. */
import { spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

// `npm test` reads this report: see test/runner/report.ts. A test's own runs of AVA must not add to it.
const report = process.env.ELECTORATE_TEST_REPORT;
delete process.env.ELECTORATE_TEST_REPORT;

// The arguments after `--` belong to the tests.
const firstSpecial = process.argv.find((word) => ['--help', '--version', '--'].includes(word));
const runsNoTests = firstSpecial !== undefined && firstSpecial !== '--';
if (report === undefined && !runsNoTests)
  await prepareDirectCall().catch((error) => {
    console.error(error.message);
    process.exit(2);
  });

/**
 * Builds, and points AVA to the compiled files. `@ava/typescript` maps paths too, but it builds no bundles and excludes
 * `dist` from the test files.
 */
async function prepareDirectCall() {
  const root = fileURLToPath(new URL('.', import.meta.url));
  const build = spawnSync(process.execPath, ['tools/build.mjs', '--install'], {
    cwd: root,
    stdio: 'inherit',
  });
  if (build.status !== 0) process.exit(1);
  const { compiledPath, parseArguments } = await import('./dist/test/runner/arguments.js');
  const { watchTests } = await import('./dist/test/runner/setup.js');
  const { words, flags, forTests, watches } = parseArguments(process.argv.slice(2));
  if (watches) await watchTests([...words, ...flags, ...forTests]);
  // AVA reads its patterns after it has loaded this file.
  const patterns = words.map((word) =>
    ['debug', 'reset-cache'].includes(word) ? word : compiledPath(word, root),
  );
  process.argv.splice(2, Infinity, ...patterns, ...flags, ...forTests);
}

async function observeRun({ events }) {
  // In a shared process, the tests of each file follow a marker: see test/runner/mark-file.ts.
  const declaringFiles = new Map();
  const filesOfTests = new Map();
  for await (const { type, title, skip, todo, testFile, duration } of events) {
    const key = `${testFile} ${title}`;
    if (/^dist\/test\/\S+\.test\.js$/u.test(title)) {
      if (type === 'declared-test') declaringFiles.set(testFile, title);
      continue;
    }
    if (type === 'declared-test') filesOfTests.set(key, declaringFiles.get(testFile));
    const outcome =
      skip || (todo && type === 'selected-test')
        ? 'skipped'
        : { 'test-passed': 'passed', 'test-failed': 'failed' }[type];
    if (outcome === undefined) continue;
    write({ outcome, title });
    if (filesOfTests.get(key) !== undefined) write({ file: filesOfTests.get(key), ms: duration ?? 0 });
  }
}

function write(line) {
  appendFileSync(report, `${JSON.stringify(line)}\n`);
}

export default {
  ...(report !== undefined && {
    observeRun,
    nonSemVerExperiments: { observeRunsFromConfig: true },
    environmentVariables: { ELECTORATE_TEST_REPORT: report },
  }),
  files: ['dist/test/**/*.test.js', ...(report === undefined ? ['!dist/test/joined/**'] : [])],
  require: ['./dist/test/runner/prepare-process.js'],
  timeout: '10m',
  concurrency: 3,
  workerThreads: false,
  // Simulations make much short-lived garbage, and this saves a tenth of their CPU time.
  nodeArguments: ['--max-semi-space-size=64'],
};
