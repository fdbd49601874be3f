/**
 * The client of a stress test. As in wrk2 and k6, its writes follow a schedule that neither the system under test nor
 * a pause of the client's own thread can slow. It knows that system only as a function that writes.
 */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import { LongestSpans } from '../analysis/longest-spans.js';
import { Waits } from '../analysis/outages.js';
import type { Span } from '../analysis/spans.js';
import type { ClientLoad } from '../faults/clients.js';
import type { Run } from '../result/run.js';
import { WriteLatencies } from './write-latencies.js';

/** One attempt to write, which resolves when it is acknowledged. The signal aborts when the client gives the write up. */
export type Write = (signal: AbortSignal) => Promise<unknown>;

/** What the client saw in a run. */
export interface ClientReport {
  readonly figures: NonNullable<Run['clients']>;
  /** The slowest writes of each part of the run, from when they were due until they were acknowledged. */
  readonly acknowledged: readonly Span[];
  /** The longest waits of each part of the run. */
  readonly waits: readonly Span[];
}

/** A write fails this long after it was sent. It depends on no option, so that a sweep does not change the client. */
export const writeDeadlineMs = 10_000;
/** The pause before a retry doubles between these bounds, so that a system that refuses writes is not flooded. */
const minRetryMs = 10;
const maxRetryMs = 100;
/** Overdue writes are sent in slices of this size, so that they do not keep the thread from reading replies. */
const maxWritesPerTurn = 32;
/** Beyond this many open or overdue writes, further ones fail unsent. This bounds the memory at any rate. */
const maxUnfinished = 50_000;

/** Writes from construction until `end` or disposal. */
export class ScheduledClient implements Disposable {
  readonly #write: Write;
  readonly #loop: EventLoop;
  readonly #fromMs: number;
  readonly #everyMs: number;
  readonly #latencies = new WriteLatencies();
  readonly #slowest = new LongestSpans();
  readonly #waits: Waits;
  /** For each open write, the function that gives it up. */
  readonly #open = new Set<() => void>();
  /** The number of the next write in the schedule, from 0. */
  #next = 0;
  #untilMs = Infinity;
  #isCutShort = false;
  #cancelTick: Cancel;
  #onDrained: (() => void) | null = null;

  constructor(write: Write, { count, intervalMs }: ClientLoad, loop: EventLoop) {
    this.#write = write;
    this.#loop = loop;
    this.#fromMs = loop.nowMs();
    this.#everyMs = intervalMs / count;
    this.#waits = new Waits(this.#fromMs, (atMs) => this.#dueMs(this.#countDueBefore(atMs)));
    this.#cancelTick = loop.soon(() => this.#tick());
  }

  /** Ends the schedule, sends the writes that are overdue, and waits until each is acknowledged or has failed. */
  async end(): Promise<ClientReport> {
    this.#untilMs = this.#loop.nowMs();
    const { waits, ...outages } = this.#waits.end(this.#untilMs);
    await new Promise<void>((resolve) => {
      this.#onDrained = resolve;
      this.#cancelTick();
      this.#tick();
    });
    const method = { name: 'scheduled', deadlineMs: writeDeadlineMs };
    return {
      figures: { ...this.#latencies.figures(), ...outages, method },
      acknowledged: this.#slowest.spans,
      waits,
    };
  }

  /** Makes a pending `end` report at once. It leaves out the open writes, which the system had no chance to finish. */
  cutShort(): void {
    this.#isCutShort = true;
    this[Symbol.dispose]();
  }

  /** Stops at once, and gives up the open writes. */
  [Symbol.dispose](): void {
    this.#cancelTick();
    for (const giveUp of this.#open) giveUp();
    this.#onDrained?.();
  }

  #tick(): void {
    const nowMs = this.#loop.nowMs();
    const due = this.#countDueBefore(Math.min(nowMs, this.#untilMs));
    const excess = this.#open.size + (due - this.#next) - maxUnfinished;
    if (excess > 0) {
      this.#fail(this.#dueMs(this.#next), excess);
      this.#next += excess;
    }
    const sliceEnd = Math.min(due, this.#next + maxWritesPerTurn);
    for (; this.#next < sliceEnd; this.#next += 1) this.#send(this.#dueMs(this.#next));

    if (this.#isAllSent) this.#reportIfDrained();
    else if (this.#next < due) this.#cancelTick = this.#loop.soon(() => this.#tick());
    else {
      // Timers drop fractions of a millisecond, and one that fires early would wake the thread for nothing.
      const sleepMs = Math.max(1, Math.floor(this.#dueMs(this.#next) - this.#loop.nowMs()) + 1);
      this.#cancelTick = this.#loop.after(sleepMs, () => this.#tick());
    }
  }

  /** Tries one write until it is acknowledged or its deadline passes, even if `write` ignores the signal. */
  #send(dueMs: number): void {
    const abandoned = new AbortController();
    let cancelRetry: Cancel | null = null;
    const close = (): void => {
      cancelDeadline();
      cancelRetry?.();
      this.#open.delete(giveUp);
      this.#reportIfDrained();
    };
    const giveUp = (): void => {
      if (!this.#isCutShort) this.#fail(dueMs, 1);
      close();
      abandoned.abort(new Error('The client gave up the write'));
    };
    const attempt = async (pauseMs: number): Promise<void> => {
      try {
        await this.#write(abandoned.signal);
      } catch {
        if (this.#open.has(giveUp))
          cancelRetry = this.#loop.after(pauseMs, () => void attempt(Math.min(maxRetryMs, 2 * pauseMs)));
        return;
      }
      if (!this.#open.has(giveUp)) return;
      this.#acknowledge(dueMs);
      close();
    };
    const cancelDeadline = this.#loop.after(writeDeadlineMs, giveUp);
    this.#open.add(giveUp);
    void attempt(minRetryMs);
  }

  #acknowledge(dueMs: number): void {
    const nowMs = this.#loop.nowMs();
    this.#latencies.acknowledge(nowMs - dueMs);
    this.#slowest.add({ fromMs: dueMs, untilMs: nowMs });
    this.#waits.acknowledge(nowMs);
  }

  #fail(firstDueMs: number, count: number): void {
    this.#latencies.fail(Math.max(writeDeadlineMs, this.#loop.nowMs() - firstDueMs), count);
  }

  #reportIfDrained(): void {
    if (this.#open.size === 0 && this.#isAllSent) this.#onDrained?.();
  }

  get #isAllSent(): boolean {
    return this.#next >= this.#countDueBefore(this.#untilMs);
  }

  #dueMs(number: number): number {
    return this.#fromMs + number * this.#everyMs;
  }

  #countDueBefore(atMs: number): number {
    return Math.ceil((atMs - this.#fromMs) / this.#everyMs);
  }
}
