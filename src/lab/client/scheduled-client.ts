/**
 * The client of a stress test. As in wrk2 and k6, its writes follow a schedule that neither the system under test nor
 * a pause of the client's own thread can slow. It knows that system only as a function that writes.
 */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import { LongestSpans } from '../watch/longest-spans.js';
import { Waits } from '../watch/outages.js';
import type { Span } from '../watch/spans.js';
import type { Run } from '../result/format/run.js';
import { FailedAttempts } from './failed-attempts.js';
import { WriteSchedule } from './write-schedule.js';
import { WriteLatencies } from './write-latencies.js';
import type { ClientLoad } from '../model/cell.js';

/** One attempt to write, which resolves when it is acknowledged. The signal aborts when the client gives the write up. */
export type Write = (signal: AbortSignal) => Promise<unknown>;

/** What the client saw in a run. */
export interface ClientReport {
  readonly figures: NonNullable<Run['clients']>;
  /** The slowest writes of each part of the run, from when they were due until they were acknowledged. */
  readonly acknowledged: readonly Span[];
  /** The longest waits of each part of the run. */
  readonly waits: readonly Span[];
  /** Whether writes were open at the end of the schedule, and none of them was acknowledged by its deadline. */
  readonly hasStoppedServing: boolean;
}

/** A write fails this long after it was sent. It depends on no option, so that a sweep does not change the client. */
export const writeDeadlineMs = 10_000;
/** The pause before a retry doubles between these bounds, so that a system that refuses writes is not flooded. */
const minRetryMs = 10;
const maxRetryMs = 100;
/**
 * Overdue writes are sent in slices, so that they keep the thread neither from reading replies nor from ending a pause
 * on time. The slices double up to this size while a turn of the event loop takes less than `maxTurnMs`.
 */
const maxWritesPerTurn = 32;
const maxTurnMs = 5;
/** Beyond this many open or overdue writes, further ones fail unsent. This bounds the memory at any rate. */
const maxUnfinished = 50_000;

interface OpenWrite {
  readonly dueMs: number;
  readonly deadlineMs: number;
  readonly abandoned: AbortController;
  /** The pause before its next retry. */
  pauseMs: number;
  cancelRetry?: Cancel;
}

/** Writes from construction until `end` or disposal. */
export class ScheduledClient implements Disposable {
  readonly #write: Write;
  readonly #loop: EventLoop;
  readonly #schedule: WriteSchedule;
  readonly #latencies = new WriteLatencies();
  readonly #lateness = new WriteLatencies();
  readonly #failedAttempts = new FailedAttempts();
  readonly #slowest = new LongestSpans();
  readonly #waits: Waits;
  /** In the order of their deadlines, so that one timer serves them all. */
  readonly #open = new Set<OpenWrite>();
  /** The open writes whose retry is due. */
  readonly #retries = new Set<OpenWrite>();
  /** The number of the next write in the schedule, from 0. */
  #next = 0;
  #writesPerTurn = 1;
  /** When the last tick began, if the next one follows without a sleep. */
  #turnBeganMs: number | null = null;
  #untilMs = Infinity;
  #isCutShort = false;
  #cancelTick: Cancel;
  #cancelExpiry: Cancel | null = null;
  #onDrained: (() => void) | null = null;

  constructor(write: Write, { count, intervalMs }: ClientLoad, seed: number, loop: EventLoop) {
    const fromMs = loop.nowMs();
    const schedule = new WriteSchedule(fromMs, intervalMs / count, seed);
    this.#write = write;
    this.#loop = loop;
    this.#schedule = schedule;
    this.#waits = new Waits(fromMs, (atMs) => schedule.dueMs(schedule.countDueBefore(atMs)));
    this.#cancelTick = loop.soon(() => this.#tick());
  }

