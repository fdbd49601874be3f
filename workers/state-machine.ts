/** Entry point of the thread that runs a user's state machine. `workerData` is a `MachineInit`. */
import { workerData } from 'node:worker_threads';
import { unflattenEntries } from '../src/base/flat-entries.js';
import { runThread } from '../src/base/launch.js';
import { userFramesOf } from '../src/base/stack-text.js';
import { CurrentCall } from '../src/machine/call-watch.js';
import { describe } from '../src/machine/results.js';
import { StateMachineHost } from '../src/machine/state-machine-host.js';
import { memoryOf, type FromMachine, type ToMachine } from '../src/machine/machine-thread.js';
import { loadClass, type MachineClass } from '../src/machine/load-class.js';
import type { ExitCall, MachineInit } from '../src/machine/machine-worker.js';

const init = workerData as MachineInit;
// `process.exit` emits this event synchronously, so the stack shows who called it.
process.once('exit', () =>
  init.port.postMessage({ exitFrames: userFramesOf(new Error()) } satisfies ExitCall),
);
runThread(async () => {
  // Calls that arrive while the module loads are queued in the port.
  const Machine = await loadClass(init);
  const instance = new Machine();

  let respond: ((message: ToMachine) => Promise<void>) | null = null;
  let last = Promise.resolve();
  init.port.on('message', (message: SharedArrayBuffer | ToMachine) => {
    if (!('type' in message)) respond = responder(instance, new CurrentCall(message));
    // A request waits for the one before it, whose methods may be async.
    else last = last.then(() => respond?.(message));
  });
});

function responder(
  instance: InstanceType<MachineClass>,
  currentCall: CurrentCall,
): (message: ToMachine) => Promise<void> {
  const host = new StateMachineHost(instance, currentCall);
  return async (message) => {
    let response: FromMachine;
    let given: readonly Uint8Array[] = [];
    try {
      const answer = await take(host, message);
      if (message.type === 'snapshot' && Array.isArray(answer)) given = answer;
      response = { answer };
    } catch (error) {
      response = { error: `${describe(error)}${userFramesOf(error)}` };
    }
    currentCall.set(null);
    init.port.postMessage(response, memoryOf(given));
  };
}

function take(host: StateMachineHost, message: ToMachine): Promise<unknown> {
  switch (message.type) {
    case 'apply':
      return host.apply(unflattenEntries(message.entries));
    case 'query':
      return host.query(message.queries);
    case 'snapshot':
      return host.snapshot();
    case 'restore':
      return host.restore(message.parts);
  }
}
