/** Entry point of the thread that samples the other threads of its process during a stress run. */
import { workerData } from 'node:worker_threads';
import { runSampler } from '../src/lab/contention/pressure-sampler.js';
import type { HelperInit } from '../src/lab/contention/helper-thread.js';

runSampler((workerData as HelperInit).port);
