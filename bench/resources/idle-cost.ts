/**
 * Measures the CPU usage of an idle cluster. The cost of waking a thread varies widely between machines, so
 * the benchmark also measures bare threads that wake as often and exchange the same heartbeats without Raft.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { MessageChannel, Worker } from 'node:worker_threads';
import { measureWarmNodes } from '../../src/runtime/supervision/warm-up/measured.js';
import { idleTickMsFor } from '../../src/base/time/clock.js';
import { coreOptions } from '../../src/base/options/core-options.js';
import { summarize, type Summary } from '../../src/lab/result/statistics/statistics.js';
import { Cluster } from '../../src/cluster/cluster.js';
import type { NodeData } from '../support/bare-idle-thread.js';
import { checkTarget, printHeader, figure, size } from '../support/harness.js';

measureWarmNodes();

const heartbeatMs = 30;
const tickMs = idleTickMsFor(coreOptions({ heartbeatMs }));
/** Wait for the JIT compiler to finish, so that the measurement reflects the steady state. */
const warmUpSeconds = size(90, 1);

printHeader(`CPU usage of an idle cluster: five nodes, disk store, h = ${heartbeatMs}`);
const bare = await costOfBareThreads();
const { first, idle, heard: subscribed } = await costOfCluster();
console.log(
  `${idle.count} seconds: min ${figure(idle.min)} %, max ${figure(idle.max)} % of a core; ` +
    `mean of the ${first.count} seconds of JIT warm-up: ${figure(first.mean)} %`,
);
console.log(`Bare threads: p50 ${figure(bare.p50)} %`);
console.log(`With an event subscriber: p50 ${figure(subscribed.p50)} %`);
checkTarget('median usage of one core', idle.p50, '≤', 5, '%');

async function costOfCluster(): Promise<Record<'first' | 'idle' | 'heard', Summary>> {
  await using cluster = await Cluster.start({ nodes: 5, heartbeatMs, seed: 1 });
  await cluster.settle();
  const shares = { first: await measureSeconds(warmUpSeconds), idle: await measureSeconds(size(20, 1)) };
  cluster.subscribe(() => {});
  return { heard: await measureSeconds(size(10, 1)), ...shares };
}

async function costOfBareThreads(): Promise<Summary> {
  const lines = Array.from({ length: 4 }, () => new MessageChannel());
  const threads = [lines.map(({ port1 }) => port1), ...lines.map(({ port2 }) => [port2])].map((ports, at) => {
    const workerData: NodeData = { ports, leads: at === 0, periodMs: at === 0 ? heartbeatMs : tickMs };
    return new Worker(new URL('../support/bare-idle-thread.js', import.meta.url), {
      workerData,
      transferList: ports,
    });
  });
  await delay(1000 * warmUpSeconds);
  const cost = await measureSeconds(size(7, 1));
  await Promise.all(threads.map((thread) => thread.terminate()));
  return cost;
}

/** Samples the CPU usage of this process once per second, in per cent of one core. */
async function measureSeconds(seconds: number): Promise<Summary> {
  const shares: number[] = [];
  for (let second = 0; second < seconds; second += 1) {
    const startMs = performance.now();
    const start = process.cpuUsage();
    await delay(1000);
    const { user, system } = process.cpuUsage(start);
    shares.push(((user + system) / 1000 / (performance.now() - startMs)) * 100);
  }
  return summarize(shares);
}
