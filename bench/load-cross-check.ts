/**
 * Checks the election latency that `bench --contention` reports: under a load against a plain user script that makes
 * its own load, and without one against plain `bench`. The sides take turns.
 */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { Cluster } from '../src/cluster/cluster.js';
import { latenciesOf } from '../src/lab/result/figures/latency.js';
import { median, medianInterval } from '../src/lab/result/statistics/statistics.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { busyProcess } from './support/busy-process.js';
import { checkTarget, figure, printHeader, size } from './support/harness.js';

type Measure = () => Promise<number[]>;

const rounds = size(4, 1);
const elections = size(25, 1);
const loops = 4 * availableParallelism();
/** A script's nodes have not warmed up, so its first elections do not count. */
const warmUps = size(4, 0);

const pairs: Readonly<Record<string, readonly [reference: string, measure: Measure]>> = {
  none: ['plain bench', () => bench(undefined)],
  'burners:4x': ['a script', () => script(busyThread)],
  'processes:4x': ['a script', () => script(busyProcess)],
};

printHeader(`Election latency by method, in ms: five nodes, T = 150, ${rounds * elections} elections each`);
for (const [contention, [reference, measure]] of Object.entries(pairs)) {
  const sides = [
    { name: 'bench --contention', measure: () => bench(contention), samples: [] as number[] },
    { name: reference, measure, samples: [] as number[] },
  ];
  for (let round = 0; round < rounds; round += 1)
    for (const side of round % 2 === 0 ? sides : sides.toReversed())
      side.samples.push(...(await side.measure()));
  const intervals = sides.map(({ name, samples }) => {
    const [low, high] = medianInterval(samples) ?? [0, Infinity];
    console.log(
      `${contention}, ${name}: p50 ${figure(median(samples))} (95 % CI ${figure(low)} to ${figure(high)})`,
    );
    return { low, high };
  });
  const gapMs = Math.max(...intervals.map(({ low }) => low)) - Math.min(...intervals.map(({ high }) => high));
  checkTarget('gap between the two intervals', Math.max(0, gapMs), '≤', 0, 'ms');
}

async function bench(contention: string | undefined): Promise<number[]> {
  const { cells } = await runExperiment('bench', [{ contention, elections }]);
  return cells.flatMap((measured) => latenciesOf(measured));
}

/**
 * Uses only the `Cluster` API. It hangs the leader, which to a follower is the same as the benchmark's crash, because a
 * script's restart would put a new thread with cold code into every election.
 */
async function script(startLoop: () => Promise<AsyncDisposable>): Promise<number[]> {
  await using cluster = await Cluster.start({ nodes: 5 });
  await cluster.waitForLeader();
  const running = await Promise.all(Array.from({ length: loops }, startLoop));
  const times: number[] = [];
  try {
    while (times.length < warmUps + elections) {
      const { id } = await cluster.settle();
      // The pause ends at a random point of the heartbeat interval.
      await setTimeout((4 + Math.random()) * cluster.options.heartbeatMs);
      const elected = cluster.waitFor('elected');
      const { atMs } = await cluster.hang(id);
      times.push((await elected).atMs - atMs);
      await cluster.resume(id);
    }
  } finally {
    await Promise.all(running.map((loop) => loop[Symbol.asyncDispose]()));
  }
  return times.slice(warmUps);
}

async function busyThread(): Promise<AsyncDisposable> {
  const worker = new Worker('for (;;);', { eval: true });
  await once(worker, 'online');
  return { [Symbol.asyncDispose]: async () => void (await worker.terminate()) };
}
