/**
 * `npm test [-- TIER... FILE...]` runs the tiers `quick` and `smoke`, or those given, and prints the failures and a
 * summary. A source file or a folder, such as `test/raft`, narrows the run; without a tier, it runs all but `long`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { testEnvironment } from './environment.js';
import { tierOf, tiers, type Tier } from './tiers.js';

/** One run of AVA. */
interface Job {
  readonly name: string;
  readonly args: readonly string[];
}

/** Matches a passed test in AVA's output, with the lines that it has logged. */
const passedTest = /^ {2}[✔√] .*\n(?: {4,}.*\n)*/gmu;
/** AVA warns of the hook with which `ava.config.mjs` writes the report. */
const experimentsNote = /^.*Experiments are enabled.*\n/mu;
/** In a serial run, a stack has one of these frames for each earlier test. */
const avaFrame = /^ +at .*node_modules\/ava\/.*\n/gmu;

/** In a workspace, AVA may be installed above this clone. */
const avaScript = join(createRequire(import.meta.url).resolve('ava'), '../cli.mjs');
/** Holds the generated files of this run. */
const joined = `dist/test/joined/${process.pid}`;
const counts = { passed: 0, failed: 0, skipped: 0 };
const files = filesOf(process.argv.slice(2));
/** The temporary folder of the tests. An interrupted test does not remove its own files. */
const temporary = mkdtempSync(resolve(tmpdir(), 'tests-'));
process.on('exit', () => {
  for (const path of [joined, temporary]) rmSync(path, { recursive: true, force: true, maxRetries: 5 });
});
// Ctrl-C reaches AVA too, which then names the pending tests and fails.
process.once('SIGINT', () => (counts.failed += 1));
process.once('SIGTERM', () => (counts.failed += 1));
await Promise.all(jobsOf(files).map(run));
if (counts.passed + counts.failed === 0) console.log('No test ran.');
console.log(summaryOf(counts));
process.exitCode = counts.failed === 0 && counts.passed > 0 ? 0 : 1;

function filesOf(words: readonly string[]): string[] {
  const named = tiers.filter((tier) => words.includes(tier));
  const paths = words.filter((word) => !named.includes(word as Tier));
  const byDefault = paths.length === 0 ? ['quick', 'smoke'] : tiers.filter((tier) => tier !== 'long');
  const chosen: readonly string[] = named.length > 0 ? named : byDefault;
  const all = readdirSync('dist/test', { recursive: true, encoding: 'utf8' })
    .map((file) => `dist/test/${file.replaceAll('\\', '/')}`)
    .filter((file) => file.endsWith('.test.js') && !file.startsWith('dist/test/joined/'))
    .toSorted();
  const found = (paths.length > 0 ? paths : ['test']).flatMap((word) => {
    const path = `dist/${relative('.', word)
      .replaceAll('\\', '/')
      .replace(/^dist\//u, '')
      .replace(/\.ts$/u, '.js')}`;
    const own = all.filter(
      (file) => file === path || (file.startsWith(`${path}/`) && chosen.includes(tierOf(file))),
    );
    if (own.length > 0) return own;
    console.error(
      `Expected a tier (${tiers.join(', ')}), or a file or folder with tests to run, got "${word}"`,
    );
    return process.exit(2);
  });
  return [...new Set(found)];
}

/**
 * Starting a process takes longer than most quick files need to run, so those share two processes. Their tests run one
 * at a time, so that none can disturb another. Every other file has its own process.
 */
function jobsOf(all: readonly string[]): Job[] {
  const quick = all.filter((file) => tierOf(file) === 'quick');
  const others = all.filter((file) => tierOf(file) !== 'quick');
  const halves = [0, 1].map((half) => quick.filter((_, index) => index % 2 === half));
  mkdirSync(joined, { recursive: true });
  const jobs = halves
    .filter((half) => half.length > 0)
    .map((half, index) => {
      const path = `${joined}/quick-${index + 1}.test.js`;
      writeFileSync(path, half.map((file) => `import '../../../../${file}';\n`).join(''));
      return { name: `quick (half ${index + 1})`, args: ['--serial', '--timeout=2m', path] };
    });
  return others.length === 0
    ? jobs
    : [...jobs, { name: [...new Set(others.map(tierOf))].join(', '), args: others }];
}

async function run({ name, args }: Job, index: number): Promise<void> {
  const report = `${joined}/report-${index}.jsonl`;
  writeFileSync(report, '');
  const startMs = performance.now();
  const ava = spawn(process.execPath, [avaScript, '--no-color', ...args], {
    env: { ...testEnvironment(process.env), TEST_REPORT: report, TMPDIR: temporary, TEMP: temporary },
    stdio: ['ignore', 'pipe', 'pipe'],
    // AVA drops its own timeout for good if that expires within a test's `t.timeout`. On SIGINT it names what hangs.
    timeout: (name.includes('long') ? 90 : 40) * 60_000,
    killSignal: 'SIGINT',
  });
  // AVA ends its workers only on SIGINT.
  process.on('SIGTERM', () => ava.kill('SIGINT'));
  let output = '';
  for (const stream of [ava.stdout, ava.stderr])
    stream.setEncoding('utf8').on('data', (text) => (output += text));
  const [code] = await once(ava, 'close');

  const lines = readFileSync(report, 'utf8').split('\n').slice(0, -1);
  const tests = lines.map((line) => JSON.parse(line) as { outcome: keyof typeof counts; title: string });
  const testsOf = (kind: keyof typeof counts) => tests.filter(({ outcome }) => outcome === kind);
  const skipped = testsOf('skipped');
  // A run can also fail by a timeout, an uncaught exception or a file that does not load.
  const failed = Math.max(testsOf('failed').length, code === 0 ? 0 : 1);
  const own = { passed: testsOf('passed').length, failed, skipped: skipped.length };
  for (const key of ['passed', 'failed', 'skipped'] as const) counts[key] += own[key];

  if (failed > 0)
    console.log(output.replaceAll(passedTest, '').replaceAll(avaFrame, '').replace(experimentsNote, ''));
  else for (const { title } of skipped) console.log(`  - [skip] ${title}`);
  console.log(`${name} in ${Math.round((performance.now() - startMs) / 1000)} s: ${summaryOf(own)}`);
}

function summaryOf({ passed, failed, skipped }: typeof counts): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}
