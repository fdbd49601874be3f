/**
 * Timers that ignore a test's fake timers, like those of `real-timers.ts`, but keep the thread alive while they are
 * pending. An experiment waits with them, because it runs in the caller's thread.
 */
import { MessageChannel } from 'node:worker_threads';
import { callerEventLoop } from './clock.js';
import type { Cancel, EventLoop } from './event-loop.js';
import { realTimeout } from './real-timers.js';

/** Carries no messages. A referenced port is the cheapest handle that no fake timer replaces. */
let anchor: MessageChannel | undefined;
let pending = 0;

/** Like `setTimeout`. */
export function heldTimeout(delayMs: number, run: () => void): Cancel {
  const { port1 } = (anchor ??= new MessageChannel());
  let isPending = true;
  const release = (): void => {
    if (isPending && (pending -= 1) === 0) port1.unref();
    isPending = false;
  };
  if ((pending += 1) === 1) port1.ref();
  const cancel = realTimeout(delayMs, () => {
    release();
    run();
  });
  return () => {
    release();
    cancel();
  };
}

/** Like `setInterval`. */
export function heldInterval(periodMs: number, run: () => void): Cancel {
  const tick = (): void => {
    cancel = heldTimeout(periodMs, tick);
    run();
  };
  let cancel = heldTimeout(periodMs, tick);
  return () => cancel();
}

/** Resolves after `delayMs`. */
export function heldSleep(delayMs: number): Promise<void> {
  return new Promise((resolve) => void heldTimeout(delayMs, resolve));
}

/** The event loop of the caller's thread, whose `after` keeps the thread alive. */
export const heldEventLoop: EventLoop = { ...callerEventLoop, after: heldTimeout };
