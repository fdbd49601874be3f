/**
 * Detects a stuck state machine. Its thread records the start of every call in shared memory, which the node
 * can read even while that thread is in an endless loop. The timeout applies to one call, so a long queue of
 * quick calls does not reach it.
 */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import type { Method, StuckListener } from './state-machine.js';

const methods = [null, 'apply', 'query', 'snapshot', 'restore'] as const;
const countSlot = 0;
const methodSlot = 1;
const positionSlot = 2;

/** The call that a state machine is running. Its thread writes, and its node reads. */
export class CurrentCall {
  readonly memory: SharedArrayBuffer;
  readonly #slots: Int32Array;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#slots = new Int32Array(memory);
  }

  /** A number that changes with every call. */
  get count(): number {
    return Atomics.load(this.#slots, countSlot);
  }

  /** The method that is running, or null between requests. */
  get method(): Method | null {
    return methods[Atomics.load(this.#slots, methodSlot)] ?? null;
  }

  /** The position of a running query in its batch. */
  get position(): number {
    return Atomics.load(this.#slots, positionSlot);
  }

  /** Records the start of a call, or with null the end of a request. */
  set(method: Method | null, position = 0): void {
    Atomics.store(this.#slots, methodSlot, methods.indexOf(method));
    Atomics.store(this.#slots, positionSlot, position);
    Atomics.add(this.#slots, countSlot, 1);
  }
}

/**
 * The watch counts checks instead of reading a clock, so a pause of the whole process, as under SIGSTOP,
 * counts as one check.
 */
const checksPerTimeout = 20;

/** Checks on the node's thread that the state machine makes progress while requests wait for it. */
export class CallWatch {
  readonly #loop: EventLoop;
  readonly #call: CurrentCall;
  readonly #intervalMs: number;
  readonly #listener: StuckListener;
  #cancel: Cancel | null = null;
  #isWaiting = false;
  #count = 0;
  #checksWithoutProgress = 0;

  constructor(loop: EventLoop, call: CurrentCall, timeoutMs: number, listener: StuckListener) {
    this.#loop = loop;
    this.#call = call;
    this.#intervalMs = Math.ceil(timeoutMs / checksPerTimeout);
    this.#listener = listener;
  }

  /** Records that a request waits for the state machine. */
  expect(): void {
    this.#isWaiting = true;
    this.#cancel ??= this.#loop.after(this.#intervalMs, () => this.#check());
  }

  /** Records a reply. `isWaiting` says whether further requests wait. */
  replied(isWaiting: boolean): void {
    this.#isWaiting = isWaiting;
    this.#progress();
  }

  close(): void {
    this.#cancel?.();
    this.#cancel = null;
  }

  #check(): void {
    const { count, method } = this.#call;
    // The timer outlives a reply by one interval, because a timer for each request would slow every write.
    this.#cancel = null;
    if (!this.#isWaiting) return;
    this.expect();
    if (count !== this.#count) {
      this.#count = count;
      return this.#progress();
    }
    this.#checksWithoutProgress += 1;
    if (this.#checksWithoutProgress === checksPerTimeout) this.#listener.stuck(method);
  }

  #progress(): void {
    const wasStuck = this.#checksWithoutProgress >= checksPerTimeout;
    this.#checksWithoutProgress = 0;
    if (wasStuck) this.#listener.resumed();
  }
}
