/**
 * Entry point of the worker thread of a cluster's node. The node is an actor: it owns its Raft state, and everything that
 * could change that state first waits in its mailbox.
 *
 * ```text
 * peers' messages ─┐
 * timers ──────────┼─▶ mailbox ─▶ step(state, input) ─▶ effects: persist, send, arm a timer, reply
 * client requests ─┘
 * ```
 *
 * The actor handles one input at a time, so the vote, heartbeat and timer handlers need no mutex. Read on in
 * `src/runtime/actor/mailbox-loop.ts`, which is that loop, and in `src/raft/step.ts`, which is the protocol.
 * `src/runtime/actor/actor.ts` connects the timers and the store to the mailbox, and `port-host.ts` beside it the ports.
 */
import { workerData } from 'node:worker_threads';
import { runThread } from '../src/base/process/launch.js';
import { runNode } from '../src/runtime/supervision/run-node.js';

// `workerData` is a `NodeInit` with the node's ports and options. `runNode` starts the actor, and warms up its code.
runThread(() => runNode(workerData, workerData.code));
