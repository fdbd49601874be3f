/** Entry point of a thread that replies whether any of the given stores is locked. */
import { parentPort, workerData } from 'node:worker_threads';
import { isStoreLocked } from '../src/runtime/storage/lock-probe.js';

const { paths } = workerData as { readonly paths: readonly string[] };
parentPort?.postMessage((await Promise.all(paths.map(isStoreLocked))).includes(true));
