/**
 * Runs every benchmark in its own process, one at a time, and fails if any of them fails. With `--smoke`,
 * which is passed on, the figures do not matter, so most benchmarks run two at a time.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isSmoke } from './support/harness.js';

const notBenchmarks = new Set(['run-all.js', 'baseline.js', 'results.js']);
/** Benchmarks whose full run takes longer than ten minutes. */
const slow = new Set([
  'cpu-limit.js',
  'cpu-starvation.js',
  'designs.js',
  'killed-leader.js',
  'large-state.js',
  'load-cross-check.js',
  'threads-against-simulation.js',
  'peers.js',
  'slow-elections.js',
  'partial-failures.js',
  'soak.js',
  'starved-replicas.js',
]);
/**
 * Benchmarks that run alone even with `--smoke`, because they use every core or have timeouts too short for a
 * busy machine.
 */
const alone = new Set([
  'campaign-latency.js',
  'client-cross-check.js',
  'designs.js',
  'killed-leader.js',
  'load-cross-check.js',
  'overload.js',
  'pause-cross-check.js',
  'paused-followers.js',
  'peers.js',
  'recorded-pauses.js',
  'replica-builds.js',
  'replicas.js',
  'slow-leader.js',
  'soak.js',
  'cpu-limit.js',
  'cpu-starvation.js',
  'starved-replicas.js',
  'thread-pool.js',
]);
const folder = fileURLToPath(new URL('.', import.meta.url));
const benches = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
  (file) => file.endsWith('.js') && !file.startsWith('support') && !notBenchmarks.has(file),
);
const sideBySide = isSmoke ? benches.filter((file) => !alone.has(basename(file))) : [];
const queue = sideBySide.values();
await Promise.all([runEach(queue), runEach(queue)]);
await runEach(benches.filter((file) => !sideBySide.includes(file)));

async function runEach(files: Iterable<string>): Promise<void> {
  for (const file of files) {
    const beganMs = performance.now();
    const bench = spawn(process.execPath, [folder + file, ...process.argv.slice(2)], {
      stdio: isSmoke ? 'pipe' : 'inherit',
      timeout: slow.has(basename(file)) ? 4 * 3_600_000 : 600_000,
    });
    // In a smoke run, buffer the output until the benchmark ends, so that concurrent benchmarks do not
    // interleave their lines.
    let held = '';
    if (isSmoke) held = `── ${file}\n`;
    else console.log(`── ${file}`);
    for (const stream of [bench.stdout, bench.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => (held += text));
    const [code, signal] = (await once(bench, 'close')) as [number | null, string | null];
    const seconds = ((performance.now() - beganMs) / 1000).toFixed(0);
    console.log(
      `${held}${code === 0 ? '──' : `  ✘ failed with ${code ?? signal}:`} ${file} took ${seconds} s`,
    );
    if (code !== 0) process.exitCode = 1;
  }
}
