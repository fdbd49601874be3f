/** Entry point of a Raft node's worker thread. `workerData` is a `NodeInit`, to which `cached-node.ts` adds `code`. */
import { workerData } from 'node:worker_threads';
import { runThread } from '../src/base/launch.js';
import { runNode } from '../src/supervision/run-node.js';

runThread(() => runNode(workerData, workerData.code));
