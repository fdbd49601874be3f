/**
 * Counts the writes of one client in the first three seconds of a cluster, in which V8 has optimized little. Three
 * nodes keep their logs in memory, and each turn has a new process.
 *
 * `node dist/bench/writes/first-writes.js [FOLDER]` runs FOLDER, a built checkout, in turns with this build.
 */
import { execFileSync } from 'node:child_process';
import { median } from '../../src/lab/result/statistics.js';
import {
  checkTarget,
  figure,
  inTurns,
  libraryOf,
  otherBuild,
  ownBuild,
  printHeader,
  size,
} from '../support/harness.js';

const script = `
  const { Cluster } = await import(process.argv[1]);
  const cluster = await Cluster.start({ nodes: 3, store: 'memory' });
  await cluster.waitForLeader();
  const endMs = performance.now() + ${size(3000, 50)};
  let writes = 0;
  for (; performance.now() < endMs; writes += 1) await cluster.propose('x'.repeat(100));
  await cluster.stop();
  process.stdout.write(String(writes));`;

const rounds = size(5, 1);
printHeader(`Writes of one client in a cluster's first three seconds: medians of ${rounds} rounds`);
const [own = NaN, other] = inTurns(rounds, [ownBuild, ...otherBuild()], countWrites).map((counts, at) => {
  console.log(`${at === 0 ? 'this' : 'other'} build: ${figure(median(counts))} (${counts.join(', ')})`);
  return median(counts);
});
if (other !== undefined)
  checkTarget('relative to the other build, if that is 0.3.0', own / other, '≥', 2, 'times');

function countWrites(build: string): number {
  const words = ['--input-type=module', '--eval', script, libraryOf(build)];
  return Number(execFileSync(process.execPath, words, { encoding: 'utf8' }));
}
