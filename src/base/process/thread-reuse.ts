/**
 * Lets one thread run its entry point several times in a row. V8 cannot share optimized code between threads, so only
 * a reused thread begins its work warm.
 */
import { EventEmitter, once } from 'node:events';
import {
  MessageChannel,
  workerData as ownData,
  type MessagePort,
  type WorkerOptions,
} from 'node:worker_threads';
import type { Thread } from '../platform.js';

export type StartThread = (options: WorkerOptions) => Thread;

/**
 * Returns a function like `start` that prefers an idle thread of the same name. The entry point must call
 * {@link runLaterStarts}. A returned `Thread` emits `exit` when its run has ended, and `terminate` still ends the thread
 * itself. An idle thread keeps nothing alive, and ends with the caller's thread.
 */
export function reusingThreads(start: StartThread): StartThread {
  const threads = new Map<string | undefined, ReusedThread>();
  return (options) => {
    const known = threads.get(options.name);
    if (known?.isIdle === true) return known.runAgain(options);
    const thread = new ReusedThread(start, options);
    threads.set(options.name, thread);
    return thread.handle;
  };
}

/** Call this after a thread's first run. On a reusable thread, it calls `run` with the data of each later start. */
export async function runLaterStarts<Data>(run: (data: Data) => Promise<void>): Promise<void> {
  const reusePort: MessagePort | undefined = ownData?.reusePort;
  if (reusePort === undefined) return;
  for (;;) {
    reusePort.postMessage('idle');
    const [next] = (await once(reusePort, 'message')) as [Data];
    await run(next);
  }
}

class ReusedThread {
  /** Stands for the latest run. It has no effect on the thread once that run has ended. */
  handle: Thread & EventEmitter;
  #state: 'running' | 'idle' | 'terminating' | 'exited' = 'running';
  #isRetired = false;
  readonly #thread: Thread;
  readonly #port: MessagePort;

  constructor(start: StartThread, { workerData, transferList = [], ...options }: WorkerOptions) {
    const { port1, port2: reusePort } = new MessageChannel();
    this.#port = port1;
    this.#thread = start({
      ...options,
      workerData: { ...workerData, reusePort },
      transferList: [...transferList, reusePort],
    });
    this.handle = this.#createHandle();
    this.#thread.on('error', (error) => this.handle.emit('error', error));
    this.#thread.once('exit', (exitCode) => this.#endRun('exited', exitCode));
    port1.on('message', () => {
      if (this.#isRetired) void this.handle.terminate();
      else if (this.#state === 'running') this.#endRun('idle', 0);
    });
    port1.unref();
  }

  get isIdle(): boolean {
    return this.#state === 'idle';
  }

  runAgain({ workerData, transferList = [] }: WorkerOptions): Thread {
    this.#port.postMessage(workerData, transferList);
    this.#state = 'running';
    this.#thread.ref();
    return (this.handle = this.#createHandle());
  }

  #endRun(state: 'idle' | 'exited', exitCode: number): void {
    const wasIdle = this.isIdle;
    this.#state = state;
    this.#thread.unref();
    if (!wasIdle) this.handle.emit('exit', exitCode);
  }

  #createHandle(): Thread & EventEmitter {
    const isCurrent = (): boolean => handle === this.handle && this.#state === 'running';
    const handle = Object.assign(new EventEmitter(), {
      ref: () => void (isCurrent() && this.#thread.ref()),
      unref: () => void (isCurrent() && this.#thread.unref()),
      retire: () => void (this.#isRetired ||= isCurrent()),
      terminate: async () => {
        if (!isCurrent()) return;
        this.#state = 'terminating';
        await this.#thread.terminate();
      },
    });
    return handle;
  }
}
