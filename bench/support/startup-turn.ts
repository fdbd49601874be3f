/**
 * One turn of `startup.ts`, in a process of its own: starts the same thing several times, and prints the duration of
 * each start in ms as JSON. The arguments are the number of starts, and either a number of empty workers, or a store
 * and the entry point of a build.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type * as Electorate from '../../src/cluster/cluster.js';

/** Starts something, and resolves with the function that stops it. */
type Start = () => Promise<() => Promise<unknown>>;

const emptyWorker =
  "require('node:worker_threads').parentPort.on('message', () => {}).postMessage('started')";

const [count = '', what = '', library] = process.argv.slice(2);
const start = library === undefined ? emptyWorkers(Number(what)) : await cluster(library, what);
const startsMs: number[] = [];
while (startsMs.length < Number(count)) {
  const fromMs = performance.now();
  const stop = await start();
  startsMs.push(performance.now() - fromMs);
  await stop();
}
console.log(JSON.stringify(startsMs));

function emptyWorkers(length: number): Start {
  return async () => {
    const workers = Array.from({ length }, () => new Worker(emptyWorker, { eval: true }));
    await Promise.all(workers.map((worker) => once(worker, 'message')));
    return () => Promise.all(workers.map((worker) => worker.terminate()));
  };
}

async function cluster(entry: string, store: string): Promise<Start> {
  const { Cluster } = (await import(entry)) as typeof Electorate;
  return async () => {
    const started = await Cluster.start({ nodes: 5, store: store as 'disk' | 'memory' });
    await started.waitForLeader();
    return () => started.stop();
  };
}
