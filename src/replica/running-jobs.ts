/** Tracks the `lead` callbacks and loop bodies that are running, and which of them a leadership transfer waits for. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { realImmediate } from '../base/time/real-timers.js';

/** One run of a callback or of the body of a loop, until it is disposed of. */
export interface Job extends Disposable {
  readonly signal: AbortSignal;
  /** The number of the job's own calls that ask for a transfer. The job may be waiting for them, so they do not wait for it. */
  exemptions: number;
}

/** The jobs of one replica. It finds the job that makes a call from the call's async context. */
export class RunningJobs {
  readonly #jobs = new Set<Job>();
  /** The jobs that the current async context belongs to. There are several if a loop runs inside another job. */
  readonly #within = new AsyncLocalStorage<readonly Job[]>();
  /** The number of jobs and `await`s that need the async context. */
  #trackers = 0;
  readonly #onChange: () => void;

  /** @param onChange Called when a job ends or becomes exempt. */
  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /** Whether a job runs that a transfer must wait for. */
  get isAnyAwaited(): boolean {
    return [...this.#jobs].some(({ exemptions }) => exemptions === 0);
  }

  /** Whether a job still runs after its signal has aborted. */
  get isAnyLate(): boolean {
    return [...this.#jobs].some(({ signal }) => signal.aborted);
  }

  /** Registers a job. Its code must run through {@link run} or after {@link enter}. */
  begin(signal: AbortSignal): Job {
    const tracking = this.#track();
    const job: Job = {
      signal,
      exemptions: 0,
      [Symbol.dispose]: () => {
        this.#jobs.delete(job);
        tracking[Symbol.dispose]();
        this.#onChange();
      },
    };
    this.#jobs.add(job);
    return job;
  }

  /** Calls `work` as the code of `job`. */
  run<T>(job: Job, work: () => T): T {
    return this.#within.run([job], work);
  }

  /**
   * Gives the caller's next `await` an async context of its own, which it keeps while tracking is off. Under
   * `--no-async-context-frame`, all `await`s that began without tracking share one context, which {@link enter} must
   * not change.
   */
  prepareEnter(): void {
    const tracking = this.#track();
    void realImmediate().then(() => tracking[Symbol.dispose]());
  }

  /** Makes the rest of the current continuation the code of `job`. {@link prepareEnter} must precede its `await`. */
  enter(job: Job): void {
    const outer = (this.#within.getStore() ?? []).filter((each) => this.#jobs.has(each));
    this.#within.enterWith([...outer, job]);
  }

  /** Keeps transfers from waiting for the job that makes this call, if any. Returns a function that undoes this. */
  exemptCaller(): () => void {
    const callers = this.#within.getStore() ?? [];
    for (const job of callers) job.exemptions += 1;
    this.#onChange();
    return () => {
      for (const job of callers) job.exemptions -= 1;
    };
  }

  /** Tracks async contexts until the result is disposed of. Under `--no-async-context-frame`, that slows every promise. */
  #track(): Disposable {
    this.#trackers += 1;
    this.#within.run([], () => {});
    return {
      [Symbol.dispose]: () => {
        this.#trackers -= 1;
        if (this.#trackers === 0) this.#within.disable();
      },
    };
  }
}
