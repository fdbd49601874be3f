/** Entry point of the thread that runs a user's state machine. `workerData` is a `MachineInit`. */
import { workerData } from 'node:worker_threads';
import { runThread } from '../src/base/process/launch.js';
import { userFramesOf } from '../src/base/stack-text.js';
import { loadClass } from '../src/machine/load-class.js';
import type { ExitCall, MachineInit } from '../src/machine/machine-worker.js';
import { serveMachine } from '../src/machine/serve-machine.js';

const init = workerData as MachineInit;
// `process.exit` emits this event synchronously, so the stack shows who called it.
process.once('exit', () =>
  init.port.postMessage({ exitFrames: userFramesOf(new Error()) } satisfies ExitCall),
);
runThread(async () => {
  const Machine = await loadClass(init);
  serveMachine(init.port, new Machine());
});
