/**
 * Spreads independent simulations over the calling thread and a pool of worker threads. Outputs arrive in the
 * order of the inputs, so a result does not depend on the number of threads.
 */
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { Piscina } from '../../../base/libraries/piscina.cjs';
import { realImmediate } from '../../../base/time/real-timers.js';
import { sharedNowMs } from '../../../base/time/clock.js';
import { poolThreadOptions } from '../../../base/process/launch.js';

/** A deterministic computation. Its setting, inputs and outputs are plain data, because they cross threads. */
export interface Job<Setting, Input, Output> {
  /** The name under which `workers/simulate-batch.ts` exports the job. */
  readonly name: string;
  /** Returns the function that computes the output for the input at position `at`. */
  readonly prepare: (setting: Setting) => (input: Input, at: number) => Output;
}

/** Consecutive inputs of a job, of which the first is at position `from`. */
interface Batch<Setting, Input> {
  readonly setting: Setting;
  readonly inputs: readonly Input[];
  readonly from: number;
}

/** A batch whose outputs have not been passed on yet. They are null while a worker thread computes them. */
interface PendingBatch<Input, Output> {
  readonly inputs: readonly Input[];
  readonly from: number;
  outputs: readonly Output[] | null;
  arrived?: Promise<void>;
}

/** The intended duration of a batch. The calling thread yields between batches, so that an abort can take effect. */
const batchMs = 20;
/** A worker thread gets batches in advance, because the calling thread refills its queue only between its own. */
const batchesPerWorker = 3;
/** The calling thread collects all outputs, so further threads would add little but memory. */
const maxThreads = 8;
/** A worker thread needs about this long to load and compile the simulation, and slows the caller meanwhile. */
export const startAfterMs = 1000;
/** A forecast of this much work starts the threads at once. The first batches run about ten times slower than later ones. */
const longForecastMs = 20 * startAfterMs;

export class SimulationPool {
  readonly #workers: number;
  #starting: Promise<void> | null = null;
  #piscina: Piscina | null = null;
  #isReady = false;
  #isClosed = false;
  /** The number of batches that the worker threads have not returned yet. */
  #inFlight = 0;
  /** The number of worker threads that have a long task. */
  #occupied = 0;
  /** The time that the calling thread has spent on batches. */
  #spentMs = 0;

  /**
   * Creates a pool that has no worker threads yet.
   * @param threads The number of threads, including the calling one.
   */
  constructor(threads: number = Math.min(maxThreads, availableParallelism())) {
    this.#workers = threads - 1;
  }

