/** Entry point of a replica's supervisor thread. `workerData` is a `ReplicaInit`. */
import { workerData } from 'node:worker_threads';
import { runThread } from '../src/base/process/launch.js';
import { runReplicaSupervisor } from '../src/replica/supervisor.js';

runThread(() => runReplicaSupervisor(workerData));
