/**
 * Keeps the calls that `stop()` ends from hiding why a test has failed. A test that throws leaves its pending calls
 * without a handler, and `node --test` reports only the first error that it learns of.
 */
import { ElectorateError } from './errors.js';
import { realImmediate } from './time/real-timers.js';

/** The teardown of each object with public methods, such as a cluster. */
export const teardowns: WeakMap<object, Teardown> = new WeakMap();

export class Teardown {
  /** The error of the latest call that has failed for another reason than the stop. */
  lastError: unknown;
  /** Resolves when the stop has finished, and is null until it begins. */
  #finished: Promise<void> | null = null;

  get hasBegun(): boolean {
    return this.#finished !== null;
  }

  /**
   * Settles as `stopping` does. That is after the handlers of the ended calls have run, and before Node.js looks for
   * unhandled rejections, such as that of a `Promise.all` of these calls.
   */
  run(stopping: Promise<void>): Promise<void> {
    this.#finished ??= stopping.catch(() => {});
    // Fake timers may have replaced `nextTick`.
    return stopping.finally(() => Promise.race([new Promise(process.nextTick), realImmediate()]));
  }

  /** Takes the error of a call. Returns what the rejection must wait for if the stop has caused it, and otherwise null. */
  holdBack(error: unknown): Promise<void> | null {
    if (isCausedByStop(error)) return this.#finished;
    if (!this.hasBegun) this.lastError = error;
    return null;
  }
}

function isCausedByStop(error: unknown): boolean {
  return error instanceof ElectorateError && (error.code === 'clusterStopped' || isCausedByStop(error.cause));
}
