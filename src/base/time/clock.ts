/** The clocks and the event loop of a node's thread. */
import { maxDurationMs } from '../limits.js';
import { realHrtime, realImmediate, realTimeout } from './real-timers.js';
import type { CoreOptions } from '../../raft/options.js';
import type { Time } from '../../raft/time.js';
import type { Cancel, EventLoop } from './event-loop.js';
import { timerSlackMs } from './timer-resolution.js';

/**
 * Reads the shared clock: fractional milliseconds on the monotonic clock that all threads of the process have
 * in common. `performance.now()` is unsuitable because its origin differs between threads.
 */
export function sharedNowMs(): number {
  const time = realHrtime();
  return time[0] * 1e3 + time[1] / 1e6;
}

export const nodeEventLoop: EventLoop = {
  nowMs: sharedNowMs,
  slackMs: timerSlackMs,
  after(delayMs, run) {
    const timeout = setTimeout(run, delayMs);
    return () => clearTimeout(timeout);
  },
  soon(run) {
    const immediate = setImmediate(run);
    return () => clearImmediate(immediate);
  },
};

/** The event loop of the caller's thread. It ignores fake timers, and `after` does not keep the thread alive. */
export const callerEventLoop: EventLoop = {
  nowMs: sharedNowMs,
  after: realTimeout,
  soon(run) {
    let isCancelled = false;
    void realImmediate().then(() => isCancelled || run());
    return () => void (isCancelled = true);
  },
};

/**
 * Calls `callback` at `dueMs` on the loop's clock, at most a fraction of a millisecond late. It polls during
 * the last milliseconds, because `after` truncates fractions and fires late.
 */
export function alarmAt(loop: EventLoop, dueMs: number, callback: () => void): Cancel {
  if (loop.at !== undefined) return loop.at(dueMs, callback);
  const wait = (): void => {
    const leftMs = dueMs - loop.nowMs();
    const sleepMs = leftMs - 1 - (loop.slackMs?.() ?? 0);
    if (sleepMs >= 1) cancel = loop.after(Math.min(sleepMs, maxDurationMs), wait);
    else if (leftMs > 0) cancel = loop.soon(wait);
    else callback();
  };
  // Never call back synchronously, because the caller has not stored the cancel function yet.
  let cancel = loop.soon(wait);
  return () => cancel();
}

/** A tick that is more than this late, beyond the slack of coarse timers, counts as a stall of the thread. */
const toleranceMs = 2;
/** A long sleep may be late by this share of its length instead, so that a slight delay does not end idle mode. */
const toleranceShare = 1 / 20;
/** How long the clock keeps ticking at the full rate after a stall, because stalls tend to come in bursts. */
const alertMs = 1_000;

/**
 * Provides the two clocks of a thread: the shared clock, and the running clock, which excludes stalls.
 *
 * Timers wake the thread to read the clock at least once per tick. A longer gap between two readings is
 * therefore a stall, and the running clock counts only its beginning. The first reading after a stall detects it,
 * even if that reading is not a tick.
 *
 * Ticks are most of an idle node's CPU cost, so the clock may tick less often if it has seen no recent stall.
 */
export class NodeClock {
  readonly #loop: EventLoop;
  readonly #tickMs: number;
  readonly #countedMs: number;
  readonly #onStall: (fromMs: number, until: Time) => void;
  readonly #idleTickMs: (hasStalled: boolean) => number;
  /** How long the thread last intended to sleep. */
  #delayMs = 0;
  #alertUntilMs = 0;
  #lastMs: number;
  #lostMs = 0;
  #lastStall = { fromMs: -Infinity, untilMs: -Infinity };
  /** The time that stalls and pauses have excluded from the running clock. */
  #excludedMs = 0;
  /** The reading at which the running clock stops during a pause. */
  #limitMs = Number.POSITIVE_INFINITY;

  /**
   * @param countedMs The result of {@link countedStallMsFor}. With Infinity, both clocks show the same time.
   * @param onStall Called synchronously by the reading that detects a stall, with its start on the shared clock,
   * and its end on both.
   * @param idleTickMs Returns the tick interval that is allowed now, given whether there was a recent stall.
   */
  constructor(
    loop: EventLoop,
    tickMs: number,
    countedMs: number,
    onStall: (fromMs: number, until: Time) => void,
    idleTickMs: (hasStalled: boolean) => number = () => 0,
  ) {
    this.#loop = loop;
    this.#tickMs = tickMs;
    this.#countedMs = countedMs;
    this.#onStall = onStall;
    this.#idleTickMs = idleTickMs;
    this.#lastMs = loop.nowMs();
  }

  /** The time of the last reading, on the shared clock. */
  get lastReadMs(): number {
    return this.#lastMs;
  }

