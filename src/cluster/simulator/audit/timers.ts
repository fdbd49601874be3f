/**
 * Tracks the timers of the audit's instances, so that it can run them early. An async hook sees every timer, however
 * the class has imported its function, and leaves the timer real, so a method can still await it.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { realImmediate } from '../../../base/time/real-timers.js';

/** Node.js has no public way to run a timer early, so the audit depends on these fields. */
interface Timer {
  readonly _onTimeout: (...values: unknown[]) => unknown;
  readonly _timerArgs: unknown[] | undefined;
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
  readonly _destroyed: boolean;
  close(): void;
}

/** An interval, or a chain of timers that set each other, runs this many times in one `runEarly`. */
const rounds = 3;

const owner = new AsyncLocalStorage<Set<Timer>>();
const hook = createHook({
  init(_id, type, _trigger, resource) {
    if (type === 'Timeout') owner.getStore()?.add(resource as Timer);
  },
});
const trackers = new Set<object>();

/** Tracks timers until the returned function is called. Meanwhile, the hook slows every promise of the thread. */
export function trackTimers(): () => void {
  const stop = (): void => {
    trackers.delete(stop);
    if (trackers.size > 0) return;
    hook.disable();
    owner.disable();
  };
  trackers.add(stop);
  hook.enable();
  return stop;
}

/** The timers of one instance. */
export class Timers {
  /** Whether a timer has run early. */
  haveRun = false;
  readonly #timers = new Set<Timer>();

  get arePending(): boolean {
    return [...this.#timers].some((timer) => !isOver(timer));
  }

  /** Whether the running code stems from a call of `own`. */
  readonly isOwner = (): boolean => owner.getStore() === this.#timers;

  /** Runs `call`, and keeps the timers that it or its later work sets. */
  own<T>(call: () => T): T {
    for (const timer of this.#timers) if (isOver(timer)) this.#timers.delete(timer);
    return owner.run(this.#timers, call);
  }

  /** Runs the pending timers, shortest first, so that work still beats its own timeout. */
  async runEarly(): Promise<void> {
    for (let round = 0; round < rounds; round += 1)
      for (const timer of [...this.#timers].toSorted((a, b) => delayOf(a) - delayOf(b))) {
        if (isOver(timer)) continue;
        this.haveRun = true;
        // A watchdog may throw only because it runs early, so only the effect on the state counts.
        fire(timer).catch(() => {});
        await realImmediate();
      }
  }

  /** Spares one-shot timers below `awaitableMs`: they may drive a queue that the module's other instances await. */
  cancel(awaitableMs: number): void {
    for (const timer of this.#timers) if (repeats(timer) || delayOf(timer) >= awaitableMs) timer.close();
    this.#timers.clear();
  }
}

function isOver({ _destroyed: isDestroyed }: Timer): boolean {
  return isDestroyed;
}

function repeats({ _repeat: intervalMs }: Timer): boolean {
  return intervalMs !== null;
}

function delayOf({ _idleTimeout: delayMs }: Timer): number {
  return delayMs;
}

async function fire(timer: Timer): Promise<void> {
  const { _onTimeout: callback, _timerArgs: values, _idleTimeout: delayMs, _repeat: intervalMs } = timer;
  if (intervalMs === null) {
    timer.close();
    // `refresh` restarts a timer that has run, and needs the fields that `close` erases.
    Object.assign(timer, { _onTimeout: callback, _idleTimeout: delayMs });
  }
  await callback.apply(timer, values ?? []);
}
