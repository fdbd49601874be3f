/** Entry point of a cluster's supervisor thread. `workerData` is a `SupervisorInit`. */
import { workerData } from 'node:worker_threads';
import { runThread } from '../src/base/process/launch.js';
import { runSupervisor } from '../src/cluster/supervisor/supervisor.js';

runThread(() => runSupervisor(workerData));
