/** The client side of the supervisor thread: starts it, calls it, and receives its messages. */
import type { MessagePort, ResourceLimits } from 'node:worker_threads';
import type { Remote } from 'comlink';
import { callsTo } from '../actor/remote-calls.js';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { ownThreadOptions } from '../../base/process/launch.js';
import { supervisorStopMs } from '../../base/limits.js';
import { OutputRelay } from '../machine/output.js';
import { callerPlatform, type Platform, type Thread } from '../../base/platform.js';
import { heapRemedy } from '../../base/text/exit-reasons.js';
import { drain } from '../supervision/drain.js';
import { KeepAlive } from './keep-alive.js';
import { PendingCalls } from '../../base/pending-calls.js';

interface Listener<M> {
  onMessage(message: M): void;
  /** Called last, when the supervisor thread has exited and all node threads with it. */
  onExited(error: ElectorateError): void;
}

export type SupervisorCall<T, S> = (supervisor: Remote<S>) => Promise<T>;

/** The ports that this class adds to the supervisor's `workerData`. */
interface Ports {
  readonly controlPort: MessagePort;
  readonly eventPort: MessagePort;
}

/**
 * A handle to the thread of a cluster's or a replica's supervisor.
 *
 * @typeParam S The supervisor, whose methods can be called.
 * @typeParam M The messages that it posts.
 * @typeParam I Its `workerData`.
 */
export class SupervisorThread<S extends { stop(): Promise<void> }, M, I extends Ports> {
  readonly keepAlive: KeepAlive;
  readonly #pending = new PendingCalls();
  readonly #output = new OutputRelay();
  readonly #platform: Platform;
  readonly #worker: Thread;
  readonly #calls: ReturnType<typeof callsTo<S>>;
  readonly #controlPort: MessagePort;
  readonly #eventPort: MessagePort;
  readonly #listener: Listener<M>;
  readonly #exited: Promise<void>;

  /** @param entry The URL of a replacement entry point, or null for the cluster's supervisor. */
  constructor(
    init: Omit<I, keyof Ports>,
    entry: string | null,
    listener: Listener<M>,
    platform: Platform = callerPlatform,
    resourceLimits: ResourceLimits = {},
  ) {
    this.#platform = platform;
    const control = platform.createChannel('script');
    const events = platform.createChannel('script');
    const workerData = { ...init, controlPort: control.port2, eventPort: events.port2 };
    const { execArgv, env } = ownThreadOptions();
    const options = {
      name: 'supervisor',
      workerData,
      transferList: [control.port2, events.port2],
      resourceLimits,
      execArgv,
      env: { ...env, ...this.#output.env },
    };
    try {
      this.#worker = platform.startThread(entry === null ? 'supervisor' : new URL(entry), options);
    } catch (error) {
      this.#output.close();
      // `new URL` throws in a CommonJS bundle, which has no `import.meta.url`.
      throw failure(messageOf(error), 'Invalid URL');
    }
    this.keepAlive = new KeepAlive(this.#worker);
    this.#listener = listener;
    this.#exited = this.#listen();

    this.#eventPort = events.port1;
    this.#eventPort.on('message', (message: M) => listener.onMessage(message));
    this.#controlPort = control.port1;
    this.#calls = callsTo<S>(this.#controlPort);
    // A port with a listener would keep the process alive. Only `keepAlive` may decide that.
    this.#eventPort.unref();
    this.#controlPort.unref();
  }

  /** Calls the supervisor. The listener receives all events of the call before the promise settles. */
  async call<T>(invoke: SupervisorCall<T, S>): Promise<T> {
    if (this.#pending.ended !== null) throw this.#pending.ended;
    try {
      return await this.keepAlive.during(this.#pending.race(this.#calls(invoke)));
    } finally {
      this.#drain();
    }
  }

  /** Stops the nodes and then the thread. It is safe to call in any state. */
  async stop(): Promise<void> {
    await this.keepAlive.during(this.#stop());
  }

  async #stop(): Promise<void> {
    const cancel = this.#platform.afterRunning(supervisorStopMs, () => void this.#worker.terminate());
    try {
      await this.call((supervisor) => supervisor.stop());
    } catch (error) {
      // Ignore the error if the thread had already exited, or was terminated for taking too long.
      if (this.#pending.ended === null) throw error;
    } finally {
      this.#controlPort.close();
      this.#eventPort.close();
      await this.#exited;
      cancel();
    }
  }

  #listen(): Promise<void> {
    return new Promise((resolve) => {
      let reason: string | null = null;
      // An `error` event without a listener would crash the whole process.
      this.#worker.on('error', (error: NodeJS.ErrnoException) => {
        reason =
          error.code === 'ERR_WORKER_OUT_OF_MEMORY' ? `${error.message}. ${heapRemedy}` : messageOf(error);
      });
      this.#worker.once('exit', (exitCode) => {
        this.#drain();
        this.#output.close();
        const error = failure(reason ?? `exit code ${exitCode}`, 'Cannot find module');
        this.#pending.end(error);
        this.#listener.onExited(error);
        resolve();
      });
    });
  }

  /**
   * Delivers pending events. The supervisor posts them before its reply, but on another port, which the event
   * loop may serve later.
   */
  #drain(): void {
    drain(this.#eventPort, (message: M) => this.#listener.onMessage(message), this.#platform);
  }
}

/**
 * Creates a `clusterFailed` error.
 *
 * @param bundled A text whose presence in `reason` suggests that a bundler has separated this file from the
 * worker's entry point.
 */
function failure(reason: string, bundled: string): ElectorateError {
  const hint = reason.includes(bundled) ? '. If a bundler has packed `electorate`, mark it as external' : '';
  return new ElectorateError('clusterFailed', `The supervisor thread exited: ${reason}${hint}`);
}
