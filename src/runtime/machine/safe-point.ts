/**
 * Brings a state machine's thread to a safe point, at which none of the user's code is running. Terminating a thread
 * inside a native addon, or while `require` links an ES module, aborts the whole process.
 */
import type { MessagePort } from 'node:worker_threads';
import { callerPlatform } from '../../base/platform.js';
import { realImmediate } from '../../base/time/real-timers.js';
import type { MachineClass } from './load-class.js';
import { isThenable } from './state-machine-host.js';

/** Connects a state machine's thread to the `MachineParent` that will terminate it. */
export interface SafePointInit {
  /** Holds 1 once the thread must start no further call. A message could not interrupt a batch of commands. */
  readonly isRequested: Int32Array;
  /** The parent posts once after it has set `isRequested`, and the thread replies from its safe point. */
  readonly port: MessagePort;
}

/** How long an addon gets for work that no call awaits, in ms. Some addons never let the event loop become empty. */
const backgroundWorkMs = 500;

/** The thread's side. All calls of the user's code go through it, one at a time. */
export class SafePoint {
  readonly #init: SafePointInit;
  /** Resolves when the latest call has settled. */
  #settled: Promise<void> = Promise.resolve();

  /** @param requestPort The port of the node's requests, which keeps the thread alive until the safe point. */
  constructor(init: SafePointInit, requestPort: MessagePort) {
    this.#init = init;
    init.port.once('message', () => void this.#approach(requestPort));
    // A thread whose module awaits something that can never happen must still exit, which reports the failure.
    init.port.unref();
  }

  /** Returns the result of `call`. Once the safe point is requested, it calls nothing and never settles. */
  run<T>(call: () => T): T | Promise<Awaited<T>> {
    if (Atomics.load(this.#init.isRequested, 0) === 1) {
      // The thread must not exit before the parent's message has arrived.
      if (this.#init.port.listenerCount('message') > 0) this.#init.port.ref();
      return new Promise(ignore);
    }
    const result = call();
    if (!isThenable(result)) return result;
    const promise = Promise.resolve<T>(result);
    this.#settled = promise.then(ignore, ignore);
    return promise;
  }

  /** Returns a state machine that calls the methods of `machine` through {@link run}. */
  guard(machine: InstanceType<MachineClass>): InstanceType<MachineClass> {
    const query = (value: unknown): unknown => this.run(() => machine.query?.(value));
    return {
      apply: (command) => this.run(() => machine.apply(command)),
      snapshot: () => this.run(() => machine.snapshot()),
      restore: (saved) => this.run(() => machine.restore(saved)),
      get query() {
        return machine.query && query;
      },
    } as InstanceType<MachineClass>;
  }

  async #approach(requestPort: MessagePort): Promise<void> {
    await this.#settled;
    // The continuations of a promise that an addon has settled still run inside that addon's callback.
    await realImmediate();
    requestPort.unref();
    this.#init.port.unref();
    // An addon may still be opening a database for the constructor. Node.js does not list such work, so only an empty
    // event loop shows its end. A thread with timers or sockets would wait for that in vain.
    if (process.getActiveResourcesInfo().length > 0) return this.#enter();
    process.prependListener('beforeExit', () => this.#enter());
    callerPlatform.afterRunning(backgroundWorkMs, () => this.#enter());
  }

  #enter(): void {
    this.#init.port.postMessage(null);
    // Block until the thread is terminated, so that no timer or callback of the user's code can begin.
    Atomics.wait(this.#init.isRequested, 0, 1);
  }
}

function ignore(): void {}
