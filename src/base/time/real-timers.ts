/**
 * Timers and clocks for code that runs in the caller's thread, where a test may have installed fake timers. The other
 * threads run in real time, so this code must too. Saving `setTimeout` at import is not enough: the fakes may be
 * installed first, and they also replace the exports of `node:timers`.
 */
import { scheduler } from 'node:timers/promises';

/** Calls `run` after `delayMs`, without keeping the thread alive. Returns a function that cancels the call. */
export function realTimeout(delayMs: number, run: () => void): () => void {
  const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  let isCancelled = false;
  const began = realHrtime();
  const wait = (ms: number): void => {
    // V8 implements this timeout itself. With a delay of 0 it would end without yielding to the event loop.
    const { value } = Atomics.waitAsync(cell, 0, 0, Math.max(1, ms));
    void Promise.resolve(value).then(() => isCancelled || runIfDue());
  };
  // Node.js may count the delay from the beginning of the event loop's turn, which a stall puts far in the past.
  const runIfDue = (): void => {
    const [seconds, nanoseconds] = realHrtime(began);
    const leftMs = delayMs - seconds * 1e3 - nanoseconds / 1e6;
    if (leftMs > 1) wait(leftMs);
    else run();
  };
  wait(delayMs);
  return () => {
    isCancelled = true;
    Atomics.notify(cell, 0);
  };
}

/** Resolves after `delayMs`, without keeping the thread alive. */
export function realSleep(delayMs: number): Promise<void> {
  return new Promise((resolve) => void realTimeout(delayMs, resolve));
}

/** Resolves after pending I/O, like `setImmediate`. */
export function realImmediate(): Promise<void> {
  return scheduler.yield();
}

/**
 * The real `process.hrtime`. Nothing else reads the same clock, but `@sinonjs/fake-timers`, on which Jest and Vitest
 * build, keeps the function that it replaced. `node:test` does not fake it.
 */
export const realHrtime: NodeJS.HRTime =
  (process.hrtime as { clock?: Record<string, NodeJS.HRTime> }).clock?.['_hrtime'] ?? process.hrtime;

let RealDate: DateConstructor | undefined;

/** Reads the wall clock, in ms since 1970. */
export function realDateNow(): number {
  // A structured clone is an instance of the built-in class, even if the global `Date` is a fake.
  RealDate ??= structuredClone(new Date(0)).constructor as DateConstructor;
  // A spy on `Date.now` changes the built-in class itself.
  return new RealDate().getTime();
}
