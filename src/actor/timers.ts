/** Meets the deadlines of the core on an event loop whose timers ignore fractions of a millisecond, and come early or late. */
import { maxDurationMs } from '../limits.js';
import type { SetTimerEffect } from '../raft/effects.js';
import type { TimerName } from '../raft/inputs.js';
import type { Time } from '../raft/time.js';
import type { NodeClock } from './clock.js';
import type { Cancel, EventLoop } from './event-loop.js';
import { expiryOf, type Expiry } from './mail.js';

/**
 * These timers decide which node stands first. They are met to a fraction of a millisecond, by spinning for the last one. The
 * heartbeat and the quorum check expire too often for that, and would gain nothing.
 */
const fine: ReadonlySet<TimerName> = new Set(['election', 'preVote', 'vote']);

/** Whether this timer is met exactly, and its expiry reported. */
export function isPrecise(timer: TimerName): boolean {
  return fine.has(timer);
}

/** The longest spin before an expiry. */
const spinMs = 1;
/** The usual lateness of `setTimeout`. */
const usualLatenessMs = 0.4;

interface Armed {
  effect: SetTimerEffect;
  lostBeforeMs: number;
  readonly cancel: Cancel;
}

export class Timers {
  readonly #loop: EventLoop;
  readonly #clock: NodeClock;
  readonly #spins: boolean;
  readonly #onExpiry: (expiry: Expiry) => void;
  readonly #waiting = new Map<TimerName, Armed>();

  /**
   * `onExpiry` is never called from within `set`.
   * @param spins false: the rule `fineTimers` is off, and no timer is finer than those of the event loop
   */
  constructor(loop: EventLoop, clock: NodeClock, spins: boolean, onExpiry: (expiry: Expiry) => void) {
    this.#loop = loop;
    this.#clock = clock;
    this.#spins = spins;
    this.#onExpiry = onExpiry;
  }

  /** Replaces the earlier deadline of this timer. One that was held up by a write does not replace a later one. */
  set(effect: SetTimerEffect): void {
    const before = this.#waiting.get(effect.timer);
    if (before !== undefined && before.effect.generation > effect.generation) return;
    // Every heartbeat puts a deadline off. It is enough to see that when the event loop looks at the timer.
    if (before?.effect.clock === effect.clock && before.effect.deadlineMs <= effect.deadlineMs) {
      before.effect = effect;
      before.lostBeforeMs = this.#clock.lostMs;
      return;
    }
    before?.cancel();
    const time = this.#clock.read();
    this.#wait(effect, this.#clock.lostMs, time);
  }

  clear(timer: TimerName): void {
    this.#waiting.get(timer)?.cancel();
    this.#waiting.delete(timer);
  }

  close(): void {
    for (const { cancel } of this.#waiting.values()) cancel();
    this.#waiting.clear();
  }

  #wait(effect: SetTimerEffect, lostBeforeMs: number, time: Time): void {
    const { timer } = effect;
    const delayMs = this.#delayMs(timer, remainingOf(effect, time));
    const look = (): void => this.#look(timer);
    const cancel = delayMs === 0 ? this.#loop.soon(look) : this.#loop.after(delayMs, look);
    this.#waiting.set(timer, { effect, lostBeforeMs, cancel });
  }

  /** @returns how long the event loop waits before it looks again; 0: until its next turn */
  #delayMs(timer: TimerName, remainingMs: number): number {
    const spins = this.#spins && isPrecise(timer);
    return remainingMs <= (spins ? spinMs : 0) ? 0 : delayMsFor(spins, remainingMs);
  }

  /** Reads the remaining time again: `set` or, on the running clock, a stall may have put the deadline off. */
  #look(timer: TimerName): void {
    const armed = this.#waiting.get(timer);
    if (armed === undefined) return;
    const { effect, lostBeforeMs } = armed;
    const time = this.#clock.read();
    const remainingMs = remainingOf(effect, time);
    if (remainingMs > 0) {
      this.#wait(effect, lostBeforeMs, time);
      return;
    }
    this.#waiting.delete(timer);
    this.#onExpiry(expiryOf(effect, time, this.#clock.lostMs - lostBeforeMs));
  }
}

function remainingOf({ clock, deadlineMs }: SetTimerEffect, { nowMs, runningMs }: Time): number {
  return deadlineMs - (clock === 'now' ? nowMs : runningMs);
}

/** For a fine timer, a little less than the remaining time: the rest is spun. For others, the closest whole number. */
function delayMsFor(spins: boolean, remainingMs: number): number {
  const delayMs = spins ? Math.floor(remainingMs - usualLatenessMs) : Math.round(remainingMs);
  // Node.js takes a longer delay for 1 ms.
  return Math.min(maxDurationMs, Math.max(1, delayMs));
}
