/**
 * `npm test [-- TIER... PATH... FLAG...]` runs the chosen tests, and prints the failures, the slowest files and a
 * summary. With flags of AVA, it prints AVA's own output.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { findFlag, parseArguments, type Arguments } from './arguments.js';
import { testEnvironment } from './environment.js';
import { filesOf, jobsOf, type Job } from './jobs.js';
import { describeSlowest, readReport, type FileTime } from './report.js';
import { isStale, watchTests } from './setup.js';
import { tiers } from './tiers.js';

const usage = `npm test -- [TIER...] [PATH[:LINE]...] [FLAG...]

The tiers are ${tiers.join(', ')}.
The default is quick and smoke, or all but long for a folder.
The flags are those of AVA. For --config and debug, use "npx ava".
`;

/** Matches a passed test in AVA's output, with the lines that it has logged. */
const passedTest = /^ {2}[✔√] .*\n(?: {4,}.*\n)*/gmu;
/** AVA warns of the hook with which `ava.config.mjs` writes the report. */
const experimentsNote = /^.*Experiments are enabled.*\n/mu;
/** In a serial run, a stack has one of these frames for each earlier test. */
const avaFrame = /^ +at .*node_modules\/ava\/.*\n/gmu;

/** In a workspace, AVA may be installed above this clone. */
const avaScript = join(createRequire(import.meta.url).resolve('ava'), '../cli.js');
/** Holds the generated files of this run. */
const joined = `dist/test/joined/${process.pid}`;
const counts = { passed: 0, failed: 0, skipped: 0 };
const times: FileTime[] = [];
const { words, flags, forTests, watches, files } = readCommandLine();
if (findFlag(flags, 'help', 'version') !== undefined) {
  if (flags.includes('--help')) console.log(usage);
  const { status } = spawnSync(process.execPath, [avaScript, ...flags], { stdio: 'inherit' });
  process.exit(status ?? 1);
}
if (watches) await watchTests([...words, ...flags, ...forTests]);
if (await isStale()) {
  console.error('The build is stale. Run "npm run build".');
  process.exit(1);
}

const showsAva = flags.length > 0;
const print = flags.includes('--tap') ? console.error : console.log;
mkdirSync(joined, { recursive: true });
/** The temporary folder of the tests. An interrupted test does not remove its own files. */
const temporary = mkdtempSync(resolve(tmpdir(), 'tests-'));
process.on('exit', () => {
  for (const path of [joined, temporary]) rmSync(path, { recursive: true, force: true, maxRetries: 5 });
});
// Ctrl-C reaches AVA too, which then names the pending tests and fails.
process.once('SIGINT', () => (counts.failed += 1));
process.once('SIGTERM', () => (counts.failed += 1));
await Promise.all(jobsOf(files, flags, joined).map(run));
if (!showsAva) for (const line of describeSlowest(times)) print(line);
if (counts.passed + counts.failed === 0) print('No test ran.');
print(summaryOf(counts));
process.exitCode = counts.failed === 0 && counts.passed > 0 ? 0 : 1;

function readCommandLine(): Arguments & { readonly files: readonly string[] } {
  try {
    const given = parseArguments(process.argv.slice(2));
    const direct = findFlag(given.flags, 'config', 'break', 'host', 'port');
    if (direct !== undefined) throw new Error(`${direct} works only with "npx ava"`);
    return { ...given, files: filesOf(given.words) };
  } catch (error) {
    console.error((error as Error).message);
    return process.exit(2);
  }
}

async function run({ name, args }: Job, index: number): Promise<void> {
  const report = resolve(joined, `report-${index}.jsonl`);
  writeFileSync(report, '');
  const startMs = performance.now();
  const color = flags.includes('--color') ? [] : ['--no-color'];
  const ava = spawn(process.execPath, [avaScript, ...color, ...args, ...flags, ...forTests], {
    env: {
      ...testEnvironment(process.env),
      ELECTORATE_TEST_REPORT: report,
      TMPDIR: temporary,
      TEMP: temporary,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    // AVA drops its own timeout for good if that expires within a test's `t.timeout`. On SIGINT it names what hangs.
    timeout: (name.includes('long') ? 90 : 40) * 60_000,
    killSignal: 'SIGINT',
  });
  // AVA ends its workers only on SIGINT.
  process.on('SIGTERM', () => ava.kill('SIGINT'));
  // A reader such as `head` may close the pipe before the run ends.
  if (showsAva)
    for (const stream of [process.stdout, process.stderr]) stream.on('error', () => ava.kill('SIGINT'));
  let output = '';
  for (const stream of ['stdout', 'stderr'] as const)
    ava[stream].setEncoding('utf8').on('data', (text: string) => {
      if (showsAva) process[stream].write(text.replace(experimentsNote, ''));
      else output += text;
    });
  const [code] = await once(ava, 'close');

  const { tests, fileTimes } = readReport(report);
  times.push(...fileTimes);
  const testsOf = (kind: keyof typeof counts) => tests.filter(({ outcome }) => outcome === kind);
  const skipped = testsOf('skipped');
  // A run can also fail by a timeout, an uncaught exception or a file that does not load.
  const failed = Math.max(testsOf('failed').length, code === 0 ? 0 : 1);
  const own = { passed: testsOf('passed').length, failed, skipped: skipped.length };
  for (const key of ['passed', 'failed', 'skipped'] as const) counts[key] += own[key];

  if (showsAva) return;
  if (failed > 0)
    console.log(
      output
        .replaceAll('\r\n', '\n')
        .replaceAll(passedTest, '')
        .replaceAll(avaFrame, '')
        .replace(experimentsNote, ''),
    );
  else for (const { title } of skipped) console.log(`  - [skip] ${title}`);
  console.log(`${name} in ${Math.round((performance.now() - startMs) / 1000)} s: ${summaryOf(own)}`);
}

function summaryOf({ passed, failed, skipped }: typeof counts): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}
