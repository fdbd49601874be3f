/**
 * Measures simulated elections per second on two cores, with and without invariant checks. The cluster has
 * five nodes, a timeout and jitter of 150 ms each, and zero network and disk latency.
 */
import { fileURLToPath } from 'node:url';
import { Piscina } from 'piscina';
import { fixedDelay } from '../src/options/delay.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { median } from '../src/lab/result/statistics.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';
import type { Reply, Task } from './support/simulated-elections-thread.js';

printHeader('Simulated elections per second, on two cores');
const threads = 2;
const pool = new Piscina({
  filename: fileURLToPath(new URL('./support/simulated-elections-thread.js', import.meta.url)),
  minThreads: threads,
  maxThreads: threads,
});

/** Runs all threads concurrently and combines their rates. Each thread times its own elections. */
async function measure(checked: boolean, round: number): Promise<{ elections: number; steps: number }> {
  const elections = size(100_000, 4_000);
  const tasks = Array.from({ length: threads }, (_, thread): Task => {
    return { elections, checked, seed: round * threads + thread };
  });
  const replies = await Promise.all(tasks.map((task): Promise<Reply> => pool.run(task)));
  const sum = (of: (reply: Reply) => number): number =>
    replies.reduce((total, reply) => total + of(reply), 0);
  return {
    elections: sum(({ seconds }) => elections / seconds),
    steps: sum(({ steps, seconds }) => steps / seconds) / threads,
  };
}

// Warm up the JIT compiler, then interleave the variants.
await measure(true, 0);
const rounds = size(7, 2);
const plain: { elections: number; steps: number }[] = [];
const checked: { elections: number; steps: number }[] = [];
const whole: number[] = [];
for (let round = 1; round <= rounds; round += 1) {
  plain.push(await measure(false, round));
  checked.push(await measure(true, round));
  whole.push(await measureWhole(round));
}
await pool.destroy();

/** Measures the rate of `runExperiment` on one thread, which also analyses and stores every election. */
async function measureWhole(seed: number): Promise<number> {
  const elections = size(50_000, 2_000);
  const rules = { rankedSuccessors: false };
  const startMs = performance.now();
  await runExperiment('bench', [
    {
      engine: 'simulation',
      elections,
      linkDelay: fixedDelay(0),
      storeDelay: fixedDelay(0),
      cluster: { seed, retryJitterMs: 2, successorSlotMs: 4, rules },
    },
  ]);
  return (1000 * elections) / (performance.now() - startMs);
}
console.log(`${rounds} rounds each, ${figure(size(100_000, 4_000))} elections per thread and round; medians`);
checkTarget('elections per second', median(plain.map((rate) => rate.elections)), '≥', 60_000, '/s');
const share = median(whole) / (median(plain.map((rate) => rate.elections)) / threads);
checkTarget('elections per second per thread through runExperiment', median(whole), '≥', 15_000, '/s');
checkTarget('runExperiment throughput relative to the simulator', 100 * share, '≥', 50, '%');
checkTarget(
  'elections per second with invariant checks',
  median(checked.map((rate) => rate.elections)),
  '≥',
  30_000,
  '/s',
);
checkTarget(
  'steps per second per core with invariant checks',
  median(checked.map((rate) => rate.steps)),
  '≥',
  1_500_000,
  '/s',
);
