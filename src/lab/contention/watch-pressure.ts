/** The handle of the thread that samples CPU contention in this process. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { HelperThread } from './helper-thread.js';
import type { SamplerReport, ToSampler } from './pressure-sampler.js';

/**
 * Samples from `start` until it is ended or disposed of, using less than 0.5 % of a CPU. End it before the
 * contention stops, or the totals include time without contention.
 */
export class PressureWatch implements AsyncDisposable {
  readonly #thread: HelperThread;
  readonly #exited: Promise<unknown[]>;
  #report: Promise<SamplerReport> | null = null;

  private constructor(thread: HelperThread) {
    this.#thread = thread;
    this.#exited = once(thread.worker, 'exit');
    // `end()` reports the failure.
    this.#exited.catch(() => {});
  }

  /**
   * Resolves when sampling has started. The main thread is always included.
   *
   * @param threads The names of the threads to sample, by OS thread id.
   */
  static async start(threads: ReadonlyMap<number, string>): Promise<PressureWatch> {
    const sampler = new HelperThread(
      (options) =>
        new Worker(new URL('../../../workers/pressure-sampler.js', import.meta.url), {
          ...options,
          name: 'pressure-sampler',
        }),
    );
    const watch = new PressureWatch(sampler);
    await sampler.receive();
    watch.name('main', process.pid);
    for (const [threadId, thread] of threads) watch.name(thread, threadId);
    return watch;
  }

  /**
   * Adds a thread by name. If the name is reused, as after a restart, the times of both threads are summed.
   */
  name(thread: string, threadId: number): void {
    this.#thread.port.postMessage({ type: 'name', thread, threadId } satisfies ToSampler);
  }

  /** Stops sampling, and returns all measurements since the start. */
  end(): Promise<SamplerReport> {
    this.#report ??= this.#end();
    return this.#report;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end();
  }

  async #end(): Promise<SamplerReport> {
    const reply = this.#thread.receive<SamplerReport>();
    this.#thread.port.postMessage({ type: 'end' } satisfies ToSampler);
    const seen = await reply;
    await this.#exited;
    return seen;
  }
}
