/**
 * Tracks the calls that wait for another thread, and rejects them when that thread exits. A closed port alone
 * would leave them pending forever.
 */
import type { ElectorateError } from './errors.js';
import { maxDurationMs } from './limits.js';
import { callerEventLoop } from './time/clock.js';
import type { EventLoop } from './time/event-loop.js';

export interface RaceOptions {
  /** Aborting the signal rejects the call with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Maps the thread's exit error to the error of this call. By default the call rejects with the exit error
   * itself.
   */
  readonly onEnd?: ((error: ElectorateError) => ElectorateError) | undefined;
}

export class PendingCalls {
  readonly #pending = new Set<(error: ElectorateError) => void>();
  #ended: ElectorateError | null = null;

  /** The error with which the thread ended, or null while it is running. */
  get ended(): ElectorateError | null {
    return this.#ended;
  }

  /** The number of pending calls. */
  get size(): number {
    return this.#pending.size;
  }

  /** Rejects all pending and future calls with `error`. Only the first error counts. */
  end(error: ElectorateError): void {
    this.#ended ??= error;
    for (const settle of this.#pending) settle(this.#ended);
  }

  /** Settles as `work` does, unless the thread ends or the signal aborts first. Leaves no listener behind. */
  race<T>(work: Promise<T>, { signal, onEnd }: RaceOptions = {}): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const finish = (settle: () => void): void => {
        this.#pending.delete(end);
        forget();
        settle();
      };
      const end = (error: ElectorateError): void => finish(() => reject(onEnd?.(error) ?? error));
      const abort = (): void => finish(() => reject(signal?.reason));
      const forget = onAbort(signal, abort);
      work.then(
        (value) => finish(() => resolve(value)),
        (error: unknown) => finish(() => reject(error)),
      );
      if (signal?.aborted === true) return abort();
      if (this.#ended !== null) return end(this.#ended);
      this.#pending.add(end);
    });
  }
}

/** The callbacks of each signal that has any, and the one listener that runs them. */
const watched = new WeakMap<AbortSignal, { readonly ends: Set<() => void>; readonly listener: () => void }>();

/**
 * Calls `end` when the signal aborts. Thousands of calls may share one signal, so they also share one listener:
 * `addEventListener` compares each new listener with all earlier ones.
 *
 * @returns A function that cancels the callback.
 */
export function onAbort(signal: AbortSignal | undefined, end: () => void): () => void {
  if (signal === undefined) return () => {};
  let watch = watched.get(signal);
  if (watch === undefined) {
    const ends = new Set<() => void>();
    watch = { ends, listener: () => [...ends].forEach((each) => ends.delete(each) && each()) };
    watched.set(signal, watch);
    signal.addEventListener('abort', watch.listener, { once: true });
  }
  const { ends, listener } = watch;
  ends.add(end);
  return () => {
    if (!ends.delete(end) || ends.size > 0) return;
    watched.delete(signal);
    signal.removeEventListener('abort', listener);
  };
}

/**
 * Like `AbortSignal.timeout`, but accepts fractions and any length, and ignores fake timers.
 */
export function timeLimit(ms: number, loop: EventLoop = callerEventLoop): AbortSignal {
  const limit = new AbortController();
  const abort = (): void =>
    limit.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  // After a stall, Node.js runs an expired timer before the messages that arrived in time. A virtual clock has no stalls.
  loop.after(Math.min(Math.ceil(ms), maxDurationMs), loop.at === undefined ? () => loop.soon(abort) : abort);
  return limit.signal;
}
