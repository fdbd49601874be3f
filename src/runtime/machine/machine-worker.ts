/** Starts and stops the worker thread of a user's state machine. `MachineThread` decides what is sent to it. */
import { basename } from 'node:path';
import { unescape } from 'node:querystring';
import type { MessagePort } from 'node:worker_threads';
import { messageOf } from '../../base/errors.js';
import { FailureError, machineFailure } from '../../base/failure.js';
import { ownThreadOptions, userThreadOptions } from '../../base/process/launch.js';
import { isPnp, isPreload } from '../../base/process/node-flags.js';
import type { Platform, Thread } from '../../base/platform.js';
import { userFramesOf } from '../../base/stack-text.js';
import { heapRemedy } from '../../base/text/exit-reasons.js';
import { asError } from './results.js';

/** The `workerData` of a state machine's thread. */
export interface MachineInit {
  /** The URL of a module whose default export is the state machine class. */
  readonly module: string;
  /** Replaces `parentPort`, to which Node.js, preloads and the user's module may post as well. */
  readonly port: MessagePort;
}

/** The last message of a thread that has called `process.exit`: the frames of that call. */
export interface ExitCall {
  readonly exitFrames: string;
}

interface Listener<M> {
  onMessage(message: M): void;
  /**
   * Called once, after the last message, when the thread has exited for any reason. The error has the code
   * `stateMachineFailed`, and its message ends with the frames of the user's code.
   */
  onEnded(error: Error): void;
}

/** @typeParam M The messages that the thread posts. */
export class MachineWorker<M extends object> {
  /** The port for requests. They are queued while the user's module loads. */
  readonly port: MessagePort;
  /** Passes the messages that wait in the port to the listener. */
  readonly drain: () => void;
  readonly #worker: Thread;
  #isStopped = false;

  constructor(platform: Platform, module: string, node: string, listener: Listener<M>) {
    const { port1, port2 } = platform.createChannel();
    this.port = port1;
    // The built-in map needs none of the application's loaders.
    const isOurs = /\/dist\/src\/machine\/map\.c?js$/u.test(module);
    const options = isOurs ? ownThreadOptions() : userThreadOptions();
    this.#worker = platform.startThread('stateMachine', {
      ...options,
      name: `${node} state machine`,
      workerData: { module, port: port2 } satisfies MachineInit,
      transferList: [port2],
    });
    let exitFrames = '';
    const receive = (message: M | ExitCall): void => {
      if ('exitFrames' in message) ({ exitFrames } = message);
      else listener.onMessage(message);
    };
    port1.on('message', receive);
    this.drain = () => {
      for (let next; (next = platform.receive(port1)) !== undefined;) receive(next.message as M);
    };
    let thrown: Error | null = null;
    this.#worker.on('error', (error) => {
      thrown ??= asError(error);
    });
    this.#worker.once('exit', (code) => {
      // The thread's last messages may still be waiting in the port.
      this.drain();
      port1.close();
      const error = thrown ?? new Error(`the state machine thread exited with code ${code}`);
      const why = this.#isStopped ? error.message : explain(error, module, options.execArgv);
      const frames = thrown === null ? exitFrames : userFramesOf(thrown);
      listener.onEnded(new FailureError(machineFailure(error, why, frames), { cause: error }));
    });
  }

  /** Ends the thread, even if the state machine is stuck. A real thread first gets time to reach a safe point. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#worker.terminate();
  }
}

/** Returns the message of the error that has ended the thread, with a remedy if one is known. */
function explain(error: NodeJS.ErrnoException, module: string, flags: readonly string[]): string {
  return error.code === 'ERR_WORKER_OUT_OF_MEMORY'
    ? `${error.message}. ${heapRemedy}`
    : blamePreloads(error, module, flags);
}

/**
 * Names the application's preloads in an error whose stack has one of them, or has neither our code nor the
 * state machine's module. A preload often fails in a callback, as `listen` does, and is then not in the stack.
 */
function blamePreloads(error: Error, module: string, flags: readonly string[]): string {
  const preloads = flags.filter((flag) => isPreload(flag) && !isPnp(flag));
  const stacks = [error, error.cause].map((thrown) => (thrown as Error | undefined)?.stack).join('\n');
  const isInStack = (path: string): boolean => stacks.includes(path) || stacks.includes(unescape(path));
  const isNamed = preloads.some((flag) => isInStack(`/${basename(flag.slice(flag.indexOf('=') + 1))}:`));
  const source = module.replace(/^file:\/\//u, '').replace(/\.\w+$/u, '.');
  const isExplained = [
    '/machine/load-class.',
    '/workers/state-machine.',
    '/bundled/state-machine.',
    source,
  ].some(isInStack);
  if (preloads.length === 0 || (isExplained && !isNamed)) return error.message;
  const hint =
    `The cause may be a preload (${preloads.join(' ')}), which runs again in the state machine's thread. ` +
    'Guard what must happen only once with `isMainThread` from node:worker_threads';
  return `${messageOf(error)}. ${hint}`;
}
