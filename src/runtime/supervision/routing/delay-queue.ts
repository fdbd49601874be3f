/**
 * A queue that releases each item at its due time. Items with the same due time keep their insertion order.
 */
import { alarmAt, nodeEventLoop } from '../../../base/time/clock.js';
import type { Cancel } from '../../../base/time/event-loop.js';

/** Calls `callback` once, at or just after `dueMs`. */
export type SetAlarm = (dueMs: number, callback: () => void) => Cancel;

/** Returns a {@link SetAlarm} for deadlines on the given clock. */
export function alarmsOn(nowMs: () => number): SetAlarm {
  return (dueMs, callback) => alarmAt({ ...nodeEventLoop, nowMs }, dueMs, callback);
}

/** Keeps a single alarm, for the item that is due first. */
export class DelayQueue<T> {
  readonly #waiting: { readonly dueMs: number; readonly item: T }[] = [];
  readonly #nowMs: () => number;
  readonly #setAlarm: SetAlarm;
  readonly #release: (items: readonly T[]) => void;
  #cancelAlarm: Cancel | null = null;

  /**
   * @param release Receives the items that are due, in order. It is never called synchronously from `add`.
   */
  constructor(nowMs: () => number, setAlarm: SetAlarm, release: (items: readonly T[]) => void) {
    this.#nowMs = nowMs;
    this.#setAlarm = setAlarm;
    this.#release = release;
  }

  get size(): number {
    return this.#waiting.length;
  }

  add(item: T, dueMs: number): void {
    let position = this.#waiting.length;
    while (position > 0 && (this.#waiting[position - 1]?.dueMs ?? 0) > dueMs) position -= 1;
    this.#waiting.splice(position, 0, { dueMs, item });
    if (position === 0) this.#rearm();
  }

  /** Discards the items that match `lost`, and returns their number. */
  remove(lost: (item: T) => boolean): number {
    const left = this.#waiting.filter(({ item }) => !lost(item));
    const removed = this.#waiting.length - left.length;
    if (removed === 0) return 0;
    this.#waiting.splice(0, this.#waiting.length, ...left);
    this.#rearm();
    return removed;
  }

  /** Releases the items that are due at `nowMs`, without waiting for the alarm. */
  releaseOverdue(nowMs: number): void {
    if ((this.#waiting[0]?.dueMs ?? Infinity) <= nowMs) this.#releaseDue(nowMs);
  }

  /** Discards all items and cancels the alarm. */
  clear(): void {
    this.#waiting.length = 0;
    this.#rearm();
  }

  #rearm(): void {
    this.#cancelAlarm?.();
    const first = this.#waiting[0];
    this.#cancelAlarm =
      first === undefined ? null : this.#setAlarm(first.dueMs, () => this.#releaseDue(first.dueMs));
  }

  /** Releases everything that is due by now, because one alarm per item could not keep up with a flood. */
  #releaseDue(firstMs: number): void {
    const dueMs = Math.max(firstMs, this.#nowMs());
    const later = this.#waiting.findIndex((waiting) => waiting.dueMs > dueMs);
    const due = this.#waiting.splice(0, later === -1 ? this.#waiting.length : later);
    this.#rearm();
    this.#release(due.map(({ item }) => item));
  }
}
