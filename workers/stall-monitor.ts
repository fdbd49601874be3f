/** Entry point of the thread that detects machine stalls. */
import { workerData } from 'node:worker_threads';
import { runStallMonitor } from '../src/lab/contention/stall-monitor.js';
import type { HelperInit } from '../src/lab/contention/helper-thread.js';

runStallMonitor((workerData as HelperInit).port);
