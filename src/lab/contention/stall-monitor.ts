/**
 * Detects machine stalls during a measurement, with an idle thread that only wakes up periodically. Any load
 * or hypervisor pause that delays this thread also delays the cluster's threads.
 */
import { Worker, type MessagePort } from 'node:worker_threads';
import { HelperThread } from './helper-thread.js';

/** The wake-up interval. It costs less than 1 % of a CPU, and a stall may be underestimated by this much. */
const periodMs = 4;

/**
 * The main function of the monitor thread. It replies to each message with the longest stall since the
 * previous one, in ms.
 */
export function runStallMonitor(port: MessagePort): void {
  let lastMs = performance.now();
  let longestMs = 0;
  const measure = (): void => {
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - lastMs - periodMs);
    lastMs = nowMs;
  };
  setInterval(measure, periodMs);
  port.on('message', () => {
    // Measure here too, because right after a stall the message may be handled before the timer.
    measure();
    port.postMessage(longestMs);
    longestMs = 0;
  });
  port.postMessage('watching');
}

/**
 * The handle of the monitor thread, which runs until it is disposed of. Calls of `longestMs` must not
 * overlap.
 */
export class StallMonitor implements AsyncDisposable {
  readonly #thread: HelperThread;

  private constructor(thread: HelperThread) {
    this.#thread = thread;
  }

  /** Resolves when the thread is running. */
  static async start(): Promise<StallMonitor> {
    const thread = new HelperThread(
      (options) =>
        new Worker(new URL('../../../workers/stall-monitor.js', import.meta.url), {
          ...options,
          name: 'stall-monitor',
        }),
    );
    await thread.receive();
    return new StallMonitor(thread);
  }

  /** Returns the longest stall since the previous call, in ms. */
  async longestMs(): Promise<number> {
    const reply = this.#thread.receive<number>();
    this.#thread.port.postMessage(null);
    return await reply;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#thread.worker.terminate();
  }
}
