/**
 * Starts and terminates the threads of one node's state machine, on the supervisor's thread. Node.js terminates a
 * thread together with its parent. As the node's sibling, a state machine can finish its call although the node has
 * crashed at once.
 */
import type { MessagePort, WorkerOptions } from 'node:worker_threads';
import { errnoOf } from '../../base/errno.js';
import { safePointMs } from '../../base/limits.js';
import type { Platform, Thread } from '../../base/platform.js';
import { asError } from './results.js';
import type { SafePointInit } from './safe-point.js';
import type { ThreadNotice, ThreadRequest } from './sibling-thread.js';

/** Serves one incarnation of a node, which runs one state machine thread at a time. */
export class MachineParent {
  /** The port for `withSiblingThreads`. Closing it ends the state machine's thread. */
  readonly nodePort: MessagePort;
  readonly #platform: Platform;
  readonly #port: MessagePort;
  #thread: ChildThread | null = null;
  #allowsCalls = true;

  /** @param onNodeClosed Called when the node has closed its port or died, unless `close` came first. */
  constructor(platform: Platform, onNodeClosed: () => void) {
    this.#platform = platform;
    const { port1, port2 } = platform.createChannel();
    this.#port = port1;
    this.nodePort = port2;
    port1.on('message', (request: ThreadRequest) => this.#start(request));
    port1.once('close', () => {
      onNodeClosed();
      void this.close();
    });
  }

  /** Lets the state machine finish its load or call, and start no other. Its thread stays until `close`. */
  stopCalls(): void {
    this.#allowsCalls = false;
    void this.#thread?.reachSafePoint();
  }

  /** Terminates the state machine's thread at a safe point, and resolves when it has exited. */
  async close(): Promise<void> {
    this.#port.removeAllListeners('message').removeAllListeners('close').close();
    await this.#thread?.terminate();
  }

  #start({ options, port }: ThreadRequest): void {
    const notify = (notice: ThreadNotice): void => {
      port.postMessage(notice);
      if (notice.type === 'exit') port.close();
    };
    try {
      const thread = new ChildThread(this.#platform, options, notify);
      this.#thread = thread;
      port.once('message', () => void thread.terminate());
    } catch (error) {
      notify(errorNotice(error));
      notify({ type: 'exit', exitCode: 1 });
    }
    if (!this.#allowsCalls) this.stopCalls();
  }
}

class ChildThread {
  readonly #platform: Platform;
  readonly #worker: Thread;
  readonly #port: MessagePort;
  readonly #isRequested = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #exited: Promise<void>;
  #reached: Promise<void> | null = null;

  constructor(platform: Platform, options: WorkerOptions, notify: (notice: ThreadNotice) => void) {
    this.#platform = platform;
    const { port1, port2 } = platform.createChannel();
    this.#port = port1;
    const safePoint: SafePointInit = { isRequested: this.#isRequested, port: port2 };
    this.#worker = platform.startThread('stateMachine', {
      ...options,
      workerData: { ...options.workerData, safePoint },
      transferList: [...(options.transferList ?? []), port2],
    });
    this.#worker.on('error', (error) => notify(errorNotice(error)));
    this.#exited = new Promise((resolve) => {
      this.#worker.once('exit', (exitCode) => {
        port1.close();
        notify({ type: 'exit', exitCode });
        resolve();
      });
    });
  }

  /** Resolves when the thread is at its safe point or has exited, or `safePointMs` after the first call. */
  reachSafePoint(): Promise<void> {
    return (this.#reached ??= new Promise((resolve) => {
      Atomics.store(this.#isRequested, 0, 1);
      const cancel = this.#platform.afterRunning(safePointMs, resolve);
      const reach = (): void => {
        cancel();
        resolve();
      };
      this.#port.once('message', reach).postMessage(null);
      void this.#exited.then(reach);
    }));
  }

  async terminate(): Promise<void> {
    await this.reachSafePoint();
    void this.#worker.terminate();
    await this.#exited;
  }
}

/** Copies the fields by which `MachineWorker` explains an error. A cloned `Error` would lose its codes. */
function errorNotice(thrown: unknown): ThreadNotice {
  const error: NodeJS.ErrnoException = asError(thrown);
  const { name, message, stack, code, cause } = error;
  const origin = { stack: (cause as Error | undefined)?.stack, code: errnoOf(error) };
  return { type: 'error', fields: { name, message, stack, code, cause: origin } };
}
