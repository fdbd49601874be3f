/**
 * Measures how long a user waits before anything happens: the import of `electorate`, the start of a five-node
 * cluster until it has a ready leader, and `electorate --version` and `--help`. Each runs in turns with its floor:
 * as many empty workers as the cluster has threads, or Node.js with an empty ES module.
 *
 * `node dist/bench/startup.js [FOLDER]` also measures FOLDER, a built checkout.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { median } from '../src/lab/result/statistics/statistics.js';
import {
  checkTarget,
  figure,
  inTurns,
  otherBuild,
  ownBuild,
  printHeader,
  size,
  libraryOf,
} from './support/harness.js';

const builds = [ownBuild, ...otherBuild()];
const rounds = size(7, 1);
const turn = [fileURLToPath(new URL('./support/startup-turn.js', import.meta.url)), String(size(6, 2))];

printHeader(`Start times in ms: medians of ${rounds} rounds`);
const importMs = Array.from({ length: size(25, 1) }, () => {
  const script = `const fromMs = performance.now(); await import('${libraryOf(ownBuild)}'); console.log(performance.now() - fromMs);`;
  return Number(node('--input-type=module', '-e', script));
});
checkTarget('import', median(importMs), '≤', 60, 'ms');

// A cluster has a supervisor and five nodes, and on disk also five log writers.
for (const [store, threads] of [
  ['disk', 11],
  ['memory', 6],
] as const) {
  const sides = inTurns(
    rounds,
    [[String(threads)], ...builds.map((build) => [store, libraryOf(build)])],
    (words) => JSON.parse(node(...turn, ...words)) as number[],
  );
  const floor = `${threads} empty workers`;
  compare(
    `first cluster of a process, ${store}`,
    floor,
    sides.map((turns) => turns.map(([first = NaN]) => first)),
  );
  compare(
    `later cluster, ${store}`,
    floor,
    sides.map((turns) => turns.flatMap((starts) => starts.slice(1))),
  );
}

for (const flag of ['--version', '--help']) {
  const commands = [
    ['--input-type=module', '-e', ''],
    ...builds.map((build) => [join(build, 'dist/src/cli/main.js'), flag]),
  ];
  const sides = inTurns(3 * rounds, commands, (words) => {
    const fromMs = performance.now();
    node(...words);
    return performance.now() - fromMs;
  });
  compare(`electorate ${flag}`, 'empty Node.js', sides);
}

/** @param sides The samples of the floor, of this build, and of the other build if there is one. */
function compare(what: string, floor: string, sides: readonly (readonly number[])[]): void {
  const [floorMs = NaN, ownMs = NaN, otherMs] = sides.map((samples) => median(samples));
  const other = otherMs === undefined ? '' : `, other build ${figure(otherMs)}`;
  console.log(`${what}: ${figure(ownMs)}${other}, ${floor} ${figure(floorMs)}`);
  checkTarget(`relative to ${floor}`, ownMs / floorMs, '≤', 2, 'times');
}

function node(...words: readonly string[]): string {
  return execFileSync(process.execPath, words, { encoding: 'utf8' });
}
