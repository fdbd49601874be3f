/**
 * The clock of the network's timeouts. All connections of a thread share one timer, because waking a thread
 * costs more than checking a connection.
 *
 * Timeouts count ticks instead of elapsed time, so that a stalled thread does not blame a peer for data that
 * it has not read yet. A late tick counts even less: it shows a machine that is short of CPU time, where peers
 * reply slowly, and where reconnecting takes the CPU time that heartbeats need.
 */
import { nodeEventLoop } from '../base/time/clock.js';
import type { Cancel, EventLoop } from '../base/time/event-loop.js';
import { tickMs } from '../base/limits.js';

/** A tick is late after this delay, which exceeds the resolution of coarse system timers. */
const lateMs = 25;
/** How much a late tick counts. It is above 0, so that even a starved thread detects a dead peer. */
const lateShare = 1 / 8;

/** @param countedMs How much of a timeout this tick uses up. */
type TickListener = (countedMs: number, nowMs: number) => void;

export class Ticker {
  readonly #loop: EventLoop;
  readonly #listeners = new Set<TickListener>();
  #cancel: Cancel | null = null;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  /** Calls the listener at every tick until it is cancelled. The first tick may come at once. */
  onTick(listener: TickListener): Cancel {
    this.#listeners.add(listener);
    if (this.#cancel === null) this.#schedule();
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      this.#cancel?.();
      this.#cancel = null;
    };
  }

  /** Calls `expire` once `timeoutMs` have been counted, unless it is cancelled before. */
  after(timeoutMs: number, expire: () => void): Cancel {
    // If the timer is already running, its next tick is not a whole interval away.
    let leftMs = timeoutMs + (this.#cancel === null ? 0 : tickMs);
    const cancel = this.onTick((countedMs) => {
      leftMs -= countedMs;
      if (leftMs > 0) return;
      cancel();
      expire();
    });
    return cancel;
  }

  #schedule(): void {
    const dueMs = this.#loop.nowMs() + tickMs;
    this.#cancel = this.#loop.after(tickMs, () => {
      this.#schedule();
      const nowMs = this.#loop.nowMs();
      const countedMs = nowMs - dueMs > lateMs ? lateShare * tickMs : tickMs;
      for (const listener of this.#listeners) listener(countedMs, nowMs);
    });
  }
}

/** The ticker of this thread. */
export const threadTicker: Ticker = new Ticker(nodeEventLoop);
