/** Entry point of a Raft node's worker thread. `workerData` is a `NodeInit`, to which `cached-node.ts` adds `code`. */
import { workerData } from 'node:worker_threads';
import { runActor } from '../src/actor/actor.js';
import type { NodeInit } from '../src/actor/node-ports.js';
import { runThread } from '../src/base/process/launch.js';
import { runEach } from '../src/base/process/thread-reuse.js';
import { runNode } from '../src/supervision/run-node.js';

// A thread that is reused for a later incarnation has already warmed up.
runThread(() =>
  runEach<NodeInit>(workerData, (init) =>
    init === workerData ? runNode(init, workerData.code) : runActor(init),
  ),
);
