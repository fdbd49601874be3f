/** The floor for the memory of a replica: its three worker threads and its built-in modules, without any of our code. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

const modulesOfMainThread = ['crypto', 'fs/promises', 'net', 'os', 'tls', 'zlib'];
const modulesOfWorkers = {
  supervisor: ['crypto', 'dns/promises', 'fs/promises', 'http', 'https', 'os', 'zlib'],
  node: ['os', 'perf_hooks', 'zlib'],
  logWriter: ['os', 'zlib'],
};
const idleWorker = `
  const { parentPort, workerData } = require('node:worker_threads');
  for (const name of workerData) require(name);
  parentPort.on('message', () => {}).postMessage(null);`;

for (const name of modulesOfMainThread) await import(`node:${name}`);
for (const workerData of Object.values(modulesOfWorkers))
  await once(new Worker(idleWorker, { eval: true, workerData }), 'message');
