/** Entry point of the thread that runs a user's state machine. */
import { workerData } from 'node:worker_threads';
import { setHostedMachine } from '../src/base/process/hosted-machine.js';
import { application, runThread } from '../src/base/process/launch.js';
import { userFramesOf } from '../src/base/stack-text.js';
import { CurrentCall } from '../src/runtime/machine/call-watch.js';
import { createInstance, loadClass } from '../src/runtime/machine/load-class.js';
import type { ExitCall, MachineInit } from '../src/runtime/machine/machine-worker.js';
import { SafePoint, type SafePointInit } from '../src/runtime/machine/safe-point.js';
import { serveMachine } from '../src/runtime/machine/serve-machine.js';

const init = workerData as MachineInit & { readonly safePoint: SafePointInit };
const safePoint = new SafePoint(init.safePoint, init.port);
// `process.exit` emits this event synchronously, so the stack shows who called it.
process.once('exit', () =>
  init.port.postMessage({ exitFrames: userFramesOf(new Error()) } satisfies ExitCall),
);
let call: CurrentCall | null = null;
setHostedMachine({
  module: init.module,
  parentModule: application().machineModule,
  isCalled: () => call !== null && call.method !== null,
});
runThread(async () => {
  const Machine = await safePoint.run(() => loadClass(init));
  await safePoint.run(() => {
    serveMachine(init.port, safePoint.guard(createInstance(Machine)));
    // The node's first message is the memory in which the calls are recorded.
    init.port.once('message', (memory: SharedArrayBuffer) => (call = new CurrentCall(memory)));
  });
});
