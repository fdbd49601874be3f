/** Entry point of the thread that runs a user's state machine. `workerData` is a `MachineInit`. */
import { workerData } from 'node:worker_threads';
import { unflattenEntries } from '../src/base/flat-entries.js';
import { machineFailure } from '../src/base/failure.js';
import { runThread } from '../src/base/launch.js';
import { userFramesOf } from '../src/base/stack-text.js';
import { CurrentCall } from '../src/machine/call-watch.js';
import { lengthOf, ResultPacker } from '../src/machine/large-result.js';
import { digestOf } from '../src/machine/outcomes.js';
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

  let handle: ((message: ToMachine) => Promise<void>) | null = null;
  let last = Promise.resolve();
  init.port.on('message', (message: SharedArrayBuffer | ToMachine) => {
    if (!('type' in message)) handle = handlerFor(instance, new CurrentCall(message));
    // A request waits for the one before it, whose methods may be async.
    else last = last.then(() => handle?.(message));
  });
});

/**
 * The thread runs no further query while the node has yet to receive results of this length. That bounds the memory
 * of any number of concurrent reads, and lets commands come between them.
 */
const maxUnreceivedLength = 4 * 2 ** 20;

function handlerFor(
  instance: InstanceType<MachineClass>,
  currentCall: CurrentCall,
): (message: ToMachine) => Promise<void> {
  const host = new StateMachineHost(instance, currentCall);
  let sentLength = 0;
  const take = async (
    message: ToMachine,
  ): Promise<readonly [result: unknown, transferred: ArrayBuffer[]]> => {
    const packer = new ResultPacker();
    switch (message.type) {
      case 'apply': {
        const [first, last] = message.awaited;
        const results = await host.apply(unflattenEntries(message.entries), (result, index) =>
          index >= first && index <= last ? packer.pack(result) : digestOf(index, result),
        );
        return [results, packer.buffers];
      }
      case 'query': {
        const room = maxUnreceivedLength - (sentLength - message.receivedLength);
        const results = await host.query(message.queries, room);
        for (const result of results) sentLength += lengthOf(result);
        return [results.map((result) => packer.pack(result)), packer.buffers];
      }
      case 'snapshot': {
        const parts = await host.snapshot();
        return [parts, Array.isArray(parts) ? memoryOf(parts) : []];
      }
      case 'restore':
        return [await host.restore(message.parts), []];
    }
  };
  return async (message) => {
    let reply: FromMachine;
    let transferred: ArrayBuffer[] = [];
    try {
      let result: unknown;
      [result, transferred] = await take(message);
      reply = { result };
    } catch (error) {
      reply = { failure: machineFailure(error, describe(error), userFramesOf(error)) };
    }
    currentCall.set(null);
    init.port.postMessage(reply, transferred);
  };
}
