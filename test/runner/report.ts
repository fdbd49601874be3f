/** The report of a run of AVA has one line of JSON for each test, which `ava.config.mjs` writes, and for each duration. */
import { appendFileSync, readFileSync } from 'node:fs';

/** The result of one test. */
export interface TestResult {
  readonly outcome: 'passed' | 'failed' | 'skipped';
  readonly title: string;
}

/** Time spent on a compiled file: by its own process, or by one of its tests in a shared process. */
export interface FileTime {
  /** A path or URL that ends in `dist/test/…`. */
  readonly file: string;
  readonly ms: number;
}

const listedFiles = 10;
/** A run of fewer files needs no list. */
const minFiles = 5;

/** Adds the lifetime of this process to the report, if there is one. AVA's events omit the time to load a file. */
export function reportDuration(file: string): void {
  const report = process.env['ELECTORATE_TEST_REPORT'];
  // A test's own runs of AVA must not add to the report.
  delete process.env['ELECTORATE_TEST_REPORT'];
  if (report === undefined || file.includes('/dist/test/joined/')) return;
  process.on('exit', () => {
    const time: FileTime = { file, ms: process.uptime() * 1000 };
    appendFileSync(report, `${JSON.stringify(time)}\n`);
  });
}

/** Reads the report of a run that has ended. */
export function readReport(path: string): { tests: TestResult[]; fileTimes: FileTime[] } {
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  const entries = lines.map((line) => JSON.parse(line) as TestResult | FileTime);
  return {
    tests: entries.filter((entry) => 'outcome' in entry),
    fileTimes: entries.filter((entry) => 'file' in entry),
  };
}

/** Returns the lines that list the sources of the ten slowest files, or none for a run of a few files. */
export function describeSlowest(times: readonly FileTime[]): string[] {
  const totals = new Map<string, number>();
  for (const { file, ms } of times) {
    const source = file.replace(/^.*dist\/(test\/.*)\.js$/u, '$1.ts');
    totals.set(source, (totals.get(source) ?? 0) + ms);
  }
  if (totals.size < minFiles) return [];
  const slowest = [...totals].toSorted((a, b) => b[1] - a[1]).slice(0, listedFiles);
  return [
    'The slowest files:',
    ...slowest.map(([file, ms]) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}`),
  ];
}