  /**
   * Starts the worker threads, which otherwise happens after a second of work, or early in a long job. Never
   * rejects: if they cannot start, the calling thread does all the work.
   */
  start(): Promise<void> {
    return (this.#starting ??= this.#startWorkers().catch(() => {}));
  }

  /**
   * Computes the output for each input, and calls `receive` with them in order.
   * @throws The job's first error, after all earlier outputs have been received. Also throws the signal's reason.
   */
  async run<Setting, Input, Output>(
    job: Job<Setting, Input, Output>,
    { setting, inputs: all }: Omit<Batch<Setting, Input>, 'from'>,
    signal: AbortSignal,
    receive: (output: Output, input: Input) => void,
  ): Promise<void> {
    const compute = job.prepare(setting);
    const pending: PendingBatch<Input, Output>[] = [];
    let next = 0;
    let size = 1;
    const take = (): PendingBatch<Input, Output> => {
      // Batches shrink towards the end, so that all threads finish together.
      const fairSize = Math.ceil((all.length - next) / (1 + this.#inFlight));
      const batch = { inputs: all.slice(next, next + Math.min(size, fairSize)), from: next, outputs: null };
      next += batch.inputs.length;
      pending.push(batch);
      return batch;
    };
    while (next < all.length || pending.length > 0) {
      signal.throwIfAborted();
      if (next < all.length) {
        const own = take();
        while (this.#shouldDelegate(all.length - next)) this.#delegate(job.name, setting, take());
        const beganMs = sharedNowMs();
        own.outputs = computeUntilError(compute, own);
        const tookMs = sharedNowMs() - beganMs;
        // The cost of one input ranges from microseconds to seconds.
        size = Math.min(2 * size, Math.ceil((own.inputs.length * batchMs) / Math.max(tookMs, 0.001)));
        this.#spentMs += tookMs;
        // The very first inputs mostly load and compile code, and forecast nothing.
        const forecastMs =
          this.#spentMs < 5 * batchMs ? 0 : (tookMs / own.inputs.length) * (all.length - next);
        if (this.#spentMs >= startAfterMs || forecastMs >= longForecastMs) void this.start();
        await realImmediate();
      } else await pending[0]?.arrived;
      for (let first = pending[0]; first?.outputs; first = pending[0]) {
        pending.shift();
        for (const [at, input] of first.inputs.entries()) {
          signal.throwIfAborted();
          // An output is missing if the job or its thread failed. Computing it again throws the job's own error, which
          // would lose its class and code between threads.
          receive(first.outputs[at] ?? compute(input, first.from + at), input);
        }
      }
    }
  }

  /** Whether a worker thread has started and has no long task. */
  get hasFreeWorker(): boolean {
    return this.#isReady && this.#occupied < this.#workers;
  }

  /**
   * Runs one long task on a free worker thread. Rejects if the task or its thread fails.
   * @param name The name under which `workers/simulate-batch.ts` exports the task.
   */
  async occupyWorker<Output>(name: string, input: unknown): Promise<Output> {
    this.#occupied += 1;
    try {
      return (await this.#piscina?.run(input, { name })) as Output;
    } finally {
      this.#occupied -= 1;
    }
  }

  /** Terminates the worker threads, and resolves when they have exited. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await this.#piscina?.destroy();
  }

  async #startWorkers(): Promise<void> {
    if (this.#workers === 0) return;
    const { Piscina } = await import('../../../base/libraries/piscina.cjs');
    if (this.#isClosed) return;
    const piscina = new Piscina({
      filename: fileURLToPath(new URL('../../../../workers/simulate-batch.js', import.meta.url)),
      minThreads: this.#workers,
      maxThreads: this.#workers,
      concurrentTasksPerWorker: batchesPerWorker,
      // With atomics, a thread runs its whole queue before it replies, and then waits idle for more.
      atomics: 'disabled',
      ...poolThreadOptions(),
    });
    this.#piscina = piscina;
    piscina.on('error', () => (this.#isReady = false));
    // A thread that is still loading would hold up the outputs behind its first batch.
    await Promise.all(Array.from({ length: this.#workers }, () => piscina.run(null)));
    this.#isReady = true;
  }

  /** Whether to queue another batch. The last inputs stay with the calling thread, which would otherwise wait idle. */
  #shouldDelegate(inputsLeft: number): boolean {
    return (
      this.#isReady &&
      this.#inFlight < (this.#workers - this.#occupied) * Math.min(batchesPerWorker, inputsLeft)
    );
  }

  #delegate<Input, Output>(name: string, setting: unknown, batch: PendingBatch<Input, Output>): void {
    const { inputs, from } = batch;
    const reply = async (): Promise<void> => {
      this.#inFlight += 1;
      try {
        batch.outputs = JSON.parse(await this.#piscina?.run({ setting, inputs, from }, { name })) as Output[];
      } catch {
        this.#isReady = false;
        batch.outputs = [];
      }
      this.#inFlight -= 1;
    };
    batch.arrived = reply();
  }
}

/** Returns a worker thread's handler for a job. It replies with JSON, which is faster than a structured clone. */
export function handlerOf<Setting, Input, Output>({
  prepare,
}: Job<Setting, Input, Output>): (batch: Batch<Setting, Input>) => string {
  return (batch) => JSON.stringify(computeUntilError(prepare(batch.setting), batch));
}

function computeUntilError<Input, Output>(
  compute: (input: Input, at: number) => Output,
  { inputs, from }: Omit<Batch<unknown, Input>, 'setting'>,
): Output[] {
  const outputs: Output[] = [];
  try {
    for (const input of inputs) outputs.push(compute(input, from + outputs.length));
  } catch {
    // `SimulationPool.run` repeats this input when its turn comes, and throws the error then.
  }
  return outputs;
}
