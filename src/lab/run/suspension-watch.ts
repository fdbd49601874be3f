/**
 * Detects that this process was suspended, as by Ctrl-Z or SIGSTOP: its event loop stalled, and SIGCONT followed.
 * Starvation sends no signal, and a load pauses only child processes, so neither counts.
 */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';

/** A shorter pause counts as a stall of the machine. Tools that limit CPU time send such pauses all the time. */
const minSuspensionMs = 500;
const tickMs = 100;
/** Expired timers run before a signal's listener, so the cause of a stall stays open for this many ticks. */
const ticksToDecide = 3;

/** All watches share one listener, because Node.js warns of more than ten. */
const watches = new Set<() => void>();
const notifyWatches = (): void => watches.forEach((onResumed) => onResumed());

/** Watches from its creation until it is disposed of. Only the main thread receives signals. */
export class SuspensionWatch implements Disposable {
  /** The length of each suspension so far. It can be up to one tick too long. */
  readonly lengthsMs: number[] = [];
  readonly #suspended = new AbortController();
  /** Aborts when the process resumes from its first suspension. */
  readonly signal: AbortSignal = this.#suspended.signal;
  readonly #loop: Pick<EventLoop, 'nowMs' | 'after'>;
  readonly #waiting: { readonly untilTick: number; readonly run: () => void }[] = [];
  /** The last stall, while its cause is open. */
  #stall: { readonly ms: number; readonly untilTick: number } | null = null;
  #ticks = 0;
  #ranMs: number;
  #cancelTick: Cancel;

  constructor(loop: Pick<EventLoop, 'nowMs' | 'after'>) {
    this.#loop = loop;
    this.#ranMs = loop.nowMs();
    this.#cancelTick = loop.after(tickMs, this.#tick);
    if (watches.size === 0) process.on('SIGCONT', notifyWatches);
    watches.add(this.#onResumed);
  }

  /** Calls `run` as soon as `signal` covers all time until now, which is at once unless the process has just stalled. */
  whenDecided(run: () => void): void {
    this.#noteStall();
    if (this.#stall === null) run();
    else this.#waiting.push({ untilTick: this.#stall.untilTick, run });
  }

  [Symbol.dispose](): void {
    this.#cancelTick();
    watches.delete(this.#onResumed);
    if (watches.size === 0) process.off('SIGCONT', notifyWatches);
  }

  readonly #tick = (): void => {
    this.#cancelTick = this.#loop.after(tickMs, this.#tick);
    this.#ticks += 1;
    this.#noteStall();
    if (this.#stall?.untilTick === this.#ticks) this.#stall = null;
    while (this.#waiting[0]?.untilTick === this.#ticks) this.#waiting.shift()?.run();
  };

  readonly #onResumed = (): void => {
    this.#noteStall();
    if (this.#stall === null) return;
    this.lengthsMs.push(Math.round(this.#stall.ms));
    this.#stall = null;
    this.#suspended.abort(new Error('The process was suspended'));
    for (const { run } of this.#waiting.splice(0)) run();
  };

  #noteStall(): void {
    const ms = this.#loop.nowMs() - this.#ranMs;
    this.#ranMs += ms;
    if (ms < minSuspensionMs + tickMs) return;
    // A process can be starved right after it has resumed, before it has seen the signal.
    this.#stall = { ms: Math.max(ms, this.#stall?.ms ?? 0), untilTick: this.#ticks + ticksToDecide };
  }
}
