/** The node's handle to its store's writer thread. */
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import { failureOf, inContext, type Failure } from '../../base/failure.js';
import { ownThreadOptions } from '../../base/process/launch.js';
import { packageFiles } from '../../base/package-files.js';
import type { Thread } from '../../base/platform.js';
import { reusingThreads, type StartThread } from '../../base/process/thread-reuse.js';
import type { LossNotice, WriterReply, WriterRequest } from './writer.js';

const startNew: StartThread = (options) =>
  new Worker(packageFiles.storeWriter(), { ...ownThreadOptions(), ...options });
const startOrReuse = reusingThreads(startNew);

export class WriterThread {
  readonly #worker: Thread;
  readonly #port: MessagePort;
  /** The callers that wait for a reply, oldest first. */
  readonly #waiting: ((reply: WriterReply) => void)[] = [];
  readonly #exited: Promise<void>;
  /** Why no more requests are accepted, or null. */
  #ended: Failure | null = null;
  #loss: string | null = null;
  #onLoss: (loss: string) => void = () => {};

  /** @param isReused Whether the thread stays after `close`, for the next store that this thread opens. */
  constructor(isReused = false) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    this.#worker = (isReused ? startOrReuse : startNew)({
      name: 'store writer',
      workerData: { port: port2 },
      transferList: [port2],
    });
    port1.on('message', (message: WriterReply | LossNotice) => this.#receive(message));
    this.#worker.on('error', (error) => {
      this.#ended ??= inContext('its writer thread failed', failureOf('store', error));
    });
    this.#exited = new Promise((resolve) => {
      this.#worker.once('exit', () => {
        this.#ended ??= failureOf('store', 'its writer thread exited');
        for (let next; (next = receiveMessageOnPort(port1)) !== undefined;)
          this.#receive(next.message as WriterReply | LossNotice);
        port1.close();
        while (this.#waiting.length > 0) this.#settle(this.#ended);
        resolve();
      });
    });
    // Only a pending request keeps the event loop alive.
    port1.unref();
    this.#worker.unref();
  }

  /** Why the log's files are lost, or null. */
  get loss(): string | null {
    return this.#loss;
  }

  /** Sets the listener for a loss of the log's files, which may have happened already. */
  watch(onLoss: (loss: string) => void): void {
    this.#onLoss = onLoss;
    if (this.#loss !== null) onLoss(this.#loss);
  }

  /** Resolves with the bytes that were read, if any. Rejects with the reason if the request failed. */
  request(request: WriterRequest): Promise<Uint8Array | null> {
    if (this.#ended !== null) return Promise.reject(systemError(this.#ended));
    this.#port.postMessage(request);
    if (this.#waiting.length === 0) this.#worker.ref();
    return new Promise((resolve, reject) => {
      this.#waiting.push((reply) =>
        reply !== null && 'reason' in reply ? reject(systemError(reply)) : resolve(reply),
      );
    });
  }

  /** Resolves when the thread has served all earlier requests, closed its files and exited. */
  async close(): Promise<void> {
    if (this.#ended === null) this.#port.postMessage({ type: 'close' } satisfies WriterRequest);
    this.#ended ??= failureOf('store', 'the store is closed');
    this.#worker.ref();
    await this.#exited;
  }

  #receive(message: WriterReply | LossNotice): void {
    if (message === null || !('loss' in message)) return this.#settle(message);
    this.#loss = message.loss;
    this.#onLoss(message.loss);
  }

  #settle(reply: WriterReply): void {
    this.#waiting.shift()?.(reply);
    if (this.#waiting.length === 0 && this.#ended === null) this.#worker.unref();
  }
}

/** Rebuilds the file system's error, so that the store treats it like one of its own thread. */
function systemError({ reason, errno }: Failure): Error {
  return Object.assign(new Error(reason), errno === null ? {} : { code: errno });
}