  /** The total time of all stalls, each without its first tick. It is 0 if the running clock excludes none. */
  get lostMs(): number {
    return this.#lostMs;
  }

  /**
   * The start of the stall that ended at most a tick before the last reading, if there is one. The thread reads within
   * that tick what has waited in its ports and sockets.
   */
  get stalledSinceMs(): number | undefined {
    const { fromMs, untilMs } = this.#lastStall;
    return this.#lastMs - untilMs <= this.#tickMs ? fromMs : undefined;
  }

  /** Stops the running clock until `resume`. The pause counts like a stall. */
  pause(): void {
    if (this.#countedMs < Infinity) this.#limitMs = this.read().runningMs + this.#countedMs;
  }

  resume(): void {
    this.read();
    this.#limitMs = Number.POSITIVE_INFINITY;
  }

  /** Converts a deadline of the running clock to the shared clock. Returns Infinity if a pause must end first. */
  sharedMsOf(runningMs: number): number {
    return runningMs >= this.#limitMs ? Number.POSITIVE_INFINITY : runningMs + this.#excludedMs;
  }

  read(): Time {
    const nowMs = this.#loop.nowMs();
    const lastMs = this.#lastMs;
    this.#lastMs = nowMs;
    if (nowMs - lastMs > this.#tickMs && this.#isStall(nowMs - lastMs)) {
      this.#alertUntilMs = nowMs + alertMs;
      this.#lostMs += this.#lostIn(nowMs - lastMs);
      this.#excludedMs += this.#excludedIn(nowMs - lastMs);
      this.#lastStall = { fromMs: lastMs, untilMs: nowMs };
      this.#onStall(lastMs, { nowMs, runningMs: Math.min(nowMs - this.#excludedMs, this.#limitMs) });
    }
    this.#excludedMs = Math.max(this.#excludedMs, nowMs - this.#limitMs);
    return { nowMs, runningMs: nowMs - this.#excludedMs };
  }

  /** Like `read`, but does not count as a reading, so that a look at a node does not change how it measures stalls. */
  peek(): Time & { readonly lostMs: number } {
    const nowMs = this.#loop.nowMs();
    const gapMs = nowMs - this.#lastMs;
    const stallMs = this.#isStall(gapMs) ? gapMs : 0;
    const runningMs = Math.min(nowMs - (this.#excludedMs + this.#excludedIn(stallMs)), this.#limitMs);
    return { nowMs, runningMs, lostMs: this.#lostMs + this.#lostIn(stallMs) };
  }

  #lostIn(stallMs: number): number {
    return this.#countedMs === Infinity ? 0 : Math.max(0, stallMs - this.#tickMs);
  }

  #excludedIn(stallMs: number): number {
    return Math.max(0, stallMs - this.#countedMs);
  }

  #isStall(gapMs: number): boolean {
    const slackMs = this.#loop.slackMs?.() ?? 0;
    const sleepMs = Math.max(this.#tickMs, this.#delayMs);
    return gapMs > sleepMs + Math.max(toleranceMs, toleranceShare * this.#delayMs) + slackMs;
  }

  /**
   * Returns how long the thread may sleep, at most `wantedMs`. A longer gap before the next reading counts as
   * a stall.
   */
  allowSleep(wantedMs: number): number {
    const idleTickMs = this.#idleTickMs(this.#lastMs < this.#alertUntilMs);
    this.#delayMs = Math.min(wantedMs, Math.max(this.#tickMs, idleTickMs));
    return this.#delayMs;
  }
}

/** Returns the interval at which a thread reads its clock, in ms, for a given heartbeat interval. */
export function tickMsFor(heartbeatMs: number): number {
  return Math.max(1, heartbeatMs / 4);
}

/**
 * Returns how much of a stall the running clock counts, in ms. That is one tick of the thread. The rule
 * `pauseWhileWriting` models the loop of etcd, which ticks once per heartbeat interval and keeps one overdue tick.
 */
export function countedStallMsFor({ heartbeatMs, rules }: CoreOptions): number {
  if (!rules.runningClock) return Infinity;
  return Math.max(tickMsFor(heartbeatMs), rules.pauseWhileWriting ? heartbeatMs : 0);
}

/**
 * Returns the tick interval of an idle node, in ms. A stall can be mismeasured by this much, so it must be
 * too short to use up the default stall grace or to delay an election timeout. Where the gap between two
 * heartbeats uses up the grace anyway, as with a replica's defaults, ticks within that gap protect nothing.
 */
export function idleTickMsFor({ electionTimeoutMs, heartbeatMs, stallGraceMs }: CoreOptions): number {
  const longestMs = heartbeatMs > Math.max(40, stallGraceMs) ? 1.25 * heartbeatMs : 40;
  return Math.min(longestMs, (electionTimeoutMs - heartbeatMs) / 3, electionTimeoutMs - stallGraceMs);
}
