/** Emits `stalled` events, with the share of each stall that garbage collection and injected load explain. */
import { stallsPerSecond } from '../../../base/limits.js';
import type { Burdens } from '../burdens/burdens.js';
import type { Cancel, EventLoop } from '../../../base/time/event-loop.js';
import type { ActorEvent } from '../node-events.js';
import type { GcMonitor } from './gc-monitor.js';

type StallEvent = Extract<ActorEvent, { type: 'stalled' }>;

interface Stall {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly omitted: number;
}

export class StallReporter {
  readonly #loop: EventLoop;
  readonly #gc: GcMonitor;
  readonly #burdens: Pick<Burdens, 'overlapMs'>;
  readonly #report: (event: StallEvent, atMs: number) => void;
  #waiting: Stall[] = [];
  #cancel: Cancel | null = null;
  /** The rate limit's state for the current second. */
  #second = { sinceMs: Number.NEGATIVE_INFINITY, told: 0, longestMs: 0 };
  #omitted = 0;

  /** @param report Emits an event. It is called in a later event loop iteration than `record`. */
  constructor(
    loop: EventLoop,
    gc: GcMonitor,
    burdens: Pick<Burdens, 'overlapMs'>,
    report: (event: StallEvent, atMs: number) => void,
  ) {
    this.#loop = loop;
    this.#gc = gc;
    this.#burdens = burdens;
    this.#report = report;
  }

  /** Records a stall of the thread. Both times are on the shared clock. */
  record(fromMs: number, untilMs: number): void {
    if (!this.#shouldReport(untilMs - fromMs, untilMs)) {
      this.#omitted += 1;
      return;
    }
    this.#waiting.push({ fromMs, untilMs, omitted: this.#omitted });
    this.#omitted = 0;
    // Wait one event loop iteration, until the garbage collections during the stall have been reported.
    this.#cancel ??= this.#loop.soon(() => this.#flush());
  }

  close(): void {
    this.#cancel?.();
    this.#gc.close();
  }

  /**
   * Applies the rate limit. Above it, a stall is reported only if it is the longest so far in the current
   * second.
   */
  #shouldReport(durationMs: number, atMs: number): boolean {
    if (atMs - this.#second.sinceMs >= 1000) this.#second = { sinceMs: atMs, told: 0, longestMs: 0 };
    if (this.#second.told >= stallsPerSecond && durationMs <= this.#second.longestMs) return false;
    this.#second.told += 1;
    this.#second.longestMs = Math.max(this.#second.longestMs, durationMs);
    return true;
  }

  #flush(): void {
    this.#cancel = null;
    const stalls = this.#waiting;
    this.#waiting = [];
    for (const { fromMs, untilMs, omitted } of stalls) {
      const gcMs = this.#gc.overlapMs(fromMs, untilMs);
      const burdenMs = this.#burdens.overlapMs(fromMs, untilMs);
      this.#report({ type: 'stalled', durationMs: untilMs - fromMs, gcMs, burdenMs, omitted }, untilMs);
    }
  }
}
