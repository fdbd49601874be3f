/**
 * An event loop that a unit test steps synchronously: nothing runs until `advance`, and `stall` blocks the loop. Its
 * timers are as imprecise as those of Node.js, so it tests the code that makes up for that. The simulation engine
 * cannot, because its timers are exact. A test of a whole cluster uses that engine instead.
 */
import type { Cancel, EventLoop } from '../../../src/base/time/event-loop.js';

interface Scheduled {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
}

export class FakeLoop implements EventLoop {
  #nowMs: number;
  #scheduled: Scheduled[] = [];
  #order = 0;
  /** Every delay passed to `after`. */
  readonly delays: number[] = [];
  /** The number of calls to `soon`. */
  spins = 0;
  /** How late a timeout fires. A negative value makes it fire early. */
  latenessMs = 0;
  /** The duration of one event loop turn. */
  spinMs = 0.01;

  /** If set, timeouts fire only at multiples of this interval, as on Windows. */
  systemTickMs = 0;

  constructor(nowMs = 1000) {
    this.#nowMs = nowMs;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, run: () => void): Cancel {
    this.delays.push(delayMs);
    // As in Node.js, a delay is a whole number and at least 1.
    const wantedMs = Math.max(1, Math.trunc(delayMs)) + this.latenessMs;
    const tickMs = this.systemTickMs;
    if (tickMs === 0) return this.#schedule(wantedMs, run);
    return this.#schedule(Math.ceil((this.#nowMs + wantedMs) / tickMs) * tickMs - this.#nowMs, run);
  }

  slackMs(): number {
    return this.systemTickMs;
  }

  soon(run: () => void): Cancel {
    this.spins += 1;
    return this.#schedule(this.spinMs, run);
  }

  /** Calls `run` exactly at `dueMs`. It is not named `at`, so that the code under test does not use it. */
  alarm(dueMs: number, run: () => void): Cancel {
    this.#order += 1;
    const scheduled = { atMs: dueMs, order: this.#order, run };
    this.#scheduled.push(scheduled);
    return () => {
      this.#scheduled = this.#scheduled.filter((other) => other !== scheduled);
    };
  }

  get waiting(): number {
    return this.#scheduled.length;
  }

  advance(ms: number): void {
    this.advanceTo(this.#nowMs + ms);
  }

  /** Advances time and runs due callbacks in order, each at its scheduled time. */
  advanceTo(endMs: number): void {
    for (let next = this.#next(endMs); next !== undefined; next = this.#next(endMs)) {
      this.#scheduled = this.#scheduled.filter((other) => other !== next);
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.run();
    }
    this.#nowMs = endMs;
  }

  /** Runs the next callback, at its time or late. Returns false if there is none. */
  runNext(): boolean {
    const next = this.#next(Infinity);
    if (next === undefined) return false;
    this.#scheduled = this.#scheduled.filter((other) => other !== next);
    this.#nowMs = Math.max(this.#nowMs, next.atMs);
    next.run();
    return true;
  }

  /** Advances time without running anything. Callbacks that became due run late, at the next `advance`. */
  stall(ms: number): void {
    this.#nowMs += ms;
  }

  #schedule(delayMs: number, run: () => void): Cancel {
    // Every turn takes some time, so the clock advances even if a timeout fires early.
    return this.alarm(this.#nowMs + Math.max(this.spinMs, delayMs), run);
  }

  #next(endMs: number): Scheduled | undefined {
    return this.#scheduled
      .filter(({ atMs }) => atMs <= endMs)
      .toSorted((a, b) => a.atMs - b.atMs || a.order - b.order)[0];
  }
}
