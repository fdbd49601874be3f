/**
 * Measures how coarse the timers of this process are. Windows wakes a sleeping thread only every 15.6 ms, and
 * code that expects a timer within a millisecond would take every sleep for a stall.
 */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type { EventLoop } from './event-loop.js';

/** The resolution of Node.js timers where the system's own are at least as fine. */
const fineMs = 1;
/** A timer of 1 ms can be due before the thread has gone to sleep, because the event loop counts whole ms. */
const probeMs = 2;
/** A probe that fires within this time suggests that timers are fine. */
const promptMs = 7;
/**
 * One prompt probe proves nothing: it may have begun just before a tick, or a message may have woken the thread.
 */
const promptSamples = 3;
const maxSamples = 9;
/** A starved thread gives up after this long, so that the node starts. */
const maxMeasureMs = 300;
/** The only coarse tick among the supported systems. */
const windowsTickMs = 15.6;
/** A sleep that differs from the tick by no more than this has lasted one tick. */
const toleranceMs = 1.2;

/**
 * The resolution in microseconds, or 0 until it is known. Threads inherit this memory from the thread that
 * starts them, so only the first nodes of a process spend time on measuring.
 */
const key = 'electorate.timerResolutionUs';
const shared =
  (getEnvironmentData(key) as Int32Array | undefined) ?? new Int32Array(new SharedArrayBuffer(4));
setEnvironmentData(key, shared);

/**
 * Returns how much later than a fine timer a timer of this process may fire on an idle machine, in ms. It is 0
 * if timers are fine or have not been measured.
 */
export function timerSlackMs(): number {
  const resolutionMs = Atomics.load(shared, 0) / 1000;
  return resolutionMs > fineMs ? resolutionMs : 0;
}

/**
 * Returns the timer resolution of this process in ms, and measures it if no thread has done so. Call it while
 * the thread has no other work, because an event loop that is awake runs its timers on time.
 *
 * @returns Undefined if the machine is too busy to tell, and the next call then measures again. On Windows its
 * default tick is assumed instead.
 */
export async function learnTimerResolution(loop: EventLoop): Promise<number | undefined> {
  if (Atomics.load(shared, 0) === 0) {
    const measuredMs =
      (await measureTimerResolution(loop)) ?? (process.platform === 'win32' ? windowsTickMs : null);
    if (measuredMs === null) return undefined;
    Atomics.compareExchange(shared, 0, 0, Math.round(1000 * measuredMs));
  }
  return Math.max(fineMs, timerSlackMs());
}

/**
 * Times consecutive short timers. That takes about 7 ms if timers are fine, and 140 ms on Windows.
 *
 * @returns The resolution in ms, or null if the machine is too busy to tell.
 */
export async function measureTimerResolution(loop: EventLoop): Promise<number | null> {
  const sleepsMs: number[] = [];
  const endMs = loop.nowMs() + maxMeasureMs;
  while (sleepsMs.length < maxSamples && loop.nowMs() < endMs) {
    const fromMs = loop.nowMs();
    await new Promise<void>((resolve) => loop.after(probeMs, resolve));
    sleepsMs.push(loop.nowMs() - fromMs);
    if (sleepsMs.filter((ms) => ms < promptMs).length === promptSamples) return fineMs;
  }
  // Load can delay timers by any length, even repeatedly, so only a majority at the known tick counts.
  const ticks = sleepsMs.filter((ms) => Math.abs(ms - windowsTickMs) <= toleranceMs).length;
  return ticks > maxSamples / 2 ? windowsTickMs : null;
}
