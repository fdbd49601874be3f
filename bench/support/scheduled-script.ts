/**
 * What a user would write to measure write latency under a load. It uses only the public `Cluster`, keeps every sample,
 * and shares no code with the client or the loads of `stress`. `client-cross-check.ts` forks it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '../../src/cluster/cluster.js';

/** The script's argument, as JSON. The parent applies `stop`. */
export interface ScriptTask {
  readonly nodes: number;
  readonly electionTimeoutMs: number;
  readonly durationMs: number;
  readonly load:
    | { readonly kind: 'disk'; readonly forMs: number }
    | { readonly kind: 'stop' | 'main'; readonly forMs: number; readonly everyMs: number };
}

/** The script's second message. Its first says that it has begun to write. */
export interface WriteFigures {
  readonly writes: number;
  readonly acknowledged: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

const writeEveryMs = 10;
const timeoutMs = 10_000;

const { load, durationMs, ...options } = JSON.parse(process.argv[2] ?? '') as ScriptTask;
const cluster = await Cluster.start({ ...options, store: 'memory' });
await cluster.settle();
await cluster.propose('first');
if (load.kind === 'disk') await Promise.all(cluster.nodeIds.map((id) => cluster.slowDisk(id, load.forMs)));

process.send?.('writing');
const beganMs = performance.now();
if (load.kind === 'main')
  for (let atMs = load.everyMs - load.forMs; atMs < durationMs; atMs += load.everyMs)
    setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, load.forMs), atMs);

const writes: Promise<number>[] = [];
for (let number = 0; number < durationMs / writeEveryMs; number += 1) {
  const dueMs = beganMs + number * writeEveryMs;
  while (performance.now() < dueMs) await sleep(1);
  writes.push(
    cluster.propose(number, { timeoutMs }).then(
      () => performance.now() - dueMs,
      () => Infinity,
    ),
  );
}
const sorted = (await Promise.all(writes)).toSorted((a, b) => a - b);
await cluster.stop();

const at = (share: number): number => sorted[Math.ceil(share * sorted.length) - 1] ?? Number.NaN;
const acknowledged = sorted.filter(Number.isFinite).length;
process.send?.({
  writes: sorted.length,
  acknowledged,
  p50Ms: at(0.5),
  p99Ms: at(0.99),
} satisfies WriteFigures);