  /** Ends the schedule, sends the writes that are overdue, and waits until each is acknowledged or has failed. */
  async end(): Promise<ClientReport> {
    this.#untilMs = this.#loop.nowMs();
    this.#waits.endSchedule(this.#untilMs);
    const atEnd = this.#latencies.figures();
    await new Promise<void>((resolve) => {
      this.#onDrained = resolve;
      this.#cancelTick();
      this.#tick();
    });
    this[Symbol.dispose]();
    const { waits, ...outages } = this.#waits.end(this.#loop.nowMs());
    const method = { name: 'scheduled', deadlineMs: writeDeadlineMs };
    const { latency: lateness } = this.#lateness.figures();
    const writes = this.#latencies.figures();
    return {
      figures: {
        ...writes,
        ...outages,
        ...this.#failedAttempts.figures(),
        ...(lateness && { lateness }),
        method,
      },
      acknowledged: this.#slowest.spans,
      waits,
      hasStoppedServing: writes.sent > atEnd.sent && writes.acknowledged === atEnd.acknowledged,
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
    this.#cancelExpiry?.();
    for (const open of this.#open) this.#cancel(open);
    this.#onDrained?.();
  }

  #tick(): void {
    const nowMs = this.#loop.nowMs();
    // Only the whole turn shows what a write costs, because an adapter may do its work after an `await`.
    if (this.#turnBeganMs !== null)
      this.#writesPerTurn =
        nowMs - this.#turnBeganMs > maxTurnMs ? 1 : Math.min(maxWritesPerTurn, 2 * this.#writesPerTurn);
    const due = this.#schedule.countDueBefore(Math.min(nowMs, this.#untilMs));
    const excess = this.#open.size + (due - this.#next) - maxUnfinished;
    if (excess > 0) {
      this.#fail(this.#schedule.dueMs(this.#next), excess);
      this.#next += excess;
    }
    for (let left = this.#writesPerTurn; left > 0 && this.#loop.nowMs() - nowMs <= maxTurnMs; left -= 1) {
      // New writes go first. Retries could otherwise keep them, and the end of the run, waiting for ever.
      const [retry] = this.#next < due ? [] : this.#retries;
      if (retry !== undefined) void this.#attempt(retry);
      else if (this.#next < due) this.#send(this.#schedule.dueMs(this.#next++));
      else break;
    }

    const hasMore = this.#next < due || this.#retries.size > 0;
    this.#turnBeganMs = hasMore ? nowMs : null;
    if (hasMore) this.#cancelTick = this.#loop.soon(() => this.#tick());
    else if (this.#isAllSent) this.#reportIfDrained();
    else {
      // Timers drop fractions of a millisecond, and one that fires early would wake the thread for nothing.
      const sleepMs = Math.max(1, Math.floor(this.#schedule.dueMs(this.#next) - this.#loop.nowMs()) + 1);
      this.#cancelTick = this.#loop.after(sleepMs, () => this.#tick());
    }
  }

  /** Tries one write until it is acknowledged or its deadline passes, even if `write` ignores the signal. */
  #send(dueMs: number): void {
    const deadlineMs = this.#loop.nowMs() + writeDeadlineMs;
    const open = { dueMs, deadlineMs, abandoned: new AbortController(), pauseMs: minRetryMs };
    this.#open.add(open);
    this.#cancelExpiry ??= this.#loop.after(writeDeadlineMs, () => this.#expire());
    void this.#attempt(open);
    this.#lateness.acknowledge(this.#loop.nowMs() - dueMs);
  }

  async #attempt(open: OpenWrite): Promise<void> {
    this.#retries.delete(open);
    try {
      await this.#write(open.abandoned.signal);
    } catch (error) {
      if (!this.#open.has(open)) return;
      this.#failedAttempts.add(error);
      open.cancelRetry = this.#loop.after(open.pauseMs, () => this.#queueRetry(open));
      open.pauseMs = Math.min(maxRetryMs, 2 * open.pauseMs);
      return;
    }
    if (!this.#open.has(open)) return;
    this.#acknowledge(open.dueMs);
    this.#close(open);
  }

  #queueRetry(open: OpenWrite): void {
    this.#retries.add(open);
    if (this.#retries.size > 1 || this.#turnBeganMs !== null) return;
    this.#cancelTick();
    this.#cancelTick = this.#loop.soon(() => this.#tick());
  }

  #expire(): void {
    this.#cancelExpiry = null;
    for (const open of this.#open) {
      const leftMs = open.deadlineMs - this.#loop.nowMs();
      if (leftMs <= 0) this.#cancel(open);
      else return void (this.#cancelExpiry = this.#loop.after(Math.ceil(leftMs), () => this.#expire()));
    }
  }

  #cancel(open: OpenWrite): void {
    if (!this.#isCutShort) this.#fail(open.dueMs, 1);
    this.#close(open);
    open.abandoned.abort(new Error('The client cancelled the write'));
  }

  #close(open: OpenWrite): void {
    open.cancelRetry?.();
    this.#retries.delete(open);
    this.#open.delete(open);
    this.#reportIfDrained();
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
    return this.#next >= this.#schedule.countDueBefore(this.#untilMs);
  }
}
