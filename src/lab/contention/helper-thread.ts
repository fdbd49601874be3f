/** Starts a thread that generates or observes contention. */
import { once } from 'node:events';
import { MessageChannel, type MessagePort, type Worker, type WorkerOptions } from 'node:worker_threads';
import { ownThreadOptions } from '../../base/process/launch.js';

/** The `workerData` of such a thread. */
export interface HelperInit {
  /** Replaces `parentPort`, to which Node.js may post as well. */
  readonly port: MessagePort;
}

/** A thread with a private port. */
export class HelperThread {
  readonly worker: Worker;
  readonly port: MessagePort;
  readonly #failed: Promise<never>;

  /** @param start Calls `new Worker`. Bundlers find an entry point only if that call names it. */
  constructor(start: (options: WorkerOptions) => Worker) {
    const { port1, port2 } = new MessageChannel();
    const workerData: HelperInit = { port: port2 };
    this.port = port1;
    this.worker = start({ ...ownThreadOptions(), workerData, transferList: [port2] });
    this.#failed = new Promise((_, reject) => this.worker.on('error', reject));
    // `receive` reports the failure.
    this.#failed.catch(() => {});
  }

  /** Resolves with the thread's next message, or rejects with its error. */
  async receive<M>(): Promise<M> {
    return (await Promise.race([once(this.port, 'message'), this.#failed]))[0] as M;
  }
}
