/**
 * Bounds the proposals or the reads of one `Cluster` or `Replica`. A limited number run at a time, so that they fit
 * into the leader's mailbox. Further calls wait here in order, and the excess is refused before it is copied to any
 * other thread.
 */
import { callerEventLoop } from '../../base/time/clock.js';
import type { ElectorateError } from '../../base/errors.js';
import type { EventLoop } from '../../base/time/event-loop.js';
import { maxLaneBytes } from '../../base/limits.js';
import { onAbort } from '../../base/pending-calls.js';
import type { ResultWindow } from './result-window.js';

interface AdmissionLimits {
  /** The most calls that run at a time. */
  readonly maxRunning: number;
  /** The most calls that run or wait. Only a burst may exceed it. At least twice `maxRunning`. */
  readonly maxPending: number;
  /** Lets fewer calls run while their results are large, or of unknown size. */
  readonly window?: ResultWindow | undefined;
}

/** A call in the queue, which is a doubly linked list so that an aborted call can leave it. */
interface Waiting {
  readonly bytes: number;
  readonly call: () => Promise<unknown>;
  resolve(result: unknown): void;
  reject(error: unknown): void;
  removeListener: (() => void) | null;
  previous: Waiting | null;
  next: Waiting | null;
}

/**
 * Further calls wait while the running ones have values of this size. Every thread on the way to the leader's disk
 * copies what arrives together without a pause, and more would delay its heartbeats.
 */
const maxRunningBytes = 2 * 2 ** 20;

export class Admission {
  readonly #limits: AdmissionLimits;
  readonly #overloaded: () => ElectorateError;
  readonly #loop: EventLoop;
  #running = 0;
  #runningBytes = 0;
  /** The size of the values of all running and waiting calls. */
  #bytes = 0;
  #waiting = 0;
  #first: Waiting | null = null;
  #last: Waiting | null = null;
  /**
   * True for the rest of the event loop iteration in which calls began to wait. One `Promise.all` of any length is
   * no overload, because its caller waits for it.
   */
  #isBurst = false;
  /**
   * True from a refusal until the load has fallen. The long queue absorbs peaks. Under lasting overload it would only
   * add latency and garbage collection, so it is then kept as short as the number of running calls.
   */
  #isOverloaded = false;
  #refusal: Promise<never> | null = null;
  #onIdle: (() => void) | null = null;

  /** @param overloaded Creates the error for refused calls. */
  constructor(limits: AdmissionLimits, overloaded: () => ElectorateError, loop: EventLoop = callerEventLoop) {
    this.#loop = loop;
    this.#limits = limits;
    this.#overloaded = overloaded;
  }

  /** Whether any call would be refused now, so that the caller need not serialize its value. */
  get isFull(): boolean {
    const { maxRunning, maxPending } = this.#limits;
    return (
      this.#running + this.#waiting >= (this.#isOverloaded ? 2 * maxRunning : maxPending) && !this.#isBurst
    );
  }

  /**
   * Runs `call` now or after earlier calls, or refuses it.
   *
   * @param bytes The size of the call's value.
   * @param signal Cancels the wait. A running call must observe the signal itself.
   */
  run<T>(bytes: number, signal: AbortSignal | undefined, call: () => Promise<T>): Promise<T> {
    if (signal?.aborted === true || this.isFull || this.#bytes + bytes > maxLaneBytes)
      return this.refuse(signal);
    this.#bytes += bytes;
    if (this.#running === 0) this.#limits.window?.restartIfUnused();
    return this.#waiting === 0 && this.#hasRoom ? this.#start(bytes, call) : this.#wait(bytes, signal, call);
  }

  /** Resolves as soon as no call runs or waits. Only the one shutdown of a client may call this. */
  async idle(): Promise<void> {
    if (this.#running > 0) await new Promise<void>((resolve) => (this.#onIdle = resolve));
  }

  /** Records that a running call has received a result of this many characters. */
  recordResult(length: number): void {
    this.#limits.window?.record(length, this.#running + this.#waiting);
  }

  /** Starts the calls that wait only for the results of earlier ones, because those may never arrive. */
  liftWindow(): void {
    this.#limits.window?.lift();
    this.#startWaiting();
  }

  /**
   * Rejects in the next event loop iteration. After an immediate rejection, a caller that retries at once would
   * never let the replies in that make room. The calls of one iteration share one promise and one error, because
   * capturing a stack trace costs as much as a write.
   */
  refuse(signal: AbortSignal | undefined): Promise<never> {
    if (signal?.aborted === true) return Promise.reject(signal.reason);
    this.#isOverloaded ||= this.isFull;
    return (this.#refusal ??= new Promise<void>((resolve) => this.#loop.soon(resolve)).then(() => {
      this.#refusal = null;
      throw this.#overloaded();
    }));
  }

  get #hasRoom(): boolean {
    const { maxRunning, window } = this.#limits;
    return (
      this.#running < Math.min(maxRunning, window?.size ?? Infinity) && this.#runningBytes < maxRunningBytes
    );
  }

  #start<T>(bytes: number, call: () => Promise<T>): Promise<T> {
    this.#running += 1;
    this.#runningBytes += bytes;
    const result = call();
    // This runs before the caller continues, so a caller that awaits each call finds the place that it has freed.
    const finish = (): void => {
      this.#running -= 1;
      this.#runningBytes -= bytes;
      this.#bytes -= bytes;
      if (this.#running < this.#limits.maxRunning / 2) this.#isOverloaded = false;
      this.#startWaiting();
      if (this.#running === 0) this.#onIdle?.();
    };
    result.then(finish, finish);
    return result;
  }

  #startWaiting(): void {
    for (let next; (next = this.#first) !== null && this.#hasRoom;) {
      this.#remove(next);
      this.#start(next.bytes, next.call).then(next.resolve, next.reject);
    }
  }

  #wait<T>(bytes: number, signal: AbortSignal | undefined, call: () => Promise<T>): Promise<T> {
    if (this.#waiting === 0 && !this.#isBurst) {
      this.#isBurst = true;
      this.#loop.soon(() => (this.#isBurst = false));
    }
    return new Promise<T>((resolve, reject) => {
      const previous = this.#last;
      const waiting: Waiting = { bytes, call, resolve, reject, removeListener: null, previous, next: null };
      if (previous === null) this.#first = waiting;
      else previous.next = waiting;
      this.#last = waiting;
      this.#waiting += 1;
      if (signal === undefined) return;
      waiting.removeListener = onAbort(signal, () => {
        this.#remove(waiting);
        this.#bytes -= bytes;
        reject(signal.reason);
      });
    });
  }

  #remove(waiting: Waiting): void {
    const { previous, next } = waiting;
    if (previous === null) this.#first = next;
    else previous.next = next;
    if (next === null) this.#last = previous;
    else next.previous = previous;
    // A dead entry in V8's old generation would otherwise keep all later entries alive until a full collection.
    waiting.next = null;
    this.#waiting -= 1;
    waiting.removeListener?.();
  }
}
