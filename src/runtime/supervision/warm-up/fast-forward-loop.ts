/** The event loop of the warm-up's temporary nodes. */
import { nodeEventLoop, sharedNowMs } from '../../../base/time/clock.js';
import type { Cancel, EventLoop } from '../../../base/time/event-loop.js';

/**
 * Lets the thread rest between two slices of work. Resolves with false if the work must end.
 *
 * @param workedMs How long the last slice took.
 */
export type Pause = (workedMs: number) => Promise<boolean>;

/** The maximum duration in real time, without pauses. With so little CPU time, going on would do more harm than good. */
const timeoutMs = 2_000;
/** A slice ends at the first idle moment after this time. */
const sliceMs = 1;

interface Timer {
  readonly atMs: number;
  readonly run: () => void;
}

/** An event loop whose clock jumps to the next timer whenever the thread is idle. */
export class FastForwardLoop implements EventLoop {
  readonly soon: EventLoop['soon'] = nodeEventLoop.soon;
  readonly #timers = new Set<Timer>();
  #skippedMs = 0;
  #wasRead = false;
  readonly #pause: Pause | undefined;
  readonly #realNowMs: () => number;
  #deadlineMs: number;
  #sliceSinceMs: number;

  /** @param realNowMs The clock that this loop runs ahead of. Tests replace it, so that no stall uses up the time. */
  constructor(pause?: Pause, realNowMs: () => number = sharedNowMs) {
    this.#pause = pause;
    this.#realNowMs = realNowMs;
    this.#sliceSinceMs = realNowMs();
    this.#deadlineMs = this.#sliceSinceMs + timeoutMs;
  }

  /** Whether the time is up, or a pause has ended the work. `until` then returns at once. */
  get isCutShort(): boolean {
    return this.#realNowMs() > this.#deadlineMs;
  }

  nowMs(): number {
    // Nodes read the clock whenever they do work, so a reading shows that the thread is not idle.
    this.#wasRead = true;
    return this.#realNowMs() + this.#skippedMs;
  }

  after(delayMs: number, run: () => void): Cancel {
    const timer = { atMs: this.nowMs() + delayMs, run };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  async until(isDone: () => boolean): Promise<void> {
    while (!isDone() && !this.isCutShort) {
      this.#wasRead = false;
      await new Promise<void>((resolve) => this.soon(resolve));
      if (this.#wasRead) continue;
      if (this.#pause !== undefined) await this.#rest(this.#pause);
      this.#skip();
    }
  }

  /** Pauses if the slice is over. The clock does not count the pause. */
  async #rest(pause: Pause): Promise<void> {
    const fromMs = this.#realNowMs();
    if (fromMs - this.#sliceSinceMs < sliceMs) return;
    const goesOn = await pause(fromMs - this.#sliceSinceMs);
    this.#sliceSinceMs = this.#realNowMs();
    const pausedMs = this.#sliceSinceMs - fromMs;
    // The clock must not go back behind a reading.
    if (!this.#wasRead) this.#skippedMs -= pausedMs;
    this.#deadlineMs = goesOn ? this.#deadlineMs + pausedMs : Number.NEGATIVE_INFINITY;
  }

  /**
   * Advances the clock to the next timer, and runs all timers within a millisecond of it, as a real event
   * loop does.
   */
  #skip(): void {
    const nextMs = Math.min(...[...this.#timers].map(({ atMs }) => atMs));
    if (nextMs === Infinity) return;
    this.#skippedMs += Math.max(0, nextMs - this.nowMs());
    for (const timer of this.#timers) {
      if (timer.atMs > nextMs + 1) continue;
      this.#timers.delete(timer);
      timer.run();
    }
  }
}
