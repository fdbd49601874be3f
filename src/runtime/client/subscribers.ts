/**
 * The event listeners of a cluster. Each keeps the process alive until it is removed or no more events can
 * arrive.
 */
import type { Platform } from '../../base/platform.js';
import { warn } from '../../base/warn.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { ClusterEvent, SupervisorEvent } from '../supervision/events.js';
import type { KeepAlive } from './keep-alive.js';

/** A listener that is added during an event gets that event too, so one that resubscribes could loop for ever. */
const maxNewListeners = 10_000;

export class Subscribers {
  /** The number of listeners, in shared memory, so that node threads see a new listener immediately. */
  readonly count: Int32Array = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #keepAlive: KeepAlive;
  readonly #platform: Platform;
  readonly #listeners = new Map<(event: ClusterEvent) => void, () => void>();
  readonly #onError: (error: unknown) => void;
  #wallClockOffsetMs = 0;

  /** @param onError Takes what a listener throws. */
  constructor(keepAlive: KeepAlive, platform: Platform, onError: (error: unknown) => void) {
    this.#onError = onError;
    this.#platform = platform;
    this.#keepAlive = keepAlive;
  }

  /** Adds a listener, and returns a function that removes it. */
  add(listener: (event: ClusterEvent) => void, keepsAlive: boolean): () => void {
    // Wrap the listener, so that the same function can be subscribed twice.
    const subscription = (event: ClusterEvent): void => listener(event);
    const release = keepsAlive ? this.#keepAlive.acquire() : () => {};
    this.#listeners.set(subscription, release);
    Atomics.store(this.count, 0, this.#listeners.size);
    return () => {
      this.#listeners.delete(subscription);
      Atomics.store(this.count, 0, this.#listeners.size);
      release();
    };
  }

  /** Adds the wall-clock time to each event and calls the listeners. One that throws does not affect the others. */
  emit(events: readonly (NodeEvent | SupervisorEvent)[]): void {
    if (this.#listeners.size === 0) return;
    const offsetMs = this.#readWallClockOffset();
    for (const plain of events) {
      const event: ClusterEvent = Object.assign(plain, { at: new Date(offsetMs + plain.atMs) });
      let callsLeft = this.#listeners.size + maxNewListeners;
      for (const listener of this.#listeners.keys()) {
        if ((callsLeft -= 1) < 0) {
          warn(
            `A listener keeps resubscribing, and gets the same \`${event.type}\` event. Subscribe only once.`,
          );
          break;
        }
        try {
          listener(event);
        } catch (error) {
          this.#onError(error);
        }
      }
    }
  }

  /** Stops keeping the process alive, because no more events will arrive. */
  release(): void {
    for (const release of this.#listeners.values()) release();
  }

  /**
   * Returns the offset from the shared clock to the wall clock. It follows clock adjustments, but ignores the
   * jitter from the 1 ms resolution of `Date.now()`.
   */
  #readWallClockOffset(): number {
    const offsetMs = this.#platform.wallClockMs() - this.#platform.nowMs();
    if (Math.abs(offsetMs - this.#wallClockOffsetMs) > 2) this.#wallClockOffsetMs = offsetMs;
    return this.#wallClockOffsetMs;
  }
}
