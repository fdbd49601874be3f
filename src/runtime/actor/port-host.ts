/** Runs an actor behind the ports of a `NodeInit`, as on the thread of a cluster's node. */
import type { MessagePort } from 'node:worker_threads';
import { ElectorateError } from '../../base/errors.js';
import { failureOf } from '../../base/failure.js';
import { nodeEventLoop } from '../../base/time/clock.js';
import { learnTimerResolution } from '../../base/time/timer-resolution.js';
import { Actor } from './actor.js';
import type { Control } from './control.js';
import type { EventSink, NodeHost } from './host.js';
import type { NodeInit } from './node-ports.js';
import type { Requests } from './node-requests.js';
import { serveCalls } from './remote-calls.js';
import { nodeRuntime, type Runtime } from './runtime.js';
import { Transport } from './transport/transport.js';

/**
 * Runs a node on this thread. Resolves after the supervisor has closed the Raft port and all resources are
 * released. If the store cannot be opened, it reports that to the supervisor and resolves. A rejection means
 * a bug and must end the thread.
 */
export async function runActor(init: NodeInit, parts: Partial<Runtime> = {}): Promise<void> {
  const runtime = { ...nodeRuntime, ...parts };
  // Measure now, because the thread is idle only until the other nodes learn that it has started.
  if (runtime.loop === nodeEventLoop) await learnTimerResolution(nodeEventLoop);
  const transport = new Transport(init, runtime.platform);
  const closePorts = (): void => {
    init.controlPort.close();
    init.requestPort.close();
    init.eventPort.close();
    transport.close();
    init.machinePort?.close();
  };
  try {
    const actor = await Actor.open(init, hostOf(init, transport), runtime);
    if (actor instanceof ElectorateError) return transport.openFailed(failureOf('store', actor));
    serveClient(actor.control, init);
    transport.opened(runtime.platform.osThreadId(), actor.storedTerm);
    const running = actor.run();
    transport.listen({
      onInput: (input) => actor.take(input),
      onDirect: (messages) => actor.receive(messages),
      onArrived: () => actor.handleMail(),
      onClose: () => actor.stop(),
    });
    await running;
    // A real thread finishes its call first. Nobody must hear from the node meanwhile, or wait for it. The store
    // stays locked, so that no other process starts a state machine beside this one.
    if (init.machinePort !== undefined) closePorts();
    await actor.close();
  } finally {
    closePorts();
  }
}

/** Passes a client's batched requests and its remote calls to a node. Each kind has its own port. */
export function serveClient(
  control: Control,
  { controlPort, requestPort }: Pick<NodeInit, 'controlPort' | 'requestPort'>,
): void {
  requestPort.on('message', (requests: Requests) => control.take(requests));
  serveCalls(controlPort, control.methods);
}

/**
 * Posts events to a port. The receiving thread may send back the number of its listeners, in shared memory. Until it
 * does, every event is wanted.
 */
export function eventSinkOf(port: MessagePort): EventSink {
  let listeners: Int32Array | null = null;
  port.once('message', (count: Int32Array) => (listeners = count));
  return {
    get hasListeners() {
      return listeners === null || Atomics.load(listeners, 0) > 0;
    },
    post: (batch) => port.postMessage(batch),
  };
}

function hostOf(init: NodeInit, transport: Transport): NodeHost {
  return {
    events: eventSinkOf(init.eventPort),
    hangGate: new Int32Array(init.hangGate),
    machinePort: init.machinePort,
    // A cluster is there to be measured under load, so its nodes behave the same under every load.
    isStarved: false,
    send: (messages, sentMs) => transport.send(messages, sentMs),
    reply: (replies) => init.requestPort.postMessage(replies),
    reportMembers: (members) => transport.reportMembers(members),
    storeFailed: (failure) => transport.storeFailed(failure),
    drain: () => transport.drain(),
    afterArrivals(run) {
      transport.drain();
      run();
    },
  };
}
