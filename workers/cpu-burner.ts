/** Entry point of a worker thread that runs a busy loop to create CPU contention. */
import { workerData } from 'node:worker_threads';
import { burn } from '../src/lab/contention/burn.js';
import type { HelperInit } from '../src/lab/contention/helper-thread.js';

burn((workerData as HelperInit).port, Number(process.argv[2]));
