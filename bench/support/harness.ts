/** What the benchmarks share: the builds to compare, the machine, the results, and whether each target was met. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Machine } from '../../src/lab/result/format/machine.js';
import type { Result } from '../../src/lab/result/format/result.js';
import { describeMachine } from '../../src/lab/run/observe-machine.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { reportOf } from '../../src/report/report.js';
import { renderText } from '../../src/report/render/text.js';

/** Whether `--smoke` was passed. A smoke run takes seconds and only checks that the benchmark works. */
export const isSmoke: boolean = process.argv.includes('--smoke');

/** Returns the sample size: `smoke` in a smoke run, otherwise `full`. */
export function size(full: number, smoke: number): number {
  return isSmoke ? smoke : full;
}

/** The root folder of this build. */
export const ownBuild: string = fileURLToPath(new URL('../../..', import.meta.url));

/** Returns the URL of the module that an import of `entry` loads from a built checkout. */
export function libraryOf(build: string, entry: string = 'electorate'): string {
  return pathToFileURL(createRequire(resolve(build, 'package.json')).resolve(entry)).href;
}

/** Returns the built checkout that the command line names, if any. Exits if the folder is not one. */
export function otherBuild(): string[] {
  const folder = process.argv.slice(2).find((word) => word !== '--smoke');
  if (folder === undefined) return [];
  if (existsSync(join(folder, 'dist/src/index.js'))) return [folder];
  console.error(`Expected FOLDER to be a built checkout, got ${folder}`);
  return process.exit(2);
}

/** Measures each side once per round, in an order that reverses each round. Returns the samples of each side. */
export function inTurns<S, T>(rounds: number, sides: readonly S[], measure: (side: S) => T): T[][] {
  const turns = sides.map((side) => ({ side, samples: [] as T[] }));
  for (let round = 0; round < rounds; round += 1)
    for (const { side, samples } of round % 2 === 0 ? turns : turns.toReversed()) samples.push(measure(side));
  return turns.map(({ samples }) => samples);
}

/**
 * Prints the benchmark's title and the machine. Call this first, so that the load average does not include
 * the benchmark.
 */
export function printHeader(question: string): void {
  const { node, platform, cores, cpu, load }: Machine = describeMachine();
  console.log(`${question}\nNode ${node}, ${platform}, ${cores} × ${cpu}, load ${load.toFixed(2)}`);
  if (/\b(?:T|R|h)\b/u.test(question))
    console.log('T: election timeout, R: election jitter, h: heartbeat interval, all in ms');
  if (isSmoke) console.log('Smoke run: the sample is too small for meaningful results.');
}

/** Prints the same report as the CLI. */
export function printReport(result: Result): void {
  console.log(`\n${renderText(reportOf(result))}\n`);
}

/** Formats a number with at least three significant digits. */
export function figure(value: number): string {
  const magnitude = Math.abs(value);
  if (magnitude >= 1000) return Math.round(value).toLocaleString('en-US');
  return magnitude >= 100 || magnitude === 0 ? value.toFixed(0) : value.toPrecision(3);
}

/** Formats the median of these samples with their range. */
export function spreadOf(samples: readonly number[]): string {
  if (samples.length === 0) return '';
  if (samples.length === 1) return text(median(samples));
  return `${text(median(samples))} (${text(Math.min(...samples))} to ${text(Math.max(...samples))})`;
}

function text(value: number): string {
  return Number.isInteger(value) && value < 1000 ? String(value) : figure(value);
}

/** Prints a measurement next to its target. A missed target is reported but does not fail the benchmark. */
export function checkTarget(
  what: string,
  measured: number,
  comparison: '≤' | '≥',
  limit: number,
  unit: string,
): void {
  const reached = comparison === '≤' ? measured <= limit : measured >= limit;
  console.log(
    `${reached ? 'reached' : 'MISSED '}  ${what}: ${figure(measured)} ${unit} (aim ${comparison} ${figure(limit)})`,
  );
}
