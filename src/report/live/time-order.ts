/** Puts log lines in time order. The events of different threads arrive in any order. */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import { realTimeout } from '../../base/time/real-timers.js';
import { timeWidth } from './event-text.js';

/** A line first waits this long on the cluster's clock, in ms, because nodes hold their events back for up to 3 ms. */
const batchMs = 5;
/** It then waits this long in real time for earlier events that are on their way. */
const holdMs = 100;

interface HeldLine {
  readonly line: string;
  readonly atMs: number;
  cancel: Cancel;
}

/** Holds each line of `logEvents` briefly, and writes the lines sorted by time. */
export class TimeOrder {
  readonly #write: (line: string) => void;
  readonly #clock: EventLoop;
  readonly #held: HeldLine[] = [];
  #last: HeldLine | null = null;

  constructor(clock: EventLoop, write: (line: string) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  /** @param atMs The time of the line's event, on the cluster's clock. */
  add(line: string, atMs: number): void {
    const hold = (): void => {
      // After a stall of this thread, timers run before the events that have arrived meanwhile.
      added.cancel = realTimeout(holdMs, () => void setImmediate(() => this.flush(atMs)));
    };
    const added: HeldLine = { line, atMs, cancel: this.#clock.after(batchMs, hold) };
    this.#held.splice(this.#held.findLastIndex((held) => held.atMs <= atMs) + 1, 0, added);
  }

  /** Writes the lines up to this time, or all of them. */
  flush(untilMs: number = Infinity): void {
    for (const held of this.#held.splice(0, this.#held.findLastIndex(({ atMs }) => atMs <= untilMs) + 1)) {
      held.cancel();
      const last = this.#last;
      if (last === null || held.atMs >= last.atMs) {
        this.#last = held;
        this.#write(held.line);
      } else {
        // A frozen node reports its last events when it resumes. The time column must not run backwards.
        const text = `${held.line.slice(timeWidth)} (at ${held.line.slice(0, timeWidth).trim()}, reported late)`;
        this.#write(`${last.line.slice(0, timeWidth)}${text}`);
      }
    }
  }
}
