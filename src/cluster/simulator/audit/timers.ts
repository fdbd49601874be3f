/**
 * Tracks the timers of the audit's instances, so that it can run them early. An async hook sees every timer, however
 * the class has imported its function, and leaves the timer real, so a method can still await it. The timers that
 * Node.js sets for itself, such as the timeouts of requests and sockets, are left alone.
 *
 * So is an `AbortSignal.timeout` to which the class itself adds no listener. The audit misses a state change by such a
 * timer, unless it fires during the test. Examples are a socket's `timeout` listener, a listener on `AbortSignal.any`,
 * and a command that reads `signal.aborted`.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { realImmediate } from '../../../base/time/real-timers.js';
import { callerOf } from './caller.js';
import { containFailures, ignoreFailure } from './containment.js';
import { replace, replaceDuringTest } from './replace.js';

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

const owner = new AsyncLocalStorage<Timers>();
const hook = createHook({ init: onResource });
const trackers = new Set<object>();
const containedTimers = new WeakSet<Timer>();
let stopWatchingSignals: (() => void) | null = null;
let stopContaining: (() => void) | null = null;
/** The timer that Node.js has set last on behalf of an instance. */
let latestNodeTimer: Timer | null = null;
/** True during an early timer and its microtasks, which may belong to another instance if the two share a queue. */
let isFiring = false;

/** Tracks timers until the returned function is called. Meanwhile, the hook slows every promise of the thread. */
export function trackTimers(): () => void {
  const stop = (): void => {
    trackers.delete(stop);
    if (trackers.size > 0) return;
    hook.disable();
    owner.disable();
    stopWatchingSignals?.();
    stopContaining?.();
    stopWatchingSignals = stopContaining = latestNodeTimer = null;
  };
  trackers.add(stop);
  hook.enable();
  stopWatchingSignals ??= watchSignals();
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
  readonly isOwner = (): boolean => owner.getStore() === this;

  add(timer: Timer): void {
    this.#timers.add(timer);
    if (this.haveRun) containWhenDue(timer, this);
  }

  /** Runs `call`, and keeps the timers that it or its later work sets. */
  own<T>(call: () => T): T {
    for (const timer of this.#timers) if (isOver(timer)) this.#timers.delete(timer);
    return owner.run(this, call);
  }

  /** Runs the pending timers, shortest first, so that work still beats its own timeout. */
  async runEarly(): Promise<void> {
    for (let round = 0; round < rounds; round += 1)
      for (const timer of [...this.#timers].toSorted((a, b) => delayOf(a) - delayOf(b))) {
        if (isOver(timer)) continue;
        this.haveRun = true;
        await fireContained(timer);
        // An interval that counts its runs would fail at its next regular one.
        if (!isOver(timer)) containWhenDue(timer, this);
      }
  }

  /** Spares one-shot timers below `awaitableMs`: they may drive a queue that the module's other instances await. */
  cancel(awaitableMs: number): void {
    for (const timer of this.#timers) if (repeats(timer) || delayOf(timer) >= awaitableMs) timer.close();
    this.#timers.clear();
  }
}

function onResource(_id: number, type: string, _trigger: number, resource: object): void {
  const timers = type === 'Timeout' ? owner.getStore() : undefined;
  if (timers === undefined) return;
  if (callerOf(onResource) === 'node') latestNodeTimer = resource as Timer;
  else timers.add(resource as Timer);
}

/** Counts an `AbortSignal.timeout` as a timer of the class once the class itself listens to it. */
function watchSignals(): () => void {
  const realTimeout = AbortSignal.timeout.bind(AbortSignal);
  const timeout = (delayMs: number): AbortSignal => {
    latestNodeTimer = null;
    const signal = realTimeout(delayMs);
    const timers = owner.getStore();
    const timer = latestNodeTimer;
    if (timers === undefined || timer === null) return signal;
    const realListen = signal.addEventListener.bind(signal);
    const listen = (...values: Parameters<typeof realListen>): void => {
      if (callerOf(listen) === 'application') timers.add(timer);
      realListen(...values);
    };
    replace([signal, 'addEventListener', listen]);
    return signal;
  };
  return replaceDuringTest([AbortSignal, 'timeout', timeout]);
}

function startContaining(): void {
  stopContaining ??= containFailures(() => isFiring || owner.getStore()?.haveRun === true);
}

/** An early timer may set another, such as a grace period before an exit. That one may be due after the audit has ended. */
function containWhenDue(timer: Timer, timers: Timers): void {
  // `refresh` announces the same timer again.
  if (containedTimers.has(timer)) return;
  containedTimers.add(timer);
  const { _onTimeout: callback } = timer;
  const contained = (...values: unknown[]): void => {
    const stop = trackTimers();
    startContaining();
    ignoreFailure(() => timers.own(() => callback.apply(timer, values)));
    void realImmediate().then(stop);
  };
  Object.assign(timer, { _onTimeout: contained });
}

/** Between two adjacent immediates, Node.js runs only the ticks and microtasks that the first one has caused. */
async function fireContained(timer: Timer): Promise<void> {
  startContaining();
  const before = realImmediate();
  const after = realImmediate();
  await before;
  if (isOver(timer)) return;
  const { exitCode } = process;
  isFiring = true;
  ignoreFailure(() => fire(timer));
  await after;
  isFiring = false;
  process.exitCode = exitCode;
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

function fire(timer: Timer): void {
  const { _onTimeout: callback, _timerArgs: values, _idleTimeout: delayMs, _repeat: intervalMs } = timer;
  if (intervalMs === null) {
    timer.close();
    // `refresh` restarts a timer that has run, and needs the fields that `close` erases.
    Object.assign(timer, { _onTimeout: callback, _idleTimeout: delayMs });
  }
  callback.apply(timer, values ?? []);
}
