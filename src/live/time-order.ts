/** Puts log lines in time order. The events of different threads arrive in any order. */
import { timeWidth } from './event-text.js';

/** How long a line waits for earlier ones, in ms. Nodes hold their events back for a few ms at most. */
const holdMs = 100;

interface HeldLine {
  readonly line: string;
  readonly atMs: number;
  readonly timer: NodeJS.Timeout;
}

/** Holds each line of `logEvents` briefly, and writes the lines sorted by time. */
export class TimeOrder {
  readonly #write: (line: string) => void;
  readonly #held: HeldLine[] = [];
  #last: HeldLine | null = null;

  constructor(write: (line: string) => void) {
    this.#write = write;
  }

  /** @param atMs The time of the line's event, on the cluster's clock. */
  add(line: string, atMs: number): void {
    // After a stall of this thread, timers run before the events that have arrived meanwhile.
    const timer = setTimeout(() => setImmediate(() => this.flush(atMs)), holdMs);
    this.#held.splice(this.#held.findLastIndex((held) => held.atMs <= atMs) + 1, 0, { line, atMs, timer });
  }

  /** Writes the lines up to this time, or all of them. */
  flush(untilMs: number = Infinity): void {
    for (const held of this.#held.splice(0, this.#held.findLastIndex(({ atMs }) => atMs <= untilMs) + 1)) {
      clearTimeout(held.timer);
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
