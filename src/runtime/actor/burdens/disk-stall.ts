/**
 * Simulates a stalled or slow disk. Writes wait on the event loop, so they do not block a thread of the libuv
 * pool.
 */
import { drawDelayNs } from '../../../base/options/delay.js';
import { maxDurationMs } from '../../../base/limits.js';
import { createRandom, type RandomState } from '../../../raft/random.js';
import type { WriteDelay } from '../burden.js';
import { alarmAt } from '../../../base/time/clock.js';
import type { EventLoop } from '../../../base/time/event-loop.js';

export class DiskStall {
  readonly #loop: EventLoop;
  readonly #random: RandomState;
  #untilMs = Number.NEGATIVE_INFINITY;
  #delay: WriteDelay | null = null;
  #ended = false;
  readonly #waiting = new Set<() => void>();

  /** @param seed The seed for the random delays. */
  constructor(loop: EventLoop, seed: number) {
    this.#loop = loop;
    this.#random = createRandom(seed);
  }

  /** Blocks writes until `untilMs` on the shared clock. Null ends the stall and releases a waiting write. */
  set(untilMs: number | null): void {
    this.#untilMs = untilMs ?? Number.NEGATIVE_INFINITY;
    this.#wakeAll();
  }

  /** Delays all writes that start from now on. A waiting write waits no longer than they do. Null removes the delay. */
  slow(delay: WriteDelay | null): void {
    this.#delay = delay;
    this.#wakeAll();
  }

  /** Releases writes permanently, so that a stopping node can finish its current write. */
  end(): void {
    this.#ended = true;
    this.#wakeAll();
  }

  /**
   * Resolves when a write may start.
   *
   * @param isTermOnly Whether the write only records a new term.
   */
  async waitUntilWritable(isTermOnly: boolean): Promise<void> {
    let delay = this.#delay;
    let slowUntilMs = this.#drawUntilMs(isTermOnly);
    for (;;) {
      if (delay !== this.#delay) {
        delay = this.#delay;
        slowUntilMs = Math.min(slowUntilMs, this.#drawUntilMs(isTermOnly));
      }
      const untilMs = Math.max(this.#untilMs, slowUntilMs);
      if (this.#ended || untilMs <= this.#loop.nowMs()) return;
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          cancel();
          this.#waiting.delete(wake);
          resolve();
        };
        const cancel = alarmAt(this.#loop, untilMs, wake);
        this.#waiting.add(wake);
      });
    }
  }

  #wakeAll(): void {
    for (const wake of this.#waiting) wake();
  }

  #drawUntilMs(isTermOnly: boolean): number {
    if (this.#delay === null || (isTermOnly && !this.#delay.termsToo)) return Number.NEGATIVE_INFINITY;
    const drawnMs = drawDelayNs(this.#delay.delay, this.#random) / 1e6;
    return this.#loop.nowMs() + Math.min(drawnMs, maxDurationMs);
  }
}
