/** The state machine's side of its port: runs the node's requests one at a time, and replies to each. */
import type { MessagePort } from 'node:worker_threads';
import { machineFailure } from '../../base/failure.js';
import { unflattenEntries } from '../../base/flat-entries.js';
import { userFramesOf } from '../../base/stack-text.js';
import { CurrentCall } from './call-watch.js';
import { digestOf } from './digest.js';
import { lengthOf, ResultPacker } from './large-result.js';
import type { MachineClass } from './load-class.js';
import { memoryOf, type FromMachine, type ToMachine } from './machine-thread.js';
import { describe } from './results.js';
import { StateMachineHost } from './state-machine-host.js';

/**
 * Serves the requests that arrive on `port`, including those that were queued while the module loaded.
 *
 * @param before Runs before each request, which waits for it. It must not reject.
 */
export function serveMachine(
  port: MessagePort,
  instance: InstanceType<MachineClass>,
  before?: (request: ToMachine) => Promise<void>,
): void {
  let handle: ((message: ToMachine) => Promise<void>) | null = null;
  let last = Promise.resolve();
  port.on('message', (message: SharedArrayBuffer | ToMachine) => {
    if (!('type' in message)) handle = handlerFor(port, instance, new CurrentCall(message));
    // A request waits for the one before it, whose methods may be async.
    else last = (before ? last.then(() => before(message)) : last).then(() => handle?.(message));
  });
}

/**
 * The thread runs no further query while the node has yet to receive results of this length. That bounds the memory
 * of any number of concurrent reads, and lets commands come between them.
 */
const maxUnreceivedLength = 4 * 2 ** 20;

function handlerFor(
  port: MessagePort,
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
          index >= first && index <= last ? packer.pack(result, index) : digestOf(index, result),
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
  let fatal: FromMachine | null = null;
  return async (message) => {
    // After a failed `restore`, the requests behind it would run on an instance that lacks the state.
    if (fatal !== null) return port.postMessage(fatal);
    let reply: FromMachine;
    let transferred: ArrayBuffer[] = [];
    try {
      let result: unknown;
      [result, transferred] = await take(message);
      reply = { result };
    } catch (error) {
      reply = fatal = { failure: machineFailure(error, describe(error), userFramesOf(error)) };
    }
    currentCall.set(null);
    port.postMessage(reply, transferred);
  };
}
